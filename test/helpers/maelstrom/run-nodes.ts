import { checkClaim } from '../../../src/checkers/core/claims/check-claim.ts';
import type { ClaimResult } from '../../../src/checkers/core/claims/claim-result.ts';
import { runPhases } from '../../../src/definition/runners/run-phases.ts';
import { defineSystem } from '../../../src/definition/systems/define-system.ts';
import type { History } from '../../../src/history/history.ts';
import { drawPlan } from '../../../src/search/plans/draw-plan.ts';
import { type Body, bodyOf, type Envelope, envelopeOf } from '../../../src/services/maelstrom/protocol/envelope.ts';
import { Wire } from '../../../src/services/maelstrom/protocol/wire.ts';
import { addPaymentProvider, addServices } from '../../../src/services/maelstrom/services.ts';
import { type MaelstromOptions, maelstromWorkload } from '../../../src/services/maelstrom/workloads/catalogue.ts';
import { FINAL_OPERATIONS_MICROS } from '../../../src/services/maelstrom/workloads/program-workload.ts';
import { scheduleOperations } from '../../../src/services/maelstrom/workloads/schedule.ts';
import type { Future } from '../../../src/simulation/future.ts';
import type { Host } from '../../../src/simulation/host.ts';
import type { Program } from '../../../src/simulation/node.ts';
import { phasesOf } from '../../../src/simulation/phases.ts';
import type { Message } from '../../../src/simulation/request.ts';
import type { Task } from '../../../src/simulation/task.ts';
import { buildTopology, zonePlace } from '../../../src/simulation/topology.ts';
import { addClients } from '../../../src/workloads/client-program.ts';
import { codecOf } from '../../../src/workloads/padding.ts';

/** The library of a node that runs in the test's process. */
export interface NodeContext {
  readonly id: string;
  readonly peers: readonly string[];
  readonly host: Host;
  send(dest: string, body: Body, src?: string): void;
  /** Returns the error `timeout` after half a second. */
  call(dest: string, body: Body): Task<Body>;
  every(micros: number, action: () => void): void;
}

/** Returns the reply, whose type is `<type>_ok` unless it has another; undefined for none. */
type Handler = (request: Body, src: string) => Body | void | Task<Body | undefined>;

/** A node's handlers by type of message. `other` handles all remaining types. */
export type FakeNode = (context: NodeContext) => Readonly<Record<string, Handler>>;

export interface RunOptions extends MaelstromOptions {
  readonly seed?: number;
  readonly nodeCount?: number;
  readonly concurrency?: number;
  readonly operations?: number;
  readonly faults?: 'partition' | 'pause';
}

interface NodesRun extends ClaimResult {
  readonly history: History;
  /** The verdict, followed by the distinct kinds of anomalies in alphabetical order. */
  readonly summary: string;
}

const DURATION_MICROS = 10_000_000;

/** Runs one of Maelstrom's workloads on in-process nodes for ten virtual seconds, and checks it. */
export function runNodes(name: string, node: FakeNode, options: RunOptions = {}): NodesRun {
  const { seed = 1, nodeCount = 3, concurrency = nodeCount, operations = 100, faults } = options;
  const { workload, tradeoffs, clients, timeoutMicros } = maelstromWorkload(name, options);
  const ids = Array.from({ length: nodeCount }, (_, i) => `n${i}`);
  const servers = ids.map((id, i) => ({ name: id, votes: true, ...zonePlace(i) }));
  const phases = phasesOf({
    faultsMicros: DURATION_MICROS,
    loadAfterHealMicros: 0,
    recoveryMicros: 10_000_000,
    finalOperationsMicros: FINAL_OPERATIONS_MICROS,
  });
  const system = defineSystem({
    name,
    claim: { guarantees: workload.guarantees, operations: workload.operations, tradeoffs },
    phases: { ...phases, marksFinal: true },
    presets: [{ name: 'faults', kinds: [faults ?? 'partition'] }],
    drawTopology: () => buildTopology(servers, { clients: Math.max(concurrency, nodeCount) }),
    drawOperations: (random, topology, _settings, count) =>
      scheduleOperations(workload.generator(random), random, topology.clients, {
        count,
        durationMicros: DURATION_MICROS,
        concurrency,
      }),
    build() {},
  });
  const plan = drawPlan(system, { seed, operations, preset: faults === undefined ? 'none' : 'faults' });
  const { history } = runPhases(plan, { system }, (simulation, run) => {
    const wire = new Wire(simulation);
    addServices(simulation, wire);
    for (const server of servers)
      simulation.addNode(server.name, server, 'server', (host) => hostNode(host, wire, ids, node));
    addClients(simulation, plan, clients(wire, { timeoutMicros, codec: codecOf(undefined, {}) }));
    addPaymentProvider(simulation, wire, () => true);
    run();
    wire.report();
  });
  const result = checkClaim(history, system.claim);
  const kinds = result.guarantees.flatMap(({ verdict }) =>
    verdict.verdict === 'violated' ? verdict.anomalies.map(({ kind }) => kind) : [],
  );
  return { ...result, history, summary: [result.verdict, ...new Set(kinds.sort())].join(' ') };
}

/** The messages of all anomalies of a run. */
export function messagesOf({ guarantees }: ClaimResult): readonly string[] {
  return guarantees.flatMap(({ verdict }) =>
    verdict.verdict === 'violated' ? verdict.anomalies.map(({ message }) => message) : [],
  );
}

/** A node that passes each request on to another node or a service. */
export function proxyTo(dest: string): FakeNode {
  return (node) => ({ other: (request) => node.call(dest, request) });
}

function hostNode(host: Host<Message>, wire: Wire, ids: readonly string[], node: FakeNode): Program {
  const pending = new Map<unknown, Future<Body>>();
  const send: NodeContext['send'] = (dest, body, src = host.name) => wire.send(host, envelopeOf(src, dest, body));
  function* repeat(micros: number, action: () => void): Task<void> {
    for (;;) {
      yield* host.sleep(micros);
      action();
    }
  }
  const handlers = node({
    id: host.name,
    peers: ids.filter((id) => id !== host.name),
    host,
    send,
    *call(dest, body) {
      const future = host.future<Body>();
      // Services must repeat any id, not only integers.
      const id = `${host.name}-${pending.size}`;
      pending.set(id, future);
      send(dest, { ...body, msg_id: id });
      return (yield* host.wait(future, 500_000, 'a reply')) ?? { type: 'error', code: 0 };
    },
    every: (micros, action) => void host.spawn('timer', repeat(micros, action)),
  });
  function* handle(request: Body, src: string): Task<void> {
    const type = request['type'] as string;
    const result = (handlers[type] ?? handlers['other'])?.(request, src);
    const reply = result !== undefined && Symbol.iterator in result ? yield* result : result;
    if (reply !== undefined) send(src, { type: `${type}_ok`, ...reply, in_reply_to: request['msg_id'] });
  }
  return {
    receive({ message }) {
      const envelope = message as Envelope;
      const body = bodyOf(envelope);
      const future = pending.get(body['in_reply_to']);
      if (future === undefined) host.spawn('request', handle(body, envelope.src));
      else future.resolve(body);
    },
  };
}
