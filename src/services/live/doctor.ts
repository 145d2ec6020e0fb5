import { existsSync } from 'node:fs';
import { type FaultKind, needsDefinition, NOT_DEFINED } from '../../nemesis/faults/catalogue.ts';
import { isCustomKind } from '../../nemesis/faults/custom.ts';
import { quotedFlag } from '../../support/shell-words.ts';
import type { Requirement } from '../definition/nodes/live-role.ts';
import { describeMissing, missingRequirements } from '../definition/nodes/requirements.ts';
import { isAtomic, type Test, whyUntouchable } from '../definition/tests/test.ts';
import { failureInNamespaces, rights, whyNoNamespaces } from '../support/machine.ts';
import { needsOwnAddress } from './proxies/layout.ts';
import { hasLoopbackAddresses } from './proxies/socket-table.ts';
import { missingForDelay, missingOnMachine } from './remote/inspect.ts';

/** The fault kinds that live runs support. */
export const LIVE_KINDS = [
  'partition',
  'reset',
  'lost-reply',
  'delay',
  'loss',
  'corruption',
  'pause',
  'crash',
  'power-loss',
  'full-disk',
  'slow-disk',
  'sync-error',
  'bit-rot',
  'truncated-file',
  'misdirected-write',
  'clock-offset',
  'fail-over',
  'broken-reply',
  'shutdown',
  'rolling-upgrade',
  'terminated-session',
  'read-only',
] as const;
export type LiveKind = (typeof LIVE_KINDS)[number];

/** The faults that work on remote machines. */
const REMOTE_KINDS: readonly FaultKind[] = [
  'partition',
  'delay',
  'loss',
  'corruption',
  'pause',
  'crash',
  'shutdown',
  'rolling-upgrade',
  'fail-over',
  'bit-rot',
  'truncated-file',
  'misdirected-write',
];
const NEED_NAMESPACES: readonly FaultKind[] = ['power-loss', 'full-disk', 'loss', 'corruption'];

const OPENSSL: Requirement = { program: 'openssl', install: 'apt-get install openssl' };
const STRACE: Requirement = { program: 'strace', install: 'apt-get install strace' };

const FAULT_REQUIREMENTS: Partial<Record<FaultKind, Requirement>> = {
  'power-loss': { program: 'mkfs.ext4', install: 'apt-get install e2fsprogs' },
  'slow-disk': STRACE,
  'sync-error': STRACE,
  'clock-offset': { program: 'cc', install: 'apt-get install gcc' },
};

/** Lists the test's missing requirements, locally and on its remote machines, with commands to install them. */
export function missingFor(test: Test): readonly string[] {
  const hosts = Object.keys(test.live.machines ?? {});
  return [...missingHere(test), ...byLack(hosts, (host) => missingOnMachine(test, host))];
}

/** Lists each missing requirement once, with the hosts that are missing it. */
function byLack(hosts: readonly string[], lacksOf: (host: string) => readonly string[]): readonly string[] {
  return [...new Set(hosts.flatMap(lacksOf))].map(
    (lack) => `${lack} on ${hosts.filter((host) => lacksOf(host).includes(lack)).join(', ')}`,
  );
}

function missingHere(test: Test): readonly string[] {
  const { nodes, file } = test;
  if (process.platform === 'win32') return ['Linux or macOS (on Windows, use WSL)'];
  const requirements = Object.values(nodes).flatMap(({ live, aliases }) => [
    ...(live?.requires ?? []).filter((one) => 'package' in one || test.live.machines === undefined),
    ...(aliases ? [OPENSSL] : []),
  ]);
  const clusters = Object.keys(nodes).filter((role) => needsOwnAddress(nodes[role]!));
  const lacksAddresses = clusters.length > 0 && !hasLoopbackAddresses() && usesProxies(test);
  const addresses = `a loopback address for each host of ${clusters.join(', ')} (use Linux with /proc, or a single postgres(), redis() or mariadb())`;
  return [...missingRequirements(requirements, file), ...(lacksAddresses ? [addresses] : [])];
}

type Settings = Pick<Test, 'nodes' | 'live'> & Partial<Pick<Test, 'workload'>>;

/**
 * Whether hosts are connected by loopback proxies instead of network namespaces. Atomicity tests need proxies to
 * intercept calls.
 */
export function usesProxies(test: Settings): boolean {
  if (test.live.machines !== undefined) return false;
  return asksForProxies(test) || (test.live.proxies === undefined && whyNoNamespaces() !== undefined);
}

function asksForProxies(test: Settings): boolean {
  const leavesNamespaces = Object.values(test.nodes).some(({ live }) => live?.server !== undefined);
  return isAtomic(test) || leavesNamespaces || test.live.proxies === true;
}

/** Why a kind of fault cannot be injected into this test on this machine; undefined if it can. */
export function whyNotLive(kind: FaultKind, test: Settings): string | undefined {
  return whyNotOnAnyMachine(kind, test) ?? whyMachineLacks(kind, test);
}

