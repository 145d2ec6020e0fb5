import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Fault } from '../nemesis/faults/catalogue.ts';
import { drawGrudge, separate } from '../nemesis/faults/partition.ts';
import type { Targets } from '../nemesis/targets.ts';
import type { Random } from '../workloads/random.ts';
import { readsKernelClock } from './clocks.ts';
import type { LiveCluster } from './cluster.ts';
import type { Link } from './network.ts';
import { endWithThisProcess, type ServerProcess, treeOf } from './server-process.ts';
import type { Requirement } from './store.ts';
import type { Grudge, PartitionShape } from '../nemesis/partition-shapes.ts';

/** The targets and amounts of a fault, as recorded in the history. */
export interface FaultValue {
  readonly targets?: readonly string[];
  readonly shape?: PartitionShape;
  /** For each node, the nodes from which it receives nothing. */
  readonly deaf?: Grudge;
  readonly amount?: number;
}

type Heal = () => void;

/** A kind of fault, named like its counterpart in the simulation. */
export interface LiveFault {
  readonly kind: string;
  readonly description: string;
  /** Whether it can occur only once per run, since its damage is permanent. */
  readonly isOnce?: true;
  /** Whether it ends immediately, since no server is left running to notice its duration. */
  readonly isBrief?: true;
  /** Whether clients of a correct store don't notice the fault. */
  readonly isSilent?: true;
  /** Programs that it needs. */
  readonly requires?: readonly Requirement[];
  /** The reason why this cluster doesn't support it; undefined if it does. */
  whyNot?(cluster: LiveCluster): string | undefined;
  draw(cluster: LiveCluster, random: Random): Promise<FaultValue>;
  /** @returns a function that ends the fault */
  begin(cluster: LiveCluster, value: FaultValue): Promise<Heal>;
}

/** Long enough for commits that reach no standby. */
const CUT_OFF_MILLIS = 700;

const SLOW_SYNC_MILLIS = 500;
const STRACE: Requirement = { program: 'strace', install: 'apt-get install strace' };

/** Ranges from shorter than any timeout to longer than any lease. */
const CLOCK_OFFSETS_SECONDS: readonly number[] = [-3_600, -60, -1, 1, 60, 3_600];

const SHAPES: readonly PartitionShape[] = [
  'primaries',
  'primaries',
  'random-node',
  'halves',
  'one-way',
  'majorities-ring',
  'bridge',
];

export const LIVE_FAULTS: readonly LiveFault[] = [
  {
    kind: 'partition',
    description: 'links between some nodes are cut; clients still reach every node',
    async draw(cluster, random) {
      const shape = random.pick(SHAPES);
      const deaf = shape === 'primaries' ? await isolateLeader(cluster) : drawGrudge(random, shape, cluster.topology);
      return { shape, deaf };
    },
    begin: async (cluster, { deaf = {} }) => cluster.cut(linksOf(deaf)),
  },
  {
    kind: 'pause',
    description: 'all processes of a node are paused (SIGSTOP)',
    draw: async (cluster, random) => ({ targets: [await drawTarget(cluster, random)] }),
    async begin(cluster, { targets = [] }) {
      const servers = serversOf(cluster, targets);
      for (const server of servers) server.signal('SIGSTOP');
      return () => servers.forEach((server) => server.signal('SIGCONT'));
    },
  },
  {
    kind: 'crash',
    description: 'all processes of a node are killed (SIGKILL), and restarted when the fault ends',
    draw: async (cluster, random) => ({ targets: [await drawTarget(cluster, random)] }),
    begin: (cluster, { targets = [] }) => takeDown(cluster, targets),
  },
  {
    kind: 'power-loss',
    description: 'all nodes lose power at once, along with their unsynced writes',
    isBrief: true,
    requires: [{ program: 'mkfs.ext4', install: 'apt-get install e2fsprogs' }],
    whyNot: ({ disks }) =>
      disks.loseUnsynced === undefined ? 'requires dedicated file systems: run as root, with namespaces' : undefined,
    draw: async (cluster) => ({ targets: namesOf(cluster) }),
    async begin(cluster, { targets = [] }) {
      const heal = await takeDown(cluster, targets);
      for (const node of targets) cluster.disks.loseUnsynced?.(node);
      return heal;
    },
  },
  {
    kind: 'full-disk',
    description: "a node's disk is full",
    whyNot: ({ disks }) => (disks.fill === undefined ? 'requires a mount namespace' : undefined),
    draw: async (cluster, random) => ({ targets: [await drawTarget(cluster, random)] }),
    async begin(cluster, { targets = [] }) {
      const frees = targets.map((target) => cluster.disks.fill?.(target));
      return () => {
        for (const free of frees) free?.();
        // A server may have exited because its disk was full.
        restart(cluster, serversOf(cluster, targets));
      };
    },
  },
  {
    kind: 'slow-disk',
    description: 'each disk sync on a node takes half a second longer',
    requires: [STRACE],
    draw: async (cluster, random) => ({ targets: [await drawTarget(cluster, random)] }),
    begin: async (cluster, { targets = [] }) => interceptSyncs(cluster, targets, `delay_enter=${SLOW_SYNC_MILLIS}ms`),
  },
  {
    kind: 'sync-error',
    description: 'each disk sync on a node fails with an I/O error',
    requires: [STRACE],
    draw: async (cluster, random) => ({ targets: [await drawTarget(cluster, random)] }),
    async begin(cluster, { targets = [] }) {
      const stop = interceptSyncs(cluster, targets, 'error=EIO');
      return () => {
        stop();
        // Most servers exit after such an error, since the state of their disk is unknown.
        restart(cluster, serversOf(cluster, targets));
      };
    },
  },
  {
    kind: 'clock-offset',
    description: "a node's wall clock is off by a second, a minute or an hour",
    isSilent: true,
    requires: [{ program: 'cc', install: 'apt-get install gcc' }],
    whyNot({ servers }) {
      const inGo = servers.find(({ program }) => readsKernelClock(program));
      return inGo && `${inGo.program} is written in Go; build it with --go-overlay`;
    },
    draw: async (cluster, random) => ({
      targets: [await drawTarget(cluster, random)],
      amount: random.pick(CLOCK_OFFSETS_SECONDS) * 1_000_000,
    }),
    async begin({ clocks }, { targets = [], amount = 0 }) {
      for (const target of targets) clocks?.set(target, amount);
      return () => targets.forEach((target) => clocks?.set(target, 0));
    },
  },
  {
    kind: 'fail-over',
    description: 'the leader is partitioned and then lost permanently, and an operator promotes a standby',
    isOnce: true,
    whyNot: ({ needsOperator }) => (needsOperator ? undefined : 'the store elects its own leaders'),
    draw: async (cluster) => ({ targets: [await leaderOf(cluster)] }),
    async begin(cluster, { targets = [] }) {
      const fix = cluster.cut(linksOf(isolate(cluster, targets)));
      await sleep(CUT_OFF_MILLIS);
      await takeDown(cluster, targets);
      fix();
      for (const lost of targets) await cluster.replace(lost);
      return () => undefined;
    },
  },
];

