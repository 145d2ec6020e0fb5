import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import Papa from 'papaparse';
import { packageFile } from '../../src/support/package-files.ts';
import { RandomIntegers } from '../isolation/histories.ts';
import { writeLines } from '../linearizability/file.ts';
import { generate, type Load, registers, type Workload } from '../linearizability/histories.ts';

export interface Row {
  readonly name: string;
  readonly write: (path: string) => void;
  readonly flags: readonly string[];
  readonly verdict: 'holds' | 'violated';
  /** The model of the Go program, if it has one. */
  readonly model?: string;
  /** AWDIT's name for the isolation level, if it can read the history. */
  readonly awditLevel?: string;
}

/** Compare-and-set with five values, which no polynomial checker decides. */
function cas(name: string, load: Omit<Load, 'seed'>): Row {
  return {
    name,
    write: (path) => writeLines(path, generate({ ...load, seed: 1 }, registers(5, true))),
    flags: ['--spec', 'cas-register'],
    verdict: load.injected === undefined ? 'holds' : 'violated',
    model: 'registers',
  };
}

/** The same check with a page, which the Go program does not write. */
function withPage({ name, write, flags, verdict }: Row): Row {
  return { name: `${name}, with a page`, write, flags: [...flags, '--out', 'pages'], verdict };
}

/** Five clients add different elements, and a final read returns all of them. */
function set(name: string, operations: number): Row {
  const additions: Workload = {
    request: (_, unique) => ({ f: 'add', argument: unique }),
    answer: ({ argument }) => argument,
  };
  const read = (type: string, value: unknown): string =>
    `${JSON.stringify({ process: 0, type, f: 'read', value, 'final?': true })}\n`;
  return {
    name,
    write(path) {
      writeLines(path, generate({ operations, clients: 5, seed: 1 }, additions));
      const elements = Array.from({ length: operations }, (_, i) => i + 1);
      appendFileSync(path, read('invoke', null) + read('ok', elements));
    },
    flags: ['--workload', 'set'],
    verdict: 'holds',
  };
}

/** The object of map-spec.mjs, with 100 keys. */
function map(): Workload {
  const values = new Array<number>(100).fill(0);
  return {
    request(random, unique) {
      const key = (): number => Math.floor(random() * values.length);
      const f = ['get', 'put', 'move'][Math.floor(random() * 3)]!;
      return { f, argument: f === 'get' ? key() : [key(), f === 'put' ? unique : key()] };
    },
    answer({ f, argument }) {
      if (f === 'get') return values[argument as number];
      const [key, source] = argument as [number, number];
      values[key] = f === 'put' ? source : values[source]!;
      return argument;
    },
  };
}

/** 100,000 serial transactions of 8 steps on 10,000 keys, listed by their 50 sessions. */
function writePlume(path: string): void {
  const random = new RandomIntegers(1);
  const values = new Int32Array(10_000);
  const sessions = Array.from({ length: 50 }, (): string[] => []);
  let writes = 0;
  for (let transaction = 0; transaction < 100_000; transaction++) {
    const session = random.below(sessions.length);
    for (let step = 0; step < 8; step++) {
      const key = random.below(values.length);
      const isWrite = random.below(100) < 50;
      if (isWrite) values[key] = ++writes;
      sessions[session]!.push(`${isWrite ? 'w' : 'r'}(${key},${values[key]},${session},${transaction})\n`);
    }
  }
  writeFileSync(path, sessions.flat().join(''));
}

/**
 * 100,000 transactions of 10 clients on 100 keys, with timestamps. Of these, 5 % time out, and most of those commit all
 * the same. A list is replaced by a new one after 32 elements.
 */
