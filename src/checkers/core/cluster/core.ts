import type { History, Invocation } from '../../../history/history.ts';
import { invalidValue } from '../operations/values.ts';
import { clientOf, readTopology } from './topology.ts';

/**
 * The servers that healed, if the nemesis reports that only some did. Guarantees for the final phase then cover only
 * these servers and their clients. Undefined if all faults ended.
 *
 * @throws HistoryError if the core is not a list of names
 */
export function readCore(history: History): ReadonlySet<string> | undefined {
  const heal = history.nemesis().find(({ f }) => f === 'heal');
  const { core }: { core?: unknown } = heal?.value ?? {};
  if (heal === undefined || core === undefined) return undefined;
  if (!Array.isArray(core) || !core.every((name) => typeof name === 'string'))
    throw invalidValue(heal, 'null or { core: [server, …] }');
  return new Set(core);
}

/**
 * Whether an operation's client is local to a server that healed. Always true if all servers healed or the history
 * records no topology.
 */
export function isOfCore(history: History): (invocation: Invocation) => boolean {
  const core = readCore(history);
  const topology = core === undefined ? undefined : readTopology(history);
  if (core === undefined || topology === undefined) return () => true;
  return ({ invoke }) => core.has(topology.homes[clientOf(topology, invoke.process)] ?? '');
}
