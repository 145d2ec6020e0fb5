// Two states are equal only if no `step` function could tell them apart. So entry order matters in Maps, Sets and
// objects, `null` differs from `undefined`, and `1` differs from `1n`.
//
// Aliasing matters too: one object referenced twice differs from two equal objects. `structuredClone` preserves
// aliasing, so a `step` that modifies a cloned state would see the difference.
import { NESTING_LIMIT } from '../../history/canonical.ts';

/**
 * Thrown if a state contains a value that we can't inspect, such as an object with private fields. The message
 * describes the value.
 */
export class IncomparableError extends Error {}

type Fields = Readonly<Record<PropertyKey, unknown>>;
type Entries = readonly [keys: readonly unknown[], values: readonly unknown[]];

const KINDS = ['Object', 'Array', 'Map', 'Set', 'Date', 'bytes'] as const;
type Kind = (typeof KINDS)[number];

/** Undefined for a function, or an instance of another class. */
function findKind(value: object): Kind | undefined {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Array.prototype) return 'Array';
  if (prototype === Object.prototype || prototype === null) return 'Object';
  if (prototype === Map.prototype) return 'Map';
  if (prototype === Set.prototype) return 'Set';
  if (ArrayBuffer.isView(value)) return 'bytes';
  // Values from another realm, as under Jest, have different prototypes with the same names.
  const kind = KINDS.find((known) => known === constructorOf(prototype)?.name);
  return Object.prototype.toString.call(value) === `[object ${kind}]` ? kind : undefined;
}

function kindOf(value: object): Kind {
  const kind = findKind(value);
  if (kind !== undefined) return kind;
  throw new IncomparableError(
    `an instance of ${constructorOf(Object.getPrototypeOf(value) as object)?.name || 'a class'}`,
  );
}

function constructorOf(prototype: object): { readonly name: string; toString(): string } | undefined {
  return Object.hasOwn(prototype, 'constructor') ? prototype.constructor : undefined;
}

/** Lists everything that can be read from an object. `isComplete` is false if the object may also have hidden state. */
export function visibleContentOf(value: object): { readonly parts: readonly unknown[]; readonly isComplete: boolean } {
  if (typeof value === 'function') return { parts: [], isComplete: false };
  const known = findKind(value);
  const kind = known ?? 'Object';
  const own = partsOf(value, kind) as readonly unknown[];
  const others = otherPartsOf(value, kind);
  const lists = kind === 'Object' || kind === 'Map' ? own : [own];
  const parts = others.concat(...lists, others.length);
  return { parts, isComplete: known !== undefined || !mayHideFields(value) };
}

/** Private fields and native slots cannot be enumerated, so look for them in the class's source. */
function mayHideFields(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object;
  if (Object.getPrototypeOf(prototype) === null) return false;
  return /#|\[native code\]/.test(constructorOf(prototype)?.toString() ?? '') || mayHideFields(prototype);
}

/** The values that make up an object, in order. */
function partsOf(value: object, kind: Kind): ArrayLike<unknown> {
  switch (kind) {
    case 'Array':
      return value as readonly unknown[];
    case 'Set':
      return [...(value as ReadonlySet<unknown>)];
    case 'Map': {
      const map = value as ReadonlyMap<unknown, unknown>;
      return [[...map.keys()], [...map.values()]];
    }
    case 'Object': {
      const keys = Reflect.ownKeys(value);
      return [keys, keys.map((key) => (value as Fields)[key])];
    }
    case 'Date':
      return [(value as Date).getTime()];
    case 'bytes': {
      const { buffer, byteOffset, byteLength } = value as ArrayBufferView;
      return [value.constructor.name, ...new Uint8Array(buffer, byteOffset, byteLength)];
    }
  }
}

/** Returns the names and values of own properties, to cover what `partsOf` misses: extra properties and array holes. */
function otherPartsOf(value: object, kind: Kind): readonly unknown[] {
  if (kind === 'Object' || kind === 'bytes') return [];
  const isDense = Array.isArray(value) && !value.includes(undefined) && Object.values(value).length === value.length;
  return isDense ? [] : Object.entries(value).flat();
}

