import { channel } from 'node:diagnostics_channel';
import { realpathSync } from 'node:fs';
import { relative } from 'node:path';
import type { Guarantee } from '../checkers/core/guarantee.ts';
import { RECOVERY } from '../checkers/recovery/recovery.ts';
import { ModuleError } from '../support/errors.ts';

/** A channel works even if the test file imports a different copy of this package. */
const DEFINITIONS = channel('capcheck:guarantee');

interface Definition {
  readonly name: string;
  /** As `file:line`. */
  readonly place: string | undefined;
}

/** A module, with the invariants and models that were defined while it was loaded. */
interface Loaded {
  readonly exports: Readonly<Record<string, unknown>>;
  readonly definitions: readonly Definition[];
}

/** Call this for each guarantee that a user defines. */
export function announce(name: string, place: string | undefined): void {
  DEFINITIONS.publish({ name, place });
}

export async function watchDefinitions(load: () => Promise<Loaded['exports']>): Promise<Loaded> {
  const definitions: Definition[] = [];
  const add = (definition: unknown): void => void definitions.push(definition as Definition);
  DEFINITIONS.subscribe(add);
  try {
    return { exports: await load(), definitions };
  } finally {
    DEFINITIONS.unsubscribe(add);
  }
}

/**
 * @param used the guarantees used by the file's tests and systems
 * @throws ModuleError if the file defines or exports an unused guarantee. Imported guarantees may be meant for other
 *   files, so they count only if this file checks nothing else.
 */
export function refuseUnusedGuarantees(
  file: string,
  { exports, definitions }: Loaded,
  used: readonly Guarantee[],
): void {
  const checksNothing = used.every(({ name, isImplicit }) => isImplicit ?? name === RECOVERY.name);
  const isOwn = ({ place }: Definition): boolean => place?.startsWith(`${relative('.', realpathSync(file))}:`) === true;
  const exported = Object.values(exports)
    .flat()
    .filter(isGuarantee)
    .map(({ name }) => ({ name, place: file }));
  const unused = [...definitions.filter((one) => checksNothing || isOwn(one)), ...exported].find(({ name }) =>
    used.every((one) => one.name !== name),
  );
  if (unused !== undefined)
    throw new ModuleError(
      `${unused.place ?? file}: the guarantee ${unused.name} would never be checked; add it to the "guarantees" of an exported test, or remove it.`,
    );
}

function isGuarantee(value: unknown): value is Guarantee {
  const { check, promise } = Object(value) as Partial<Guarantee>;
  return typeof check === 'function' && typeof promise === 'string';
}
