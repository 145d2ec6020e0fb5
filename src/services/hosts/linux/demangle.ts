// Turns the symbols of C++ and Rust into paths such as `store::Log::append`. Types and parameters are left out.

/** The suffixes that GCC gives to copies and parts of a function. */
const CLONE_SUFFIX = /(\.(part|isra|constprop|cold|lto_priv|llvm)(\.\d+)?)+$/;
const RUST_ESCAPES: Readonly<Record<string, string>> = { LT: '<', GT: '>', RF: '&', BP: '*', LP: '(', RP: ')', C: ',' };

/** Names that are not mangled are kept. */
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
