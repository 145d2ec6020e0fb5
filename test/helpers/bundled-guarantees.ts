import type { Guarantee, Tradeoff } from '../../src/checkers/core/guarantee.ts';
import { ALL_SYSTEMS } from './bundled.ts';

function firstOfEachName<Entry extends { readonly name: string }>(entries: readonly Entry[]): readonly Entry[] {
  return entries.filter((entry) => entries.find(({ name }) => name === entry.name) === entry);
}

/** The guarantees that the reference systems claim, each with the parameters of the first system that claims it. */
export const GUARANTEES: readonly Guarantee[] = firstOfEachName(ALL_SYSTEMS.flatMap(({ claim }) => claim.guarantees));
export const TRADEOFFS: readonly Tradeoff[] = firstOfEachName(ALL_SYSTEMS.flatMap(({ claim }) => claim.tradeoffs));

function named<Entry extends { readonly name: string }>(entries: readonly Entry[], name: string): Entry {
  const entry = entries.find((known) => known.name === name);
  if (entry === undefined) throw new Error(`no reference system claims ${name}`);
  return entry;
}

export const guaranteesNamed = (...names: string[]): readonly Guarantee[] =>
  names.map((name) => named(GUARANTEES, name));
export const tradeoffsNamed = (...names: string[]): readonly Tradeoff[] => names.map((name) => named(TRADEOFFS, name));
