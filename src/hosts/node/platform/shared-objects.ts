import { EventEmitter } from 'node:events';

const CLASSES = [Object, Array, String, Number, BigInt, Function, Error, Promise, Map, Set, Date, EventEmitter];
const WATCHED: readonly object[] = [JSON, Math, ...CLASSES.map(({ prototype }) => prototype as object)];

/** Without getters, which throw on a prototype. */
const METHODS = WATCHED.map((owner) =>
  Reflect.ownKeys(owner).filter((key) => 'value' in Reflect.getOwnPropertyDescriptor(owner, key)!),
);

function stateOf(): unknown[] {
  return WATCHED.flatMap((owner, i) => [
    Reflect.ownKeys(owner).length,
    ...METHODS[i]!.map((key): unknown => Reflect.get(owner, key)),
  ]);
}

/** Returns a function that tells whether built-in objects, which all processes share, have changed since. */
export function watchSharedObjects(): () => boolean {
  const before = stateOf();
  return () => stateOf().some((value, i) => value !== before[i]);
}
