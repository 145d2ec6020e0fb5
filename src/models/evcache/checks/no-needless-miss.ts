import {
  affects,
  cite,
  Cluster,
  disruptionsDuring,
  type EffectName,
  Findings,
  type Guarantee,
  hasEffect,
  type History,
  invalidValue,
  type Invocation,
  pairOf,
  partitionPoint,
  plannedSetting,
  readCore,
  resultOf,
  sameValue,
  sentence,
  serversInReach,
  siblingsOf,
  statesDuring,
  type Verdict,
  withEvidence,
} from 'capcheck/unstable/checkers';
import { cachedEntries } from './coherent-zones.ts';

export type MissTolerances = {
  /** The allowed error in writers' clocks, which determine the order of updates and when entries expire. */
  readonly clockErrorMicros: number;
  /** How long a fault may still have effects: messages are queued, and a restarted server distrusts its entries. */
  readonly aftermathMicros: number;
};

/**
 * Guarantees that a single zone failure causes no cache misses. The generic checkers must allow any miss, so they can't
 * catch the `timeout-is-a-miss` or `no-warm-up` variants.
 */
export function noNeedlessMiss(tolerances: MissTolerances): Guarantee {
  return {
    name: 'no-needless-miss',
    promise:
      'The failure of one zone causes no misses: readers fall back to other zones, and the zone gets its entries back.',
    evidence: 'white-box',
    parameters: tolerances,
    anomalies: {
      'needless-miss': 'A read found nothing, although a reachable server had the entry.',
      'single-copy':
        'A write was acknowledged although at most one zone could have stored it, so a failure of that zone would lose it.',
      'needless-refusal': 'A server refused a write, although no fault had recently delayed its syncs.',
      'cold-zone': 'A zone still lacked an entry after recovery.',
    },
    check: (history) => check(history, tolerances),
  };
}

/** Effects that can make a server's disk appear stalled. */
const DELAYING_SYNCS: readonly EffectName[] = ['slow-sync', 'blocked-sync', 'slow', 'paused'];
/** Effects that either are modelled by `Cluster` or do not delay replies. Any other may make a server answer too late. */
const PLAIN_EFFECTS: readonly EffectName[] = ['cut', 'down', 'paused', 'contended'];

/** Returns the put that is definitely a key's newest, unexpired entry at the given time, if there is one. */
type CurrentPut = (key: string, nanos: number) => Invocation | undefined;

/**
 * Looks for avoidable misses, provided that the cache has room for all keys. `lifeMicros` and `capacity` come from the
 * plan, and each hit records the `node` that served it. Sound but incomplete. O(reads × servers × faults).
 */
function check(history: History, { clockErrorMicros, aftermathMicros }: MissTolerances): Verdict {
  const cluster = Cluster.of(history);
  const micros = plannedSetting(history, 'lifeMicros');
  const capacity = plannedSetting(history, 'capacity');
  const updates = Map.groupBy(history.of('put', 'delete'), ({ invoke }) => String(pairOf(invoke)[0]));
  const findings = new Findings();
  if (cluster !== undefined) {
    checkWrites(history, cluster, findings);
    checkRefusals(history, cluster, aftermathMicros, findings);
  }
  if (cluster === undefined || updates.size > capacity) return findings.verdict({}, 'any entry may have been evicted');
  const currentPut: CurrentPut = (key, nanos) => {
    const all = updates.get(key) ?? [];
    const begun = partitionPoint(0, all.length, (i) => all[i]!.invoke.time <= nanos);
    const last = all[begun - 1];
    if (last?.invoke.f !== 'put') return undefined;
    const earliest = last.invoke.time - clockErrorMicros * 1000;
    const isNewest = (all[begun - 2]?.invoke.time ?? -Infinity) < earliest;
    return isNewest && nanos < earliest + micros * 1000 ? last : undefined;
  };
  const dueHits = checkReads(history, cluster, currentPut, aftermathMicros, findings);
  const dueCopies = checkZones(history, cluster, [...updates.keys()], currentPut, findings);
  return findings.verdict(
    { dueHits, dueCopies },
    dueHits + dueCopies === 0 ? 'no read or zone was required to have an entry' : undefined,
  );
}

