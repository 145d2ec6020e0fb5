/** Mixes two 32-bit integers into one (the finalizer of MurmurHash3, by Austin Appleby, public domain). */
export function mix(a: number, b: number): number {
  let h = Math.imul(a ^ Math.imul(b, 0xcc9e2d51), 0x1b873593) ^ (a >>> 15);
  h ^= h >>> 16;
  h = Math.imul(h, 0x85ebca6b);
  h ^= h >>> 13;
  h = Math.imul(h, 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/** A 32-bit hash of a text, equal in all processes. */
export function hashText(text: string): number {
  let h = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193);
  return mix(h, text.length);
}

/** A 32-bit hash of plain data, equal in all processes. */
export function hashData(data: unknown): number {
  if (typeof data === 'string') return hashText(data);
  if (typeof data === 'number' && Number.isSafeInteger(data)) return mix(data | 0, (data / 2 ** 32) | 0);
  if (typeof data !== 'object' || data === null) return hashText(String(data)) ^ 1;
  return Array.isArray(data) ? hashList(data) : hashFields(data as Readonly<Record<string, unknown>>);
}

function hashList(list: readonly unknown[]): number {
  let h = 0x2545f491;
  for (let i = 0; i < list.length; i++) h = mix(h, hashData(list[i]));
  return h;
}

function hashFields(fields: Readonly<Record<string, unknown>>): number {
  let h = 0x4f6cdd1d;
  // With `for … in`, Node 26 optimized and deoptimized this function a hundred times a second.
  for (const key of Object.keys(fields)) h = mix(h ^ hashText(key), hashData(fields[key]));
  return h;
}