/** @throws IncomparableError */
export function areEqual(a: unknown, b: unknown): boolean {
  return Object.is(a, b) || new Comparison().match(a, b);
}

/**
 * A deep comparison that also checks aliasing, by pairing each object in one value with exactly one object in the
 * other.
 */
class Comparison {
  readonly #partners = new Map<object, object>();
  readonly #taken = new Set<object>();

  match(a: unknown, b: unknown): boolean {
    if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return Object.is(a, b);
    if (this.#partners.has(a) || this.#taken.has(b)) return this.#partners.get(a) === b;
    this.#partners.set(a, b);
    this.#taken.add(b);
    const kind = kindOf(a);
    return (
      kind === kindOf(b) &&
      this.#matchAll(partsOf(a, kind), partsOf(b, kind)) &&
      this.#matchAll(otherPartsOf(a, kind), otherPartsOf(b, kind))
    );
  }

  #matchAll(a: ArrayLike<unknown>, b: ArrayLike<unknown>): boolean {
    if (a.length !== b.length) return false;
    for (let i = 0; i < a.length; i++) if (!this.match(a[i], b[i])) return false;
    return true;
  }
}

/** The approximate JSON length of a small number or a pair of quotes, plus a comma. */
const PART_LENGTH = 3;
const FLOAT = new Float64Array(1);
const FLOAT_WORDS = new Int32Array(FLOAT.buffer);

/** A hash that is equal for equal values. */
export class Fingerprint {
  readonly hash: number;
  /** The approximate length of the value as JSON. */
  length = 0;
  readonly #ignoresOrder: boolean;

  /**
   * @param ignoresOrder whether values that differ only in the order of a Map, a Set or an object get the same hash
   * @throws IncomparableError
   */
  constructor(value: unknown, ignoresOrder = false) {
    this.#ignoresOrder = ignoresOrder;
    this.hash = this.#add(1, value, 0);
  }

  #add(start: number, value: unknown, depth: number): number {
    return typeof value === 'number' && (value | 0) === value ? mix(start, value) : this.#addOther(start, value, depth);
  }

  #addOther(start: number, value: unknown, depth: number): number {
    if (typeof value === 'function') throw new IncomparableError('a function');
    if (typeof value === 'number') {
      FLOAT[0] = value;
      return mix(mix(start, FLOAT_WORDS[0]!), FLOAT_WORDS[1]!);
    }
    if (typeof value === 'string') return this.#addText(start, value);
    if (typeof value !== 'object' || value === null) return this.#addText(~start, String(value));
    // Double the limit, because `partsOf` adds an extra level of nesting to each object and Map.
    if (depth > 2 * NESTING_LIMIT) throw new IncomparableError(`a cycle, or more than ${NESTING_LIMIT} levels`);
    const kind = kindOf(value);
    const parts = partsOf(value, kind);
    if (this.#ignoresOrder && (kind === 'Map' || kind === 'Object' || kind === 'Set'))
      return mix(start, this.#sumOf((kind === 'Set' ? [parts, parts] : parts) as Entries, depth + 2));
    this.length += PART_LENGTH * parts.length;
    let hash = mix(start, ~parts.length);
    for (let i = 0; i < parts.length; i++) hash = this.#add(hash, parts[i], depth + 1);
    return hash;
  }

  #sumOf([keys, values]: Entries, depth: number): number {
    this.length += 2 * PART_LENGTH * keys.length;
    let sum = 0;
    for (let i = 0; i < keys.length; i++) {
      const hash = this.#add(1, keys[i], depth);
      sum = (sum + (keys === values ? mix(hash, 0) : this.#add(hash, values[i], depth))) | 0;
    }
    return sum;
  }

  #addText(start: number, text: string): number {
    this.length += text.length;
    let hash = mix(start, text.length + 0x1000_0000);
    for (let i = 0; i < text.length; i++) hash = mix(hash, text.charCodeAt(i));
    return hash;
  }
}

function mix(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, 0x9e3779b1) + 0x7f4a7c15;
  return product ^ (product >>> 15);
}
