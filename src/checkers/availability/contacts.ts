// A replicated system proves nothing if its clients only ever talk to one server. The simulator therefore records which
// servers clients heard from.
import { declarationsOf } from '../../history/declarations.ts';
import type { History } from '../../history/history.ts';
import { CONTACTS, type Contacts } from '../../history/observations.ts';
import { Cluster } from '../core/cluster/cluster.ts';
import { readCore } from '../core/cluster/core.ts';
import { peersOf } from '../core/cluster/quorums.ts';
import { invalidValue } from '../core/operations/values.ts';

/** Why a run can't show that clients are served by more than one server; undefined if it can, or records no contacts. */
export function whyNoFailover(history: History): string | undefined {
  const [cluster, contacts] = [Cluster.of(history), readContacts(history)];
  if (cluster === undefined || contacts === undefined) return undefined;
  const isPinned = Object.values(declarationsOf(history) ?? {}).some((declared) => declared.isPinned === true);
  const only = onlyOneOf(cluster, isPinned ? cluster.topology.homes : [...contacts.beforeFinal, ...contacts.inFinal]);
  return (
    only &&
    `no client used a server other than ${only}. Give the clients different homes, and let each ask its own first`
  );
}

/** Why the final reads can't show that replicas agree; undefined if they can, or the history records no contacts. */
export function whyOneReplica(history: History): string | undefined {
  const [cluster, contacts, core] = [Cluster.of(history), readContacts(history), readCore(history)];
  if (cluster === undefined || contacts === undefined) return undefined;
  const only = onlyOneOf(
    cluster,
    contacts.inFinal.filter((name) => core?.has(name) !== false),
  );
  return (
    only &&
    `${only} answered all final reads. Give the clients different homes, and let each ask its own first, or compare the states of the replicas`
  );
}

/** The only server in a list, if another could have taken its place. */
function onlyOneOf({ topology }: Cluster, names: readonly string[]): string | undefined {
  const [first] = names;
  const server = topology.servers.findIndex(({ name }) => name === first);
  return names.every((name) => name === first) && peersOf(topology, server).length > 1 ? first : undefined;
}

/** @throws HistoryError if the event has another shape */
function readContacts(history: History): Contacts | undefined {
  const recorded = history.nemesis().findLast(({ f }) => f === CONTACTS);
  if (recorded === undefined) return undefined;
  const { beforeFinal, inFinal } = Object(recorded.value) as Partial<Contacts>;
  if (Array.isArray(beforeFinal) && Array.isArray(inFinal)) return { beforeFinal, inFinal };
  throw invalidValue(recorded, '{ beforeFinal: […], inFinal: […] }');
}
