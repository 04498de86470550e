// Splits a WebAssembly module into a primary module, which can start alone, and a secondary module
// with the remaining functions. This is the scheme of Binaryen's wasm-split, which the npm package
// does not include, except that several primary modules share one secondary module.
//
// A primary module owns the memory, the tables and the globals. In place of a missing function, it
// has a stub that calls the import `secondary.load` and then the real function, through a table.
import binaryen from "binaryen";

const { Features, i32, none } = binaryen;
/** The default features of Rust's WebAssembly target. */
const FEATURES = Features.MutableGlobals | Features.SignExt | Features.NontrappingFPToInt | Features.BulkMemory |
  Features.BulkMemoryOpt | Features.ReferenceTypes | Features.Multivalue | Features.CallIndirectOverlong;
/** The table that the secondary module fills with its functions. */
const DEFERRED = "deferred";
/** The ids of the sections that initialize an instance: start, element, data and data count. */
const INITIALIZERS = [8, 9, 11, 12];

function read(bytes) {
  const module = binaryen.readBinary(bytes, FEATURES);
  module.setFeatures(FEATURES);
  return module;
}

/** Describes each of a module's items of one kind, such as "Function" or "Table". */
const list = (module, kind) =>
  Array.from({ length: module[`getNum${kind}s`]() }, (_, index) => binaryen[`get${kind}Info`](module[`get${kind}ByIndex`](index)));

const definedFunctions = (module) => list(module, "Function").filter((info) => !info.module);

function emit(module) {
  const bytes = module.emitBinary();
  module.dispose();
  new WebAssembly.Module(bytes); // throws if the module is invalid
  return bytes;
}

/** Makes each function set the exported global `called:NAME` to 1 when the function is called. */
export function instrument(bytes) {
  const module = read(bytes);
  for (const { name, body, results } of definedFunctions(module)) {
    const flag = `called:${name}`;
    module.addGlobal(flag, i32, true, module.i32.const(0));
    module.addGlobalExport(flag, flag);
    binaryen.Function.setBody(module.getFunction(name), module.block(null, [module.global.set(flag, module.i32.const(1)), body], results));
  }
  return emit(module);
}

/** Returns `{ primaries, secondary }`, with one primary module for each set of function names. */
export function split(bytes, profiles) {
  binaryen.setGenerateStackIR(true);
  binaryen.setOptimizeStackIR(true);
  const { secondary, slots, imported } = buildSecondary(bytes, (name) => profiles.every((profile) => profile.has(name)));
  return { primaries: profiles.map((profile) => buildPrimary(bytes, profile, slots, imported)), secondary };
}

function buildSecondary(bytes, isInEveryPrimary) {
  const module = read(withoutSections(bytes, INITIALIZERS));
  module.addTable(DEFERRED, 0, -1);
  module.addMemoryImport(binaryen.getExportInfo(module.getExport("memory")).value, "primary", "memory");
  for (const { name } of list(module, "Export")) module.removeExport(name);
  for (const { name } of list(module, "Table")) module.addTableImport(name, "primary", `table:${name}`);
  for (const { name, type, mutable } of list(module, "Global")) {
    module.removeGlobal(name);
    module.addGlobalImport(name, "primary", `global:${name}`, type, mutable);
  }
  const slots = new Map();
  for (const { name, params, results } of definedFunctions(module)) {
    if (isInEveryPrimary(name)) {
      module.removeFunction(name);
      module.addFunctionImport(name, "primary", name, params, results);
    } else slots.set(name, slots.size);
  }
  module.addActiveElementSegment(DEFERRED, DEFERRED, [...slots.keys()], module.i32.const(0));
  module.runPasses(["remove-unused-module-elements"]);
  const imported = list(module, "Function").filter((info) => info.module === "primary").map(({ name }) => name);
  return { secondary: emit(module), slots, imported };
}

function buildPrimary(bytes, profile, slots, imported) {
  const module = read(bytes);
  module.addTable(DEFERRED, slots.size, slots.size);
  for (const { name } of list(module, "Table")) module.addTableExport(name, `table:${name}`);
  for (const { name } of list(module, "Global")) module.addGlobalExport(name, `global:${name}`);
  for (const name of imported) module.addFunctionExport(name, name);
  for (const { name, params, results } of definedFunctions(module)) {
    if (profile.has(name)) continue;
    const operands = binaryen.expandType(params).map((type, index) => module.local.get(index, type));
    const call = module.call_indirect(DEFERRED, module.i32.const(slots.get(name)), operands, params, results);
    module.removeFunction(name);
    module.addFunction(name, params, results, [], module.block(null, [module.call("load-once", [], none), call], results));
  }
  module.addFunctionImport("load", "secondary", "load", none, none);
  module.addGlobal("must-load", i32, true, module.i32.const(1));
  const load = module.block(null, [module.call("load", [], none), module.global.set("must-load", module.i32.const(0))]);
  module.addFunction("load-once", none, none, [], module.if(module.global.get("must-load", i32), load));
  module.runPasses(["remove-unused-module-elements"]);
  return emit(module);
}

/** Removes sections from a binary module. Binaryen's API cannot remove data segments. */
function withoutSections(bytes, ids) {
  const headerSize = 8;
  const kept = [bytes.subarray(0, headerSize)];
  for (let at = headerSize; at < bytes.length; ) {
    const start = at++;
    // A section is an id, a size in LEB128, and the contents.
    let size = 0;
    for (let shift = 0, more = true; more; shift += 7, more = bytes[at++] & 0x80) size |= (bytes[at] & 0x7f) << shift;
    at += size;
    if (!ids.includes(bytes[start])) kept.push(bytes.subarray(start, at));
  }
  return Buffer.concat(kept);
}