function writeTimestamped(path: string, write: 'w' | 'append'): void {
  const random = new RandomIntegers(1);
  const keys = Array.from({ length: 100 }, (_, i) => i);
  const versions = new Map<number, number[]>();
  const clients = Array.from({ length: 10 }, (_, process) => ({
    process,
    steps: [] as [string, number, number | null][],
  }));
  const lines: string[] = [];
  let writes = 0;
  for (let timestamp = 0; timestamp < 100_000;) {
    const client = clients[random.below(clients.length)]!;
    const { process, steps } = client;
    const record = (type: string, value: unknown, extra?: object): number =>
      lines.push(`${JSON.stringify({ process, type, f: 'txn', value, ...extra })}\n`);
    if (steps.length === 0) {
      for (let count = 1 + random.below(4); count > 0; count--) {
        const slot = random.below(keys.length);
        if (write === 'append' && (versions.get(keys[slot]!)?.length ?? 0) >= 32) keys[slot]! += keys.length;
        steps.push(random.below(2) === 0 ? ['r', keys[slot]!, null] : [write, keys[slot]!, ++writes]);
      }
      record('invoke', steps);
      continue;
    }
    const timesOut = random.below(100) < 5;
    const commits = !timesOut || random.below(5) > 0;
    const value = steps.map(([f, key, written]) => {
      const list = versions.get(key) ?? [];
      if (written === null) return [f, key, write === 'w' ? (list.at(-1) ?? null) : list];
      if (commits) versions.set(key, write === 'w' ? [written] : [...list, written]);
      return [f, key, written];
    });
    timestamp++;
    if (timesOut) record('info', steps);
    else record('ok', value, { [steps.some(([f]) => f === write) ? 'commitTimestamp' : 'readTimestamp']: timestamp });
    if (timesOut) client.process += clients.length;
    client.steps = [];
  }
  writeFileSync(path, lines.join(''));
}

const CAS_200K = cas('cas-200k', { operations: 200_000, clients: 5, keys: 1_000, rotatesKeys: true });

export const ROWS: readonly Row[] = [
  cas('cas-100', { operations: 100, clients: 5 }),
  CAS_200K,
  withPage(CAS_200K),
  set('set-300k', 300_000),
  set('set-1m', 1_000_000),
  {
    name: 'map-5k',
    write: (path) => writeLines(path, generate({ operations: 5_000, clients: 3, seed: 1 }, map())),
    flags: ['--spec', fileURLToPath(packageFile('bench/histories/map-spec.mjs'))],
    verdict: 'holds',
    model: 'map',
  },
  cas('cas-30-clients', { operations: 2_000, clients: 30 }),
  cas('cas-timeouts', { operations: 5_000, clients: 10, crashed: 330 }),
  cas('cas-timeouts-bad', {
    operations: 2_000,
    clients: 10,
    crashed: 130,
    injected: [{ f: 'read', argument: null, result: 9 }],
  }),
  {
    name: 'unique-500k',
    write: (path) => writeLines(path, generate({ operations: 500_000, clients: 10, seed: 1 }, registers())),
    flags: ['--spec', 'register'],
    verdict: 'holds',
  },
  {
    name: 'unique-500k, as CSV',
    write(path) {
      writeLines(path, generate({ operations: 500_000, clients: 10, seed: 1 }, registers()));
      const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
      writeFileSync(path, Papa.unparse(lines.map((line) => JSON.parse(line) as object)));
    },
    flags: ['--spec', 'register'],
    verdict: 'holds',
  },
  ...['causal', 'monotonic-atomic-view'].map((level): Row => ({
    name: `plume-100k, ${level}`,
    write: writePlume,
    flags: ['--isolation', level],
    awditLevel: level === 'causal' ? level : 'read-committed',
    verdict: 'holds',
  })),
  ...(['w', 'append'] as const).map((write): Row => ({
    name: `timestamps-100k, ${write === 'w' ? 'registers' : 'lists'}`,
    write: (path) => writeTimestamped(path, write),
    flags: ['--isolation', 'external-consistency', '--assume', 'timestamps'],
    verdict: 'holds',
  })),
];
