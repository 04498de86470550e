//! Shifts the wall clock of a running server without changing the system clock.
//!
//! Go programs bypass `LD_PRELOAD`, but all servers read the time through the vDSO, which the
//! kernel maps into every process. This module overwrites the vDSO functions with versions that add
//! an offset. Monotonic clocks are not affected.

use std::fs::{self, File};
use std::os::unix::fs::FileExt as _;

use anyhow::{Context as _, Result, anyhow, bail};

/// Sets the wall clock offset of a process and its descendants.
pub fn set_offset(pid: u32, seconds_ahead: i32) -> Result<()> {
    if !cfg!(target_arch = "x86_64") {
        bail!("a server's clock can only be set on x86-64");
    }
    let (start, end) = vdso_range("self")?;
    let mut image = vec![0; (end - start) as usize];
    File::open("/proc/self/mem")?.read_exact_at(&mut image, start)?;
    for pid in process_tree(pid)? {
        // The process may have exited already.
        let Ok((start, _)) = vdso_range(&pid.to_string()) else { continue };
        let memory = File::options().write(true).open(format!("/proc/{pid}/mem"))?;
        for (name, code) in replacement_functions(seconds_ahead) {
            let offset = symbol_offset(&image, name).ok_or_else(|| anyhow!("no {name}"))?;
            memory.write_all_at(&code, start + offset)?;
        }
    }
    Ok(())
}

/// Returns the address range of a process's vDSO.
fn vdso_range(pid: &str) -> Result<(u64, u64)> {
    let maps = fs::read_to_string(format!("/proc/{pid}/maps"))?;
    let line = maps.lines().find(|line| line.ends_with("[vdso]"));
    let range = line.and_then(|line| line.split(' ').next()?.split_once('-'));
    let (start, end) = range.context("the process has no vDSO")?;
    let parse_hex = |text| u64::from_str_radix(text, 16);
    Ok((parse_hex(start)?, parse_hex(end)?))
}

/// Returns the PIDs of `root` and its descendants.
fn process_tree(root: u32) -> Result<Vec<u32>> {
    let mut parents = Vec::new();
    for entry in fs::read_dir("/proc")?.flatten() {
        let Ok(pid) = entry.file_name().to_string_lossy().parse::<u32>() else { continue };
        // The process may have exited already.
        let stat = fs::read_to_string(entry.path().join("stat")).unwrap_or_default();
        let parent = stat.rsplit(')').next().and_then(|rest| rest.split_whitespace().nth(1));
        parents.push((pid, parent.and_then(|parent| parent.parse().ok()).unwrap_or(0)));
    }
    let mut pids = vec![root];
    let mut next = 0;
    while let Some(parent) = pids.get(next).copied() {
        pids.extend(parents.iter().filter(|(_, ppid)| *ppid == parent).map(|(child, _)| *child));
        next += 1;
    }
    Ok(pids)
}

/// Returns an x86-64 replacement for each vDSO time function. Each replacement makes the system
/// call and adds `seconds`.
fn replacement_functions(seconds: i32) -> [(&'static str, Vec<u8>); 3] {
    let seconds = seconds.to_le_bytes();
    let code = |before: &[u8], after: &[u8]| [before, &seconds[..], after].concat();
    [
        // Only for CLOCK_REALTIME (0) and CLOCK_REALTIME_COARSE (5).
        (
            "__vdso_clock_gettime",
            code(
                &[
                    0xb8, 228, 0, 0, 0, // mov eax, SYS_clock_gettime
                    0x0f, 0x05, // syscall
                    0x85, 0xff, // test edi, edi
                    0x74, 5, // je add
                    0x83, 0xff, 5, // cmp edi, 5
                    0x75, 7, // jne ret
                    0x48, 0x81, 0x06, // add: add qword [rsi], seconds
                ],
                &[0xc3], // ret
            ),
        ),
        (
            "__vdso_gettimeofday",
            code(
                &[
                    0xb8, 96, 0, 0, 0, // mov eax, SYS_gettimeofday
                    0x0f, 0x05, // syscall
                    0x48, 0x81, 0x07, // add qword [rdi], seconds
                ],
                &[0xc3], // ret
            ),
        ),
        (
            "__vdso_time",
            code(
                &[
                    0xb8, 201, 0, 0, 0, // mov eax, SYS_time
                    0x0f, 0x05, // syscall
                    0x48, 0x05, // add rax, seconds
                ],
                &[
                    0x48, 0x85, 0xff, // test rdi, rdi
                    0x74, 3, // je ret
                    0x48, 0x89, 0x07, // mov [rdi], rax
                    0xc3, // ret
                ],
            ),
        ),
    ]
}

/// Returns the offset of a symbol in a 64-bit ELF image.
fn symbol_offset(image: &[u8], name: &str) -> Option<u64> {
    const SHT_DYNSYM: u64 = 11;
    let read_le = |at: u64, length: usize| -> Option<u64> {
        let bytes = image.get(at as usize..at as usize + length)?;
        Some(bytes.iter().rev().fold(0, |number, byte| number << 8 | u64::from(*byte)))
    };
    let sections = read_le(40, 8)?;
    let size = read_le(58, 2)?;
    let section_count = read_le(60, 2)?;
    let section = |i: u64| sections + i * size;
    let table =
        (0..section_count).map(section).find(|at| read_le(at + 4, 4) == Some(SHT_DYNSYM))?;
    let names = read_le(section(read_le(table + 40, 4)?) + 24, 8)?;
    let start = read_le(table + 24, 8)?;
    let length = read_le(table + 32, 8)?;
    let mut symbols = (start..start + length).step_by(24);
    let c_name = [name.as_bytes(), &[0]].concat();
    let symbol = symbols.find(|symbol| {
        let name = read_le(*symbol, 4).and_then(|name| image.get((names + name) as usize..));
        name.is_some_and(|name| name.starts_with(&c_name))
    })?;
    read_le(symbol + 8, 8)
}
