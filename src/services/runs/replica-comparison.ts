// Reads the replicas of a test after its final operations. Simulated and live runs share these steps, and only perform
// them differently.
import { compareCopies } from '../../checkers/convergence/copies.ts';
import {
  entriesOfRead,
  entriesOfReports,
  finalReadsOf,
  type ReadResult,
  type ReplicaReport,
  whyMalformed,
} from '../../checkers/convergence/replicas-agree.ts';
import type { Entry } from '../../checkers/core/operations/accesses.ts';
import { identityOf } from '../../history/canonical.ts';
import { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { jsonOf } from '../../support/json-data.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import type { ValueCodec } from '../../workloads/padding.ts';
import type { DrawnOperation } from '../../workloads/planned-operation.ts';
import { errorText } from '../definition/clients/client-functions.ts';
import { splitTimestamps } from '../definition/clients/timestamps.ts';
import { functionNameOf } from '../definition/tests/call-types.ts';
import { ServiceError } from '../definition/tests/service-error.ts';
import { hostsOf, roleOf, type ServiceTest, type TestContent } from '../definition/tests/test.ts';
import { settle } from './run-setup.ts';

/** The pauses between attempts. A follower may need this long to catch up, as leaders back off from a dead one. */
const PAUSES_MILLIS: readonly number[] = [250, 500, 1_000, 2_000, 4_000, 8_000, 16_000];
/** How long a run waits for its replicas to agree. */
export const CATCH_UP_MILLIS: number = PAUSES_MILLIS.reduce((sum, millis) => sum + millis);

/** By host. Hosts that hold no replica are left out. */
export type ReplicaReports = ReadonlyMap<string, ReplicaReport>;

/** What a runner must do next. It passes the reports of `read` to the generator. */
export type ComparisonStep =
  | { readonly read: readonly DrawnOperation[] }
  | { readonly perform: readonly DrawnOperation[] }
  | { readonly pauseMillis: number };

/**
 * Reads the replicas until they agree with each other and with the clients, or the time is up. Returns the last reports.
 *
 * @param entries returns the history so far, at least from the start of the final operations
 */
export function* compareReplicas(
  { workload: { copies = {} } }: ServiceTest,
  entries: () => readonly Operation[],
): Generator<ComparisonStep, ReplicaReports, ReplicaReports | undefined> {
  for (let attempt = 0; ; attempt++) {
    const finalReads = finalReadsOf(new History([...entries()], { approximateTime: true }), copies);
    const reports = (yield { read: finalReads.map(({ f, argument }) => [f, argument]) })!;
    if (attempt === PAUSES_MILLIS.length) return reports;
    const stored = entriesOfReports([...reports.values()], copies).flat();
    if ([...reports.values()].every((report) => !('error' in report)) && agree(stored)) {
      const byKey = Map.groupBy(stored, ({ key }) => identityOf(key));
      const isCurrent = (entry: Entry): boolean => agree([entry, ...(byKey.get(identityOf(entry.key)) ?? [])]);
      const outdated = finalReads.filter((read) => !entriesOfRead(read, copies).every(isCurrent));
      if (outdated.length === 0) return reports;
      // A write with an unknown outcome may have taken effect since. A client reads again, so that the workload's
      // guarantees judge the new value.
      yield { perform: outdated.map(({ f, argument }) => [f, argument]) };
    }
    yield { pauseMillis: PAUSES_MILLIS[attempt]! };
  }
}

function agree(entries: readonly Entry[]): boolean {
  return compareCopies(entries.map((entry) => ({ ...entry, source: '' }))).anomalies.length === 0;
}

interface Reading {
  readonly test: ServiceTest;
  /** The copy of the test's `replicas` that belongs to the calling process. */
  readonly replicas: TestContent['replicas'];
  readonly hosts: readonly string[];
  readonly setup: unknown;
  readonly codec: ValueCodec;
  readonly timeoutMillis: number;
}

type Functions = Readonly<Record<string, (argument?: unknown) => unknown>>;

/**
 * Performs reads at each host, with a new connection.
 *
 * @throws ServiceError if the test's `replicas` returns the wrong functions, or these return no JSON data
 */
export async function readReplicas(reading: Reading, reads: readonly DrawnOperation[]): Promise<ReplicaReports> {
  const read = async (host: string) => {
    const report = await readReplica(reading, host, reads).catch((error: unknown) => {
      if (error instanceof ServiceError) throw error;
      return { role: roleOf(reading.test, host), error: errorText(error) };
    });
    return report === undefined ? [] : [[host, report] as const];
  };
  const reports = new Map((await Promise.all(reading.hosts.map(read))).flat());
  requireComparable(reading.test, [...reports.values()]);
  return reports;
}

function requireComparable(test: ServiceTest, reports: readonly ReplicaReport[]): void {
  const readable = reports.flatMap((report) => ('error' in report ? [] : [report]));
  for (const [role, own] of Map.groupBy(readable, (report) => report.role)) {
    const functions = own.map(({ reads, state }) => [...reads.map(({ f }) => f), state !== undefined].join());
    if (new Set(functions).size > 1)
      throw invalidReplicas(test, role, 'must return the same functions for every host.');
    if (own[0]!.state !== undefined && hostsOf(test, role).length === 1)
      throw invalidReplicas(
        test,
        role,
        'has "state", which is compared within a role, but the role has only one host.',
      );
  }
}

function invalidReplicas({ file, name }: ServiceTest, role: string, problem: string): Error {
  return new ServiceError(`${file}: in ${name}, "replicas.${role}" ${problem}`);
}

async function readReplica(
  { test, replicas, setup, codec, timeoutMillis }: Reading,
  host: string,
  reads: readonly DrawnOperation[],
): Promise<ReplicaReport | undefined> {
  const role = roleOf(test, host);
  const invalid = (problem: string): Error => invalidReplicas(test, role, problem);
  const call = async (action: () => unknown): Promise<unknown> => {
    const outcome = await settle(timeoutMillis, (async () => action())());
    if (outcome === undefined) throw new Error(`no response within ${timeoutMillis} ms ("timeoutMillis")`);
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  };
  const opened = await call(() => replicas![role]!({ host, setup: structuredClone(setup) }));
  if (opened === null) return undefined;
  const functions = Object(opened) as Functions;
  const problem = whyInvalid(test, functions);
  if (problem !== undefined) throw invalid(problem);
  const resultOf = async (name: string, argument?: unknown): Promise<unknown> => {
    const { result } = splitTimestamps(await call(() => functions[name]!(argument)));
    if (result === undefined)
      throw invalid(`has a function ${name} that returned undefined; return null for no value.`);
    try {
      return codec.decode(JSON.parse(jsonOf(result)));
    } catch (error) {
      throw invalid(`has a function ${name} that must return JSON data: ${errorText(error)}`);
    }
  };
  try {
    const results: ReadResult[] = [];
    for (const [f, argument] of reads.filter(([name]) => functionNameOf(name) in functions)) {
      const read = { f, argument, result: await resultOf(functionNameOf(f), codec.encode(argument)) };
      const malformed = whyMalformed(read, test.workload.copies!);
      if (malformed !== undefined) throw invalid(`has a function ${functionNameOf(f)} that ${malformed}.`);
      results.push(read);
    }
    return { role, reads: results, ...('state' in functions && { state: await resultOf('state') }) };
  } finally {
    // The connection may be lost already, so closing it may fail or hang.
    await call(() => functions['close']?.()).catch(() => undefined);
  }
}

function whyInvalid({ workload }: ServiceTest, functions: Functions): string | undefined {
  const known = [...Object.keys(workload.copies ?? {}).map(functionNameOf), 'state'];
  const names = Object.keys(functions).filter((name) => name !== 'close');
  const unknown = names.find((name) => !known.includes(name) || typeof functions[name] !== 'function');
  if (unknown !== undefined) return `returned an ${new UnknownNameError('function', unknown, known).message}`;
  if (names.length > 0) return undefined;
  return `must return an object with one of the functions ${known.join(', ')}, or null if the host holds no replica.`;
}
