// The rules for starting roles and calling their hooks, which are the same in simulated and live runs.
import { dirname } from 'node:path';
import { parseName } from '../../../support/unknown-name-error.ts';
import { describeError, isClientBug } from '../clients/client-errors.ts';
import { ServiceError } from '../tests/service-error.ts';
import { hostsOf, isDependency, type Test } from '../tests/test.ts';
import type { LiveHost, RoleContext } from './live-role.ts';

/** The default of `startTimeoutMillis`. */
export const READY_MILLIS = 120_000;
/** Timeout for one call of `ready` or `leader`. */
export const PROBE_MILLIS = 5_000;
export const POLL_MILLIS = 100;
/** If a host exits this many times while we wait for it, we assume that it will never become ready. */
export const MAX_EXITS = 3;

/** Timeout for a host to become ready, and for `prepare`, `afterReady` and `promote`. */
export function startTimeoutOf({ startTimeoutMillis = READY_MILLIS }: Pick<Test, 'startTimeoutMillis'>): number {
  return startTimeoutMillis;
}

export function describeSlowStart(test: Pick<Test, 'startTimeoutMillis'>, reason: string | undefined): string {
  return `is not ready after ${startTimeoutOf(test) / 1000} s: ${reason}. If it needs longer, raise "startTimeoutMillis" in the test`;
}

/** The roles in start order: stores and fakes first, and otherwise as listed in the test. */
export function startOrderOf({ nodes }: Pick<Test, 'nodes'>): readonly string[] {
  const rank = (role: string): number => (isDependency(nodes[role]!) ? 0 : 1);
  return Object.keys(nodes).sort((a, b) => rank(a) - rank(b));
}

/**
 * The role that leader-targeting faults apply to: the first role that can have a leader, or else the first target role.
 */
export function leadingRoleOf({ nodes, targets }: Pick<Test, 'nodes' | 'targets'>): string {
  const roles = [...targets, ...Object.keys(nodes)];
  const having = (hook: 'leader' | 'promote') => roles.find((role) => nodes[role]!.live?.[hook] !== undefined);
  return having('leader') ?? having('promote') ?? roles[0]!;
}

/** The host that a `leader` hook names. Many stores report an empty name while they have no leader. */
export function leaderFrom(answer: string | null | undefined): string | undefined {
  const name = answer?.toString();
  return name === '' ? undefined : name;
}

/** Why a host that keeps exiting is not ready. */
export function describeExits(count: number, code: number): string {
  const advice =
    code === 0 ? '; a server must stay in the foreground, and a one-shot command belongs in "migrate"' : '';
  return `exited ${count} times in a row, most recently with code ${code}${advice}`;
}

/** Describes an error thrown by `ready`. @throws ServiceError if retrying cannot help */
export function describeReadyError(role: string, error: unknown): string {
  if (error instanceof ReferenceError)
    throw new ServiceError(`the "ready" hook of ${role} threw ${describeError(error)}`);
  // The message of a failed `fetch` says nothing without its cause.
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause.message : '';
  // Every server refuses connections while it starts, so this must not look like a bug.
  const refused = /ECONNREFUSED (\S+:\d+)/.exec(`${String(error)} ${cause}`)?.[1];
  if (refused !== undefined) return `nothing listens on ${refused} yet`;
  if (String(error) === 'TypeError: fetch failed') return `"ready" got no answer${cause && ` (${cause})`}`;
  return `"ready" threw ${describeError(error)}${String(error).includes(cause) ? '' : ` (${cause})`}`;
}

/** @param output the last output of the role's hosts */
export function hookFailure(role: string, hook: string, error: unknown, output: string): ServiceError {
  const problem = error instanceof Error && !isClientBug(error) ? error.message : describeError(error);
  const message = `the "${hook}" hook of ${role} failed: ${problem}${output && `\n${output.trimStart()}`}`;
  return new ServiceError(message, { cause: error });
}

/** The note for a run that continued without a damaged host. */
export function describeAbandoned(host: string): string {
  return `${host} did not start with its damaged disk, so the other hosts answered the final operations.`;
}

/** @param lost the hosts that a `fail-over` has removed, or that were given up with a damaged disk */
export function contextOfRole(
  test: Pick<Test, 'nodes' | 'file'>,
  role: string,
  describe: (host: string) => LiveHost,
  lost: readonly string[] = [],
): RoleContext {
  const remaining = (name: string): readonly LiveHost[] =>
    hostsOf(test, parseName('role', name, Object.keys(test.nodes))).flatMap((host) =>
      lost.includes(host) ? [] : [describe(host)],
    );
  return { hosts: remaining(role), hostsOf: remaining, directory: dirname(test.file) };
}