/** An acknowledged update must have been able to reach two zones of its region, not counting those in `refusedBy`. */
function checkWrites(history: History, cluster: Cluster, findings: Findings): void {
  const { servers, homes } = cluster.topology;
  for (const update of history.of('put', 'delete').filter(({ outcome }) => outcome === 'ok')) {
    const home = homes[cluster.clientOf(update)] ?? '';
    const region = servers.find(({ name }) => name === home)?.region;
    const reached = serversInReach(cluster.topology, cluster.statesDuring(update), home).map(
      (server) => servers[server]!,
    );
    const { refusedBy } = resultOf(update);
    const refusing = servers.filter(({ name }) => Array.isArray(refusedBy) && refusedBy.includes(name));
    const zones = new Set(reached.filter((server) => server.region === region).map(({ zone }) => zone));
    for (const { zone } of refusing) zones.delete(zone);
    if (zones.size > 1) continue;
    const why =
      refusing.length === 0
        ? sentence`its client could reach only one zone`
        : sentence`${cite.list(refusing.map(({ name }) => cite.node(name)))} had refused it, and fewer than two other zones were reachable`;
    findings.add('single-copy', () => sentence`${update} was acknowledged, although ${why}.`);
  }
}

/** A server refuses writes only while its disk is stalled. */
function checkRefusals(history: History, { topology }: Cluster, aftermathMicros: number, findings: Findings): void {
  for (const update of history.of('put', 'delete'))
    for (const server of [update.completion?.['refusedBy'] ?? []].flat()) {
      const name = topology.servers.find((each) => each.name === server)?.name;
      if (name === undefined) throw invalidValue(resultOf(update), 'names of servers in its field refusedBy');
      const faults = disruptionsDuring(history, update, aftermathMicros * 1000);
      if (!faults.some((fault) => hasEffect(fault, ...DELAYING_SYNCS) && affects(fault, [name])))
        findings.add(
          'needless-refusal',
          () => sentence`${cite.node(name)} refused ${update}, although no fault had delayed its syncs.`,
        );
    }
}

/**
 * Checks that a read hits if a reachable server must have the current entry. That is the case if the server has served
 * or acknowledged the entry, and no fault could have removed it since. Returns the number of reads checked.
 */
function checkReads(
  history: History,
  cluster: Cluster,
  currentPut: CurrentPut,
  aftermathMicros: number,
  findings: Findings,
): number {
  const { servers, homes } = cluster.topology;
  /** The effects of the faults that may have affected an operation in its client's region. */
  const effectsNear = (operation: Invocation, beforeMicros: number): readonly EffectName[] => {
    const home = servers.find(({ name }) => name === homes[cluster.clientOf(operation)]);
    const near = servers.filter(({ region }) => region === home?.region).map(({ name }) => name);
    return disruptionsDuring(history, operation, beforeMicros * 1000).flatMap((fault) =>
      affects(fault, near) ? fault.effects : [],
    );
  };
  const isPlain = (read: Invocation, beforeMicros: number): boolean =>
    effectsNear(read, beforeMicros).every((effect) => PLAIN_EFFECTS.includes(effect));
  /** For each put, the last read in which each server returned that put's value. */
  const hits = new Map<Invocation, Map<unknown, Invocation>>();
  let due = 0;
  for (const read of history.of('get').filter(({ outcome }) => outcome === 'ok')) {
    const result = resultOf(read);
    const [key, [value]] = siblingsOf(result);
    const put = currentPut(String(key), result.time);
    if (put === undefined) continue;
    const byServer = hits.get(put) ?? new Map<unknown, Invocation>();
    const hit = [...byServer.values()].find((earlier) => couldServe(cluster, resultOf(earlier)['node'], earlier, read));
    if (sameValue(value, pairOf(put.invoke)[1])) hits.set(put, byServer.set(result['node'], read));
    if (!isPlain(read, hit === undefined ? aftermathMicros : 0)) continue;
    if (hit === undefined && (effectsNear(put, aftermathMicros).length > 0 || !hasCopyInReach(cluster, put, read)))
      continue;
    due++;
    if (result['node'] !== undefined) continue;
    findings.add('needless-miss', () =>
      hit === undefined
        ? sentence`${read} found nothing, although ${put} was acknowledged in the same region, and at most one zone had failed since or was unreachable.`
        : withEvidence(
            sentence`${read} found nothing, although ${cite.node(String(resultOf(hit)['node']))} was reachable and had served the entry to ${hit}.`,
            put,
          ),
    );
  }
  return due;
}

