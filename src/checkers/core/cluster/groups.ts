// The groups of servers that requests depend on. Voters form one group for each `quorum` of the topology, and work
// while a majority does. Other servers form one group for each `role`, and work while any one of them does.
import { classOf, type Need } from '../../../history/declarations.ts';
import { HistoryError, show } from '../../../history/history-error.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { groupBy } from '../../../support/group-by.ts';
import { UnknownNameError } from '../../../support/unknown-name-error.ts';
import type { RecordedServer, RecordedTopology, RecordedVoters } from './topology.ts';

/** The name of the group of voters that have no `quorum`. */
const VOTERS = 'voters';

export interface Group {
  readonly name: string;
  /** Servers are numbered as in the topology. */
  readonly members: readonly number[];
  readonly votes: boolean;
}

/** What one request depends on. */
export interface RequestNeeds {
  /** The request needs one group from each list. A list has several if the history doesn't show which one. */
  readonly groups: readonly (readonly Group[])[];
  /** Whether a group of voters needs all of its members instead of a majority. */
  readonly needsAll: boolean;
}

/** What a request declares. Without `needs`, it depends on its client's quorum and on every role. */
export interface Demand {
  readonly needs?: readonly Need[];
  readonly needsAll?: boolean;
}

/** @throws HistoryError for an undeclared operation, or if `needs` is not a list of names */
export function demandOf(history: History, request: Invocation): Demand {
  const needsAll = classOf(history, request).requires === 'all-servers';
  const { needs, index } = request.invoke;
  if (needs === undefined) return { needsAll };
  const isNeed = (need: unknown): boolean =>
    typeof need === 'string' || (Array.isArray(need) && need.length > 0 && need.every(isNeed));
  if (Array.isArray(needs) && needs.every(isNeed)) return { needs: needs as readonly Need[], needsAll };
  throw new HistoryError(`invalid needs ${show(needs)}; expected a list of group names`, {
    operation: index,
    field: 'needs',
  });
}

/**
 * Resolves a client's demand to servers.
 *
 * @param reported the voter sets in force, for groups whose membership changes. They replace the topology's voters.
 * @throws UnknownNameError for a group that the cluster doesn't have
 */
export function requirementOf(
  { servers, quorums }: RecordedTopology,
  reported: readonly RecordedVoters[],
  client: number,
  { needs, needsAll = false }: Demand,
): RequestNeeds {
  const own = quorums[client];
  const isUsed = ({ quorum }: RecordedServer): boolean =>
    needs !== undefined || own === undefined || quorum === undefined || quorum === own;
  const numbers = [...servers.keys()];
  const fixed = [
    ...groupBy(
      numbers.filter((server) => isUsed(servers[server]!)),
      (server) => groupNameOf(servers[server]!),
    ),
  ].map(([name, members]) => ({ name, members, votes: servers[members[0]!]!.votes }));
  const moving = reported.map(({ group, voters }) => ({
    name: String(group),
    members: numbers.filter((server) => voters.includes(servers[server]!.name)),
    votes: true,
  }));
  if (needs === undefined) {
    const voting = moving.length > 0 ? moving : fixed.filter(({ votes }) => votes);
    const roles = fixed.filter(({ votes }) => !votes).map((role) => [role]);
    return { groups: voting.length > 0 ? [voting, ...roles] : roles, needsAll };
  }
  const find = (name: string): readonly Group[] => {
    const found = [moving, fixed]
      .map((some) => some.filter((group) => group.name === name))
      .find(({ length }) => length > 0);
    if (found !== undefined) return found;
    throw new UnknownNameError('replica group', name, [...new Set([...fixed, ...moving].map((group) => group.name))]);
  };
  return { groups: needs.map((need) => [need].flat().flatMap(find)), needsAll };
}

function groupNameOf({ name, votes, quorum = VOTERS, role = name }: RecordedServer): string {
  return votes ? quorum : role;
}

/** Whether these servers are certain to suffice for a request. */
export function suffices(servers: readonly number[], { groups, needsAll }: RequestNeeds): boolean {
  return groups.every((candidates) => candidates.every((group) => works(group, servers, needsAll)));
}

/** Whether these servers are certain to lack a quorum that a request needs. */
export function lacksQuorum(servers: readonly number[], { groups, needsAll }: RequestNeeds): boolean {
  return groups.some((candidates) => candidates.every((group) => group.votes && !works(group, servers, needsAll)));
}

function works({ members, votes }: Group, servers: readonly number[], needsAll: boolean): boolean {
  const present = members.filter((member) => servers.includes(member)).length;
  if (!votes) return present > 0;
  return needsAll ? present === members.length : 2 * present > members.length;
}
