// Histories with few distinct values and many timeouts, as Jepsen records them.
import type { SpecName } from '../../src/checkers/linearizability/specs/catalogue.ts';
import type { Columns } from '../../src/history/columns.ts';
import { generate, type Load, registers, texts } from './histories.ts';

/** A history whose verdict is known by construction. */
export interface TimeoutCase {
  readonly name: string;
  readonly spec: SpecName;
  readonly expected: 'holds' | 'violated';
  history(): Columns;
}

type Injected = NonNullable<Load['injected']>;

const VALUES = 5;
const CLIENTS = 10;

const write = (argument: number): Injected[number] => ({ f: 'write', argument });
const read = (result: number): Injected[number] => ({ f: 'read', argument: null, result });
const put = (argument: string): Injected[number] => ({ f: 'put', argument });
const append = (argument: string): Injected[number] => ({ f: 'append', argument });
const get = (result: string): Injected[number] => ({ f: 'get', argument: null, result });

/** A cas-register on which 5 % of the calls time out, without and with each kind of violation. */
export function registerCases(operations: number, seed: number): readonly TimeoutCase[] {
  const crashed = operations / 20;
  // Only a crashed or pending call can explain each of these reads, and there are more reads than such calls.
  const staleReads = Array.from({ length: crashed + CLIENTS + 1 }, () => [write(1), read(2)]).flat();
  const kinds: Readonly<Record<string, Injected>> = {
    correct: [],
    'stale read': [write(-1), write(1), read(-1)],
    'lost cas': [write(-1), { f: 'cas', argument: [-1, 1] }, read(-1)],
    'stale reads of a repeated value': staleReads,
  };
  return Object.entries(kinds).map(([kind, injected]) => ({
    name: `cas-register, ${operations} operations, ${crashed} timeouts, ${kind}`,
    spec: 'cas-register',
    expected: injected.length === 0 ? 'holds' : 'violated',
    history: () => generate({ operations, clients: CLIENTS, seed, crashed, injected }, registers(VALUES, true)),
  }));
}

/** A text with repeated appends, of which 2 % time out. */
export function textCases(operations: number, seed: number): readonly TimeoutCase[] {
  const crashed = operations / 50;
  const kinds: Readonly<Record<string, Injected>> = {
    correct: [],
    'stale read': [put('old '), put('new '), get('old ')],
    'lost append': [put('old '), append('x1 '), get('old ')],
  };
  return Object.entries(kinds).map(([kind, injected]) => ({
    name: `key-value, ${operations} operations, ${crashed} timeouts, ${kind}`,
    spec: 'key-value',
    expected: injected.length === 0 ? 'holds' : 'violated',
    history: () => generate({ operations, clients: CLIENTS, seed, crashed, injected }, texts(VALUES)),
  }));
}
