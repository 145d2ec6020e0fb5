// Finds the names of functions in ELF files. They become part of a history, so they must not depend on installed tools.
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

type Lookup = (address: number) => string | undefined;

interface Section {
  readonly address: number;
  read(): Buffer;
}

const SECTION_HEADER_BYTES = 64;
const SYMBOL_BYTES = 24;
const FUNCTION_TYPE = 2;
/** The first words of the function tables of Go 1.18, and of Go 1.20 and later. */
const GO_FORMATS = new Set([0xff_ff_ff_f0, 0xff_ff_ff_f1]);

/** By path and size. Each host has its own root folder, but they mostly run the same files. */
const lookups = new Map<string, readonly Lookup[]>();

/** The suffixes that GCC gives to copies and parts of a function. */
const CLONE_SUFFIX = /(\.(part|isra|constprop|cold|lto_priv|llvm)(\.\d+)?)+$/;
const RUST_ESCAPES: Readonly<Record<string, string>> = { LT: '<', GT: '>', RF: '&', BP: '*', LP: '(', RP: ')', C: ',' };

/** The symbol of the function at an address of a file. Undefined if the file has none, or cannot be read. */
export function symbolAt(root: string, file: string, address: number): string | undefined {
  let fd;
  try {
    fd = openSync(root + file, 'r');
    const key = `${file} ${fstatSync(fd).size}`;
    if (!lookups.has(key)) lookups.set(key, lookupsOf(readSections(fd)));
    return lookups.get(key)!.reduce<string | undefined>((name, lookup) => name ?? lookup(address), undefined);
  } catch {
    // The program may have deleted its file, and its tables may be malformed.
    return undefined;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

function readSections(fd: number): ReadonlyMap<string, Section> {
  const read = (position: number, length: number): Buffer => {
    const bytes = Buffer.alloc(length);
    readSync(fd, bytes, 0, length, position);
    return bytes;
  };
  const header = read(0, SECTION_HEADER_BYTES);
  const [tableOffset, count, namesIndex] = [wordAt(header, 40), header.readUInt16LE(60), header.readUInt16LE(62)];
  const sections = Array.from({ length: count }, (_, i) => {
    const entry = read(tableOffset + i * SECTION_HEADER_BYTES, SECTION_HEADER_BYTES);
    const [address, offset, size] = [wordAt(entry, 16), wordAt(entry, 24), wordAt(entry, 32)];
    return { nameOffset: entry.readUInt32LE(0), address, read: () => read(offset, size) };
  });
  const names = sections[namesIndex]?.read();
  return new Map(sections.map((section) => [stringAt(names!, section.nameOffset), section]));
}

function lookupsOf(sections: ReadonlyMap<string, Section>): readonly Lookup[] {
  const symbols = sections.get('.symtab') ?? sections.get('.dynsym');
  const names = sections.get(sections.has('.symtab') ? '.strtab' : '.dynstr');
  // Stripping leaves this table, since Go needs it for stack traces.
  const go = sections.get('.gopclntab') ?? sections.get('.data.rel.ro.gopclntab');
  return [
    ...(symbols && names ? [symbolLookup(symbols.read(), names.read())] : []),
    ...(go ? [goLookup(go.read(), sections.get('.text')!.address)] : []),
  ];
}

function symbolLookup(symbols: Buffer, names: Buffer): Lookup {
  return (address) => {
    for (let at = 0; at < symbols.length; at += SYMBOL_BYTES) {
      const offset = address - wordAt(symbols, at + 8);
      if ((symbols[at + 4]! & 0xf) === FUNCTION_TYPE && offset >= 0 && offset < wordAt(symbols, at + 16))
        return stringAt(names, symbols.readUInt32LE(at));
    }
    return undefined;
  };
}

/** See `pcHeader` and `functab` in Go's runtime/symtab.go. */
function goLookup(table: Buffer, textAddress: number): Lookup {
  if (!GO_FORMATS.has(table.readUInt32LE(0))) return () => undefined;
  const [count, names, functions] = [wordAt(table, 8), wordAt(table, 32), wordAt(table, 64)];
  // Go 1.26 no longer records where its code begins.
  const start = wordAt(table, 24) || textAddress;
  const entryOf = (i: number): number => start + table.readUInt32LE(functions + 8 * i);
  return (address) => {
    for (let i = 0; i < count && entryOf(i) <= address; i++) {
      if (address >= entryOf(i + 1)) continue;
      const record = functions + table.readUInt32LE(functions + 8 * i + 4);
      return stringAt(table, names + table.readUInt32LE(record + 4));
    }
    return undefined;
  };
}

function wordAt(bytes: Buffer, offset: number): number {
  return bytes.readUInt32LE(offset) + bytes.readUInt32LE(offset + 4) * 2 ** 32;
}

function stringAt(bytes: Buffer, offset: number): string {
  return bytes.toString('utf8', offset, bytes.indexOf(0, offset));
}

/**
 * Turns the symbols of C++ and Rust into paths such as `store::Log::append`. Types and parameters are left out.
 *
 * Names that are not mangled are kept.
 */
export function demangle(symbol: string): string {
  const name = symbol.replace(CLONE_SUFFIX, '');
  const path = name.startsWith('_R') ? rustPathOf(name) : itaniumPathOf(name);
  return path.length === 0 ? name : path.join('::');
}

/** For C++, and for Rust's older scheme, which adds escapes and a hash. */
function itaniumPathOf(symbol: string): readonly string[] {
  const [prefix, standard] = /^_ZN?[KL]?(St)?/.exec(symbol) ?? [];
  if (prefix === undefined) return [];
  const parts = standard === undefined ? [] : ['std'];
  let rest = symbol.slice(prefix.length);
  for (let digits; (digits = /^\d+/.exec(rest)?.[0]) !== undefined;) {
    const end = digits.length + Number(digits);
    parts.push(rest.slice(digits.length, end));
    rest = rest.slice(end);
    // Only a nested name has several parts. What follows another is its parameters.
    if (!prefix.startsWith('_ZN')) break;
  }
  return parts.filter((part) => !/^h[\da-f]{16}$/.test(part)).map(unescapeRust);
}

/** The identifiers of a symbol in Rust's scheme v0, without its hashes and back references. */
function rustPathOf(symbol: string): readonly string[] {
  const parts: string[] = [];
  const token = /[sB][\da-zA-Z]*_|0|(\d+)_?/g;
  for (let match; (match = token.exec(symbol)) !== null;)
    if (match[1] !== undefined) parts.push(symbol.slice(token.lastIndex, (token.lastIndex += Number(match[1]))));
  return parts;
}

function unescapeRust(part: string): string {
  return part
    .replace(/^_\$/, '$')
    .replaceAll('..', '::')
    .replace(/\$u([\da-f]{2})\$/g, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 16)))
    .replace(/\$([A-Z]+)\$/g, (escape, name: string) => RUST_ESCAPES[name] ?? escape);
}
