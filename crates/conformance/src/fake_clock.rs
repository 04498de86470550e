//! Shifts the wall clock of a running server without changing the system clock.
//!
//! Go programs bypass `LD_PRELOAD`, but all servers read the time through the vDSO, which the
//! kernel maps into every process. This module overwrites the vDSO functions with versions that add
//! an offset. Monotonic clocks are not affected.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::ops::Range;
use std::os::unix::fs::FileExt as _;

use anyhow::{Context as _, Result, anyhow, bail};

/// Sets the wall clock offset of a process and its descendants.
pub fn set_offset(pid: u32, seconds_ahead: i32) -> Result<()> {
    if !cfg!(target_arch = "x86_64") {
        bail!("a server's clock can only be set on x86-64");
    }

    // All processes have the same vDSO, so this process's copy tells where the functions are.
    let own_vdso = vdso_range("self")?;
    let mut image = vec![0; (own_vdso.end - own_vdso.start) as usize];
    File::open("/proc/self/mem")?.read_exact_at(&mut image, own_vdso.start)?;

    for pid in process_tree(pid)? {
        // The process may have exited already.
        let Ok(vdso) = vdso_range(&pid.to_string()) else { continue };
        let memory = File::options().write(true).open(format!("/proc/{pid}/mem"))?;
        for (name, code) in replacement_functions(seconds_ahead) {
            let position = symbol_offset(&image, name).ok_or_else(|| anyhow!("no {name}"))?;
            memory.write_all_at(&code, vdso.start + position)?;
        }
    }
    Ok(())
}

/// Returns the address range of a process's vDSO. `pid` may be `self`.
fn vdso_range(pid: &str) -> Result<Range<u64>> {
    let maps = fs::read_to_string(format!("/proc/{pid}/maps"))?;
    // The line has the form `START-END PERMISSIONS … [vdso]`.
    let line = maps.lines().find(|line| line.ends_with("[vdso]"));
    let range = line.and_then(|line| line.split(' ').next()?.split_once('-'));
    let (start, end) = range.context("the process has no vDSO")?;
    let parse_hex = |text| u64::from_str_radix(text, 16);
    Ok(parse_hex(start)?..parse_hex(end)?)
}

/// Returns the PIDs of `root` and its descendants.
fn process_tree(root: u32) -> Result<Vec<u32>> {
    let mut children: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
    for entry in fs::read_dir("/proc")?.flatten() {
        if let Ok(pid) = entry.file_name().to_string_lossy().parse()
            && let Some(parent) = parent_pid(pid)
        {
            children.entry(parent).or_default().push(pid);
        }
    }

    // Search breadth first, with `pids[next..]` as the queue.
    let mut pids = vec![root];
    let mut next = 0;
    while let Some(parent) = pids.get(next).copied() {
        pids.extend(children.remove(&parent).unwrap_or_default());
        next += 1;
    }
    Ok(pids)
}

/// Returns the parent of a process, or `None` if the process has exited.
fn parent_pid(pid: u32) -> Option<u32> {
    // The format is `PID (NAME) STATE PARENT …`, and the name may contain spaces and parentheses.
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    let (_, after_name) = stat.rsplit_once(')')?;
    after_name.split_whitespace().nth(1)?.parse().ok()
}

/// Returns an x86-64 replacement for each vDSO time function. Each replacement makes the system
/// call and adds `seconds`.
fn replacement_functions(seconds: i32) -> [(&'static str, Vec<u8>); 3] {
    let seconds = seconds.to_le_bytes();
    // `seconds` is the immediate operand of the last instruction in `before`.
    let code = |before: &[u8], after: &[u8]| [before, &seconds[..], after].concat();
    [
        // Adds the offset only for CLOCK_REALTIME (0) and CLOCK_REALTIME_COARSE (5).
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

/// Byte offsets of fields, and other constants, of the 64-bit ELF format. The names follow
/// `elf(5)`.
mod elf {
    // The file header.
    pub const E_SHOFF: u64 = 40;
    pub const E_SHENTSIZE: u64 = 58;
    pub const E_SHNUM: u64 = 60;

    // A section header.
    pub const SH_TYPE: u64 = 4;
    pub const SH_OFFSET: u64 = 24;
    pub const SH_SIZE: u64 = 32;
    pub const SH_LINK: u64 = 40;
    /// The type of the section that holds the dynamic symbols.
    pub const SHT_DYNSYM: u64 = 11;

    // A symbol.
    pub const ST_NAME: u64 = 0;
    pub const ST_VALUE: u64 = 8;
    pub const SYMBOL_BYTES: usize = 24;
}

/// Returns the offset of a symbol in a 64-bit ELF image.
fn symbol_offset(image: &[u8], name: &str) -> Option<u64> {
    let bytes_at = |at: u64| image.get(at as usize..);
    let read_u16 = |at| Some(u64::from(u16::from_le_bytes(*bytes_at(at)?.first_chunk()?)));
    let read_u32 = |at| Some(u64::from(u32::from_le_bytes(*bytes_at(at)?.first_chunk()?)));
    let read_u64 = |at| Some(u64::from_le_bytes(*bytes_at(at)?.first_chunk()?));

    let first_header = read_u64(elf::E_SHOFF)?;
    let header_size = read_u16(elf::E_SHENTSIZE)?;
    let section_count = read_u16(elf::E_SHNUM)?;
    let section_header = |index: u64| first_header + index * header_size;

    // The symbol table links to the string table that holds the names of its symbols.
    let symbols_header = (0..section_count)
        .map(section_header)
        .find(|header| read_u32(header + elf::SH_TYPE) == Some(elf::SHT_DYNSYM))?;
    let strings_header = section_header(read_u32(symbols_header + elf::SH_LINK)?);
    let strings_start = read_u64(strings_header + elf::SH_OFFSET)?;
    let symbols_start = read_u64(symbols_header + elf::SH_OFFSET)?;
    let symbols_end = symbols_start + read_u64(symbols_header + elf::SH_SIZE)?;

    let c_name = format!("{name}\0");
    let has_name = |symbol: &u64| {
        let string = read_u32(symbol + elf::ST_NAME).and_then(|at| bytes_at(strings_start + at));
        string.is_some_and(|string| string.starts_with(c_name.as_bytes()))
    };
    let symbol = (symbols_start..symbols_end).step_by(elf::SYMBOL_BYTES).find(has_name)?;
    read_u64(symbol + elf::ST_VALUE)
}
