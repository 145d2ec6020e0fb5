// Resolves what a request `needs` to the servers of a cluster. Voters form one group for each `quorum` of the topology,
// and other servers one for each `role`.
import { classOf } from '../../../history/declarations.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { type Need, type Needs, type Threshold, whyInvalidNeeds } from '../../../history/needs.ts';
import { InvalidTestError } from '../../../support/errors.ts';
import { UnknownNameError } from '../../../support/unknown-name-error.ts';
import type { RecordedServer, RecordedTopology, RecordedVoters } from './topology.ts';

/** The name of the group of voters that have no `quorum`. */
const VOTERS = 'voters';

/** The sets of servers that are enough for a request, as a tree of thresholds. Its leaves are the numbers of servers. */
export interface QuorumSystem {
  readonly parts: readonly (readonly [part: number | QuorumSystem, weight: number])[];
  /** The weight of the working parts that is certain to be enough. */
  readonly enough: number;
  /** The weight below which it is certain not to be. Less than `enough` if the history doesn't show which part is used. */
  readonly least: number;
}

/** What a request declares. Without `needs`, it depends on its client's quorum and on every role. */
export interface Demand {
  readonly needs?: Needs | undefined;
  /** Whether a group of voters needs all of its members instead of a majority. */
  readonly needsAll?: boolean;
}

interface Group {
  readonly name: string;
  readonly members: readonly number[];
  readonly votes: boolean;
}

/** @throws HistoryError for an undeclared operation, or for invalid `needs` */
export function demandOf(history: History, request: Invocation): Demand {
  const declared = classOf(history, request);
  const needsAll = declared.requires === 'all-servers';
  const { needs, index } = request.invoke;
  if (needs === undefined) return { needs: declared.needs, needsAll };
  const problem = whyInvalidNeeds(needs);
  if (problem === undefined) return { needs: needs as Needs, needsAll };
  throw new HistoryError(`invalid needs ${show(needs)}: ${problem}`, { operation: index, field: 'needs' });
}

/**
 * Resolves a client's demand to servers.
 *
 * @param reported the voter sets in force, for groups whose membership changes. They replace the topology's voters.
 * @throws UnknownNameError for a group or server that the cluster doesn't have; InvalidTestError for an impossible threshold
 */
export function quorumSystemOf(
  { servers, quorums }: RecordedTopology,
  reported: readonly RecordedVoters[],
  client: number,
  { needs, needsAll = false }: Demand,
): QuorumSystem {
  const numbers = [...servers.keys()];
  const fixed = [...Map.groupBy(numbers, (server) => groupNameOf(servers[server]!))].map(([name, members]) => ({
    name,
    members,
    votes: servers[members[0]!]!.votes,
  }));
  const moving: readonly Group[] = reported.map(({ group, voters }) => ({
    name: String(group),
    members: numbers.filter((server) => voters.includes(servers[server]!.name)),
    votes: true,
  }));
  const isOwn = (server: number): boolean => {
    const [own, { quorum }] = [quorums[client], servers[server]!];
    return own === undefined || quorum === undefined || quorum === own;
  };
  const local = fixed
    .map((group) => ({ ...group, members: group.members.filter(isOwn) }))
    .filter(({ members }) => members.length > 0);
  const ownVoters = moving.length > 0 ? moving : local.filter(({ votes }) => votes);
  const singles = servers.map(({ name, votes }, server) => ({ name, members: [server], votes }));

  const find = (name: string): readonly Group[] => {
    const kinds = [moving, fixed, singles];
    const found = kinds.map((some) => some.filter((group) => group.name === name)).find(({ length }) => length > 0);
    if (found !== undefined) return found;
    throw new UnknownNameError('server or replica group', name, [...new Set(kinds.flat().map((one) => one.name))]);
  };
  const usual = ({ members, votes }: Group): QuorumSystem =>
    threshold(votes ? (needsAll ? 'all' : 'majority') : 1, members);
  const resolve = (need: Need): QuorumSystem => {
    if (typeof need === 'string') return oneOf(find(need).map(usual));
    const { atLeast, of }: Threshold = typeof need === 'number' ? { atLeast: need } : need;
    if (of !== undefined && typeof of !== 'string') {
      const parts = isList(of) ? of : Object.keys(of);
      return possible(need, threshold(atLeast, parts.map(resolve), isList(of) ? [] : Object.values(of)));
    }
    const groups = of === undefined ? ownVoters : find(of);
    if (groups.length === 0) throw new InvalidTestError(`an operation needs ${show(need)}, but no server votes.`);
    const systems = groups.map(({ members }) => threshold(atLeast, members));
    // A group whose membership changes may be too small for a while.
    return oneOf(groups.some((group) => moving.includes(group)) ? systems : systems.map((one) => possible(need, one)));
  };

  if (needs !== undefined) {
    const all = isList(needs) ? needs : [needs];
    return threshold(
      'all',
      all.map((need) => (isList(need) ? oneOf(need.map(resolve)) : resolve(need))),
    );
  }
  const roles = local.filter(({ votes }) => !votes).map(usual);
  return threshold('all', ownVoters.length > 0 ? [oneOf(ownVoters.map(usual)), ...roles] : roles);
}

/** The servers that do the same job as this one, itself included. A client can fail over to them. */
export function peersOf({ servers }: RecordedTopology, server: number): readonly number[] {
  const group = servers[server] && groupNameOf(servers[server]);
  return servers.flatMap((other, number) => (groupNameOf(other) === group ? [number] : []));
}

function groupNameOf({ name, votes, quorum = VOTERS, role = name }: RecordedServer): string {
  return votes ? quorum : role;
}

function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

function threshold(
  atLeast: Threshold['atLeast'],
  parts: readonly (number | QuorumSystem)[],
  weights: readonly number[] = [],
): QuorumSystem {
  const weighted = parts.map((part, i) => [part, weights[i] ?? 1] as const);
  const total = weighted.reduce((sum, [, weight]) => sum + weight, 0);
  const enough = atLeast === 'all' ? total : atLeast === 'majority' ? Math.floor(total / 2) + 1 : atLeast;
  return { parts: weighted, enough, least: enough };
}

/** One of several quorum systems, if the history doesn't show which. */
function oneOf(candidates: readonly QuorumSystem[]): QuorumSystem {
  return { ...threshold('all', candidates), least: 1 };
}

/** A request that needs more than exists would never be owed an answer. */
function possible(need: Need, system: QuorumSystem): QuorumSystem {
  const total = system.parts.reduce((sum, [, weight]) => sum + weight, 0);
  if (system.enough <= total) return system;
  throw new InvalidTestError(`an operation needs ${show(need)}, but the most that it can get is ${total}.`);
}

/** Whether these servers are certain to suffice for a request. */
export function suffices(servers: readonly number[], system: QuorumSystem): boolean {
  return reaches(system, servers, 'enough');
}

/** Whether these servers may suffice for a request. */
export function maySuffice(servers: readonly number[], system: QuorumSystem): boolean {
  return reaches(system, servers, 'least');
}

function reaches(system: QuorumSystem, servers: readonly number[], bound: 'enough' | 'least'): boolean {
  let total = 0;
  for (const [part, weight] of system.parts)
    if (typeof part === 'number' ? servers.includes(part) : reaches(part, servers, bound)) total += weight;
  return total >= system[bound];
}