/**
 * Whether the reader must be able to reach a copy of the put. An acknowledged put is stored in two zones, so this holds
 * if the put was acknowledged earlier in the reader's region and at most one zone there is unavailable.
 */
function hasCopyInReach(cluster: Cluster, put: Invocation, read: Invocation): boolean {
  const { servers, homes } = cluster.topology;
  const [writer, reader] = [put, read].map((each) =>
    servers.find(({ name }) => name === homes[cluster.clientOf(each)]),
  );
  if (put.outcome !== 'ok' || resultOf(put).index > read.invoke.index) return false;
  if (reader === undefined || reader.region !== writer?.region) return false;
  const lost = servers.filter(({ name, region }) => region === reader.region && !couldServe(cluster, name, put, read));
  return new Set(lost.map(({ zone }) => zone)).size <= 1;
}

/**
 * Whether a server in the reader's region has stayed up since the `earlier` operation, and was reachable throughout the
 * read.
 */
function couldServe(cluster: Cluster, node: unknown, earlier: Invocation, read: Invocation): boolean {
  const { servers, homes } = cluster.topology;
  const server = servers.findIndex(({ name }) => name === node);
  const home = servers.findIndex(({ name }) => name === homes[cluster.clientOf(read)]);
  return (
    resultOf(earlier).index < read.invoke.index &&
    servers[server]?.region === servers[home]?.region &&
    statesDuring(cluster.states, earlier.invoke, read.completion).every(({ live }) => live[server] === 1) &&
    cluster
      .statesDuring(read)
      .every(({ links }) => links[home * servers.length + server] === 1 && links[server * servers.length + home] === 1)
  );
}

/**
 * Checks that every zone ends up with every current entry, and returns the number of copies checked.
 * The check applies only if at most one zone failed. With several regions, no zone may have failed, because a value
 * could be lost before another region fetches it.
 */
function checkZones(
  history: History,
  cluster: Cluster,
  keys: readonly string[],
  currentPut: CurrentPut,
  findings: Findings,
): number {
  const { servers } = cluster.topology;
  const failed = servers.filter((_, server) => cluster.states.some(({ live }) => live[server] === 0));
  const tolerated = new Set(servers.map(({ region }) => region)).size === 1 ? 1 : 0;
  if (readCore(history) !== undefined || new Set(failed.map(({ zone }) => zone)).size > tolerated) return 0;
  const zones = Map.groupBy(
    history.observations('cached'),
    ({ process }) => servers.find(({ name }) => name === process)?.zone,
  );
  let due = 0;
  for (const [zone, reports] of zones) {
    const cached = new Set(reports.flatMap((report) => cachedEntries(report).map(({ key }) => key)));
    for (const key of keys) {
      const put = currentPut(key, reports[0]!.time);
      // Skip puts during which a server failed. The server may acknowledge the put, restart, and warm up from zones
      // that don't have it yet.
      if (
        put?.outcome !== 'ok' ||
        cluster.statesDuring(put).some(({ live }, _, [first]) => live.join() !== first!.live.join())
      )
        continue;
      due++;
      if (cached.has(key)) continue;
      findings.add(
        'cold-zone',
        () =>
          sentence`Zone ${String(zone)} had no entry for ${cite.key(key)} after recovery${cite.entries(...reports)}, although ${put} was acknowledged.`,
      );
    }
  }
  return due;
}
