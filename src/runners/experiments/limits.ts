import type { Limits } from '../../checkers/atomicity/trial.ts';
import { hostsOf, isDependency, isSupervised } from '../../definition/tests/test.ts';
import { countOf } from '../../history/text/plain-text.ts';
import type { PairResult } from './pair-races.ts';
import { requestOf } from './pairs.ts';
import { hasSteps, type Profile } from './profile.ts';
import type { ServiceUnderTest } from './service-under-test.ts';

/** The parts that the experiments could not cover. @param results those of all pairs, with their names */
export async function limitsOf(
  service: ServiceUnderTest,
  operations: readonly string[],
  results: readonly (readonly [string, PairResult])[],
): Promise<Limits> {
  const { test, traffic, environment } = service;
  const profiles = operations.map((name) => service.profiles.of(requestOf(name, 0))!);
  const namesOf = (fits: (result: PairResult) => unknown): readonly string[] => [
    ...new Set(results.flatMap(([name, result]) => (fits(result) ? [name] : []))),
  ];
  const interleaved = namesOf(({ isSequential }) => isSequential === false);
  const sequential = namesOf(({ isSequential }) => isSequential).filter((name) => !interleaved.includes(name));
  // In Node, that takes a deliberate lock. Other servers often have a single thread by default.
  const isSingleThreaded =
    sequential.length > 0 &&
    interleaved.length === 0 &&
    Object.values(test.nodes).some((node) => isSupervised(node) && !isDependency(node));
  const skipped = results.reduce((sum, [, result]) => sum + result.skipped, 0);
  const rare = [...traffic.seen].filter((job) => !traffic.jobs.has(job) || traffic.rare.has(job));

  const gaps = [
    ...(await describeStores(service, profiles)),
    ...namesOf(({ detached }) => detached).map(
      (name) => `${name} could not be raced, since the calls of a request could not be told from those of a job`,
    ),
  ];
  const untested = [...describeNodes(service, profiles)];
  const usesSqlServer = profiles.some(({ calls }) => calls.some(({ reply }) => reply?.rows !== undefined));
  for (const host of environment.sqliteHosts())
    if (usesSqlServer) untested.push(`the data that ${host} keeps in SQLite`);
    else
      gaps.push(`${host} keeps its data in SQLite, which cannot be tested; configure it for postgres() or mariadb()`);
  if (isSingleThreaded)
    gaps.push(
      'the service handled one request at a time; give it more threads or connections, or a "count" of 2 and use pick()',
    );
  else if (sequential.length > 0)
    untested.push(`${sequential.join(', ')}, which the service handled one request at a time`);
  if (profiles.some(({ calls }) => calls.some(({ runsCode }) => runsCode)))
    untested.push('races between consecutive reads or locks within a procedure or a trigger');
  if (skipped > 0) untested.push(`${countOf(skipped, 'long schedule')} (add --exhaustive)`);
  if (rare.length > 0) untested.push(`${countOf(rare.length, 'kind')} of rare background work`);
  return { gaps, untested };
}

function describeNodes({ test, environment }: ServiceUnderTest, profiles: readonly Profile[]): readonly string[] {
  return Object.entries(test.nodes).flatMap(([role, node]) => {
    if (node.save !== undefined) return [];
    if (node.isStore) return [`the data of ${role} (only postgres(), mariadb() and redis() are compared)`];
    if (hostsOf(test, role).some((host) => environment.calls.opaqueHosts.includes(host)))
      return [`the calls to ${role}, whose protocol is unknown`];
    if (node.count > 1 && !isDependency(node) && !profiles.some(({ picksHost }) => picksHost))
      return [`requests to different hosts of ${role} (use pick('${role}'))`];
    return [];
  });
}

async function describeStores(service: ServiceUnderTest, profiles: readonly Profile[]): Promise<readonly string[]> {
  const { test, environment } = service;
  const stores = Object.keys(test.nodes).flatMap((role) => (test.nodes[role]!.save ? hostsOf(test, role) : []));
  return [
    ...stores.flatMap((host) => whyNoOverlap(service, host, profiles) ?? []),
    ...stores
      .filter((host) => environment.calls.opaqueHosts.includes(host))
      .map((host) => `some calls to ${host} could not be read; turn off encryption and compression in its clients`),
    ...(await service.newTables()).map(
      (table) => `the table ${table} was created during the experiments; let "setup" create it`,
    ),
  ];
}

function whyNoOverlap(service: ServiceUnderTest, host: string, profiles: readonly Profile[]): string | undefined {
  const snapshot = service.snapshotOf(host);
  const calls = profiles.flatMap((profile) => profile.calls).filter(({ to }) => to === host);
  if (snapshot?.hasOneSession && calls.some((call) => call.transaction !== undefined || hasSteps(call)))
    return `${host} is PGlite, in which transactions cannot race; install PostgreSQL or, on macOS, use \`capcheck live\``;
  if (snapshot?.stallWrites !== undefined && snapshot.stallStatement === undefined && calls.some(hasSteps))
    return `races within statements need triggers, which could not be created in ${host}; see docs/how-to/running-database.md`;
  const early = calls.find((call) => hasSteps(call) && snapshot?.releasesLockEarly?.(call));
  if (early !== undefined)
    return `"${early.name}" may release a lock before its last write is committed, and ${host} cannot hold it there; keep its locks until the commit`;
  return undefined;
}