/** Why the test and its live settings rule out a kind of fault, however the machine is equipped. */
export function whyNotOnAnyMachine(kind: FaultKind, test: Settings): string | undefined {
  if (isCustomKind(kind)) return undefined;
  if (needsDefinition(kind)) return NOT_DEFINED;
  if (kind === 'stalled-thread') return 'only the simulation controls single threads; "pause" stops all of them';
  if (!LIVE_KINDS.some((known) => known === kind)) return 'available only in the simulation';
  if (kind === 'fail-over' && Object.values(test.nodes).every(({ live }) => live?.promote === undefined))
    return 'no role has "promote"';
  if (test.live.machines !== undefined)
    return REMOTE_KINDS.includes(kind) ? undefined : 'not supported on remote machines ("live.machines")';
  if (NEED_NAMESPACES.includes(kind) && asksForProxies(test)) return 'requires namespaces';
  // A packet filter can drop a segment, but not shorten it.
  if (kind === 'broken-reply' && !usesProxies(test)) return 'requires --proxies';
  const stores = Object.values(test.nodes).filter(({ hasSessions }) => hasSessions === true);
  const [untouchable] = Object.keys(test.nodes).flatMap((role) => whyUntouchable(test, role) ?? []);
  if ((kind === 'read-only' || kind === 'terminated-session') && stores.length === 0 && untouchable) return untouchable;
  if (kind === 'read-only' && stores.some(({ live }) => live?.demote === undefined))
    return 'requires stores without replicas; for replicated stores, use fail-over or crash';
  return undefined;
}

function whyMachineLacks(kind: FaultKind, test: Settings): string | undefined {
  const { machines } = test.live;
  if (machines !== undefined) {
    const missing = kind === 'delay' ? byLack(Object.keys(machines), (host) => missingForDelay(machines[host]!)) : [];
    return missing.length === 0 ? undefined : `requires ${missing.join('; ')}`;
  }
  const proxies = usesProxies(test);
  const requirement = FAULT_REQUIREMENTS[kind];
  if (requirement !== undefined && !existsSync('/proc/self')) return 'requires Linux with /proc';
  const missing = requirement && describeMissing(requirement);
  if (missing !== undefined) return `requires ${missing}`;
  if (NEED_NAMESPACES.includes(kind) && proxies) return 'requires namespaces';
  if (kind === 'power-loss' && (rights() !== 'root' || !existsSync('/dev/loop-control')))
    return 'requires root and loop devices';
  if (
    kind === 'delay' &&
    !proxies &&
    failureInNamespaces('tc', 'qdisc', 'add', 'dev', 'lo', 'root', 'netem') !== undefined
  )
    return 'requires the kernel module sch_netem, or --proxies';
  return undefined;
}

/**
 * Checks this machine. Returns one line about network namespaces, one per unsupported fault, and one per test file with
 * its missing requirements, its variants and their remote machines.
 *
 * @param files each file's tests, by variant
 */
export function examineMachine(files: readonly ReadonlyMap<string, Test>[]): readonly string[] {
  const reason = whyNoNamespaces();
  const networks = `network namespaces: ${reason === undefined ? 'yes' : `no, ${reason}; using loopback proxies instead (docs/reference/proxies.md)`}`;
  const faults = LIVE_KINDS.filter((kind) => kind !== 'fail-over').flatMap((kind) => {
    const why = whyNotLive(kind, { nodes: {}, live: {} });
    return why === undefined ? [] : [`fault ${kind}: no, ${why}`];
  });
  const tests = files.flatMap((variants) => {
    const all = [...variants.values()];
    const missing = [...new Set(all.flatMap(missingHere))];
    if (missing.length === 0 && all.some((test) => missingFor(test).length > 0))
      missing.push('requirements on the machines below');
    // A role's command doesn't say what to look for: `prepare` may build the program, and `env` may change the PATH.
    const unchecked = new Set(
      all.flatMap(({ nodes }) => Object.keys(nodes).filter((role) => nodes[role]!.live?.requires === undefined)),
    );
    return [
      `${all[0]!.name.split('/')[0]}: ${missing.length === 0 ? 'yes' : `no, missing ${missing.join(', ')}`}`,
      ...[...unchecked].map((role) => `  role ${role}: not checked, because it declares no requirements`),
      ...[...variants].flatMap(([variant, test]) => [
        [
          `  ${quotedFlag('--variant', variant)}`,
          test.description && `: ${test.description}`,
          test.expect && ` (${test.expect})`,
        ].join(''),
        ...examineMachines(test),
      ]),
    ];
  });
  return [networks, ...faults, ...tests];
}

function examineMachines(test: Test): readonly string[] {
  return Object.entries(test.live.machines ?? {}).flatMap(([host, machine]) => {
    const heading = `    machine ${host} (${machine.address})`;
    const missing = missingOnMachine(test, host);
    if (missing.length > 0) return [`${heading}: no`, ...missing.map((lack) => `      missing ${lack}`)];
    return [`${heading}: yes`, ...missingForDelay(machine).map((lack) => `      fault delay: no, requires ${lack}`)];
  });
}