/** The actual targets of a simulation's planned fault, at its start. */
export async function resolveFault(cluster: LiveCluster, planned: Fault): Promise<FaultValue> {
  if (planned.kind === 'partition') {
    const { shape, deaf } = planned;
    return { shape, deaf: shape === 'primaries' ? await isolateLeader(cluster) : deaf };
  }
  const { targets, amount } = planned as { readonly targets?: Targets; readonly amount?: number };
  const hit = targets === 'primaries' ? [await leaderOf(cluster)] : (targets ?? namesOf(cluster));
  return { targets: hit, ...(amount === undefined ? {} : { amount }) };
}

/** The leader in two of three cases, otherwise any node. */
async function drawTarget(cluster: LiveCluster, random: Random): Promise<string> {
  const any = random.pick(cluster.topology.servers).name;
  return random.below(3) > 0 ? ((await cluster.leader()) ?? any) : any;
}

function namesOf({ topology }: LiveCluster): readonly string[] {
  return topology.servers.map(({ name }) => name);
}

/** The leader, or the first node while there is none. */
async function leaderOf(cluster: LiveCluster): Promise<string> {
  return (await cluster.leader()) ?? namesOf(cluster)[0]!;
}

async function isolateLeader(cluster: LiveCluster): Promise<Grudge> {
  return isolate(cluster, [await leaderOf(cluster)]);
}

function isolate(cluster: LiveCluster, targets: readonly string[]): Grudge {
  return separate([targets, namesOf(cluster).filter((name) => !targets.includes(name))]);
}

function linksOf(deaf: Grudge): readonly Link[] {
  return Object.entries(deaf).flatMap(([to, unheard]) => unheard.map((from): Link => [from, to]));
}

function serversOf({ servers }: LiveCluster, nodes: readonly string[]): readonly ServerProcess[] {
  return servers.filter(({ node }) => nodes.includes(node));
}

/** Intercepts each sync on these nodes, using the syntax of `strace --inject`. Returns a function that stops it. */
function interceptSyncs(cluster: LiveCluster, targets: readonly string[], how: string): Heal {
  const pids = serversOf(cluster, targets).flatMap(({ pid }) => (pid === undefined ? [] : treeOf(pid)));
  const calls = 'fsync,fdatasync';
  const flags = ['-e', `trace=${calls}`, '-e', `inject=${calls}:${how}`];
  const [program = '', ...args] = [...endWithThisProcess(), 'strace', '--follow-forks', ...flags];
  const tracer = spawn(program, [...args, ...pids.map((pid) => `--attach=${pid}`)], { stdio: 'ignore' });
  return () => void tracer.kill();
}

async function takeDown(cluster: LiveCluster, targets: readonly string[]): Promise<Heal> {
  const servers = serversOf(cluster, targets);
  await Promise.all(servers.map((server) => server.kill()));
  return () => restart(cluster, servers);
}

function restart(cluster: LiveCluster, servers: readonly ServerProcess[]): void {
  for (const server of servers) if (!server.isRunning) cluster.startServer(server);
}
