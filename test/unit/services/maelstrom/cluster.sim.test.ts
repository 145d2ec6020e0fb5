import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { outputOf } from '../../../../src/history/text/output-lines.ts';
import { PARTITION_SHAPES } from '../../../../src/nemesis/partition-shapes.ts';
import { caseOf, validateCase } from '../../../../src/search/cases/case-file.ts';
import { withSkippedFaults } from '../../../../src/search/plans/skipped-faults.ts';
import { shrinkPlan } from '../../../../src/search/shrink/shrink-plan.ts';
import { signaturesOf } from '../../../../src/search/shrink/signature.ts';
import { NEMESIS_KINDS } from '../../../../src/services/maelstrom/maelstrom-system.ts';
import type { TracedMessage } from '../../../../src/simulation/trace.ts';
import { exportSystem } from '../../../helpers/live/fake-runner.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';
import { fakeProgram, type Handler, type Received } from './fake-program.ts';

const NODES = ['n0', 'n1', 'n2'];
const isClient = (id: string): boolean => id.startsWith('c');

/** Answers clients, and passes each of their requests on to all other nodes and to a service. */
const chatty: Handler = (node, message) => {
  if (!isClient(message.src)) return;
  node.reply(message);
  if (message.body.type === 'echo')
    for (const other of [...NODES, 'lin-tso']) if (other !== node.id) node.send(other, { type: 'ts', msg_id: 1 });
};

const isBetweenNodes = ({ from, to }: TracedMessage): boolean => NODES.includes(from) && NODES.includes(to);
const deliveries = ({ arrivals }: TracedMessage): number => arrivals.filter(({ isLost }) => !isLost).length;
const latencyOf = ({ arrivals, sentMicros }: TracedMessage): number => arrivals[0]!.micros - sentMicros;

describe('the setup of a node', () => {
  test('passes replies of services, and holds other messages until init_ok', () => {
    const inits = new Map<string, Received>();
    const { processes, run } = fakeProgram(
      (node, message) => {
        if (message.body.type === 'init' && node.id === 'n0') {
          inits.set(node.id, message);
          node.send('lin-tso', { type: 'ts', msg_id: 1 });
        } else if (message.body.type === 'ts_ok') node.reply(inits.get(node.id)!);
        else if (isClient(message.src)) node.reply(message);
        if (message.body.type === 'init' && node.id !== 'n0') node.send('n0', { type: 'hello' });
      },
      { latency: 200 },
    );
    expect(run().result.claimResult.verdict).toBe('holds');
    const types = processes.find(({ id }) => id === 'n0')!.received.map(({ body }) => body.type);
    // Each hello arrives after one latency, and the reply of the service after two.
    expect(types.slice(0, 4)).toEqual(['init', 'ts_ok', 'hello', 'hello']);
    expect(inits.get('n0')!.body).toMatchObject({ node_id: 'n0', node_ids: NODES });
  });

  test('may wait for other nodes', () => {
    const inits = new Map<string, Received>();
    const { run } = fakeProgram(
      (node, message) => {
        if (message.body.type === 'init') {
          inits.set(node.id, message);
          node.send(node.id === 'n0' ? 'n1' : 'n0', { type: 'hello' });
        } else node.reply(message.body.type === 'hello' ? inits.get(node.id)! : message);
      },
      { nodes: 'n0,n1' },
    );
    expect(run().result.claimResult.verdict).toBe('holds');
  });

  test('is repeated after a restart, in the same folder and with the same disk', () => {
    const boots: { id: string; folder: string; earlier: number }[] = [];
    const { processes, run } = fakeProgram(
      (node, message) => {
        node.reply(message, { messages: [] });
        if (message.body.type !== 'init') return;
        const { disk, folder } = node.options;
        boots.push({ id: node.id, folder: folder(), earlier: disk.read('boots').length });
        disk.append('boots', 1);
      },
      { workload: 'broadcast', nemesis: 'kill', nemesisInterval: 0.5 },
    );
    run();
    expect(processes.length).toBeGreaterThan(NODES.length);
    for (const { received, isKilled } of processes) {
      expect(received.slice(0, 2).map(({ body }) => body.type)).toEqual(['init', 'topology']);
      expect(isKilled).toBe(true);
    }
    // These nodes lose every message, so the run is repeated to see whether they are only late.
    for (const id of NODES) {
      const { folder } = boots.find((boot) => boot.id === id)!;
      const own = boots.filter((boot) => boot.folder === folder);
      expect(own.length).toBeGreaterThan(1);
      expect(own.map(({ earlier }) => earlier)).toEqual(own.map((_, i) => i));
    }
    const folders = [...new Set(boots.map(({ folder }) => folder))];
    expect(folders).toHaveLength(2 * NODES.length);
    expect(folders.filter((folder) => existsSync(folder))).toEqual([]);
  });
});

describe('the network', () => {
  test('delivers each message once, and applies the latency except to clients', () => {
    const { messages } = fakeProgram(chatty, { latency: 100 }).run().run.trace!;
    expect(new Set(messages.map(deliveries))).toEqual(new Set([1]));
    for (const message of messages)
      expect(latencyOf(message)).toBe(isClient(message.from) || isClient(message.to) ? 250 : 100_000);
  });

  test.each([
    ['uniform', 150_000, 200_000],
    ['exponential', 200_001, Infinity],
  ] as const)('draws %s latencies', (latencyDist, minLongest, maxLongest) => {
    const { messages } = fakeProgram(chatty, { latency: 100, latencyDist, rate: 50 }).run().run.trace!;
    const latencies = messages.filter(isBetweenNodes).map(latencyOf);
    expect(latencies.reduce((sum, micros) => sum + micros) / latencies.length / 100_000).toBeCloseTo(1, 0);
    expect(Math.max(...latencies)).toBeGreaterThanOrEqual(minLongest);
    expect(Math.max(...latencies)).toBeLessThanOrEqual(maxLongest);
  });

  test.each([
    ['partition', 0],
    ['one-way', 0],
    ['loss', 0],
    ['duplication', 2],
  ])('under %s spares clients and services', (nemesis, copies) => {
    const { messages } = fakeProgram(chatty, { nemesis, nemesisInterval: 0.5, rate: 50 }).run().run.trace!;
    expect(new Set(messages.filter(isBetweenNodes).map(deliveries))).toEqual(new Set([1, copies]));
    expect(new Set(messages.filter((message) => !isBetweenNodes(message)).map(deliveries))).toEqual(new Set([1]));
  });
});

const SHAPES = PARTITION_SHAPES.filter((shape) => shape !== 'region');
const NEEDS_THREE_NODES = ['bridge', 'majorities-ring', 'majorities-ring-stochastic'];
const NEMESIS_NAMES = [...NEMESIS_KINDS, ...SHAPES, 'kill', 'clock', 'network'];

const echoUnder = (nemesis: string, nodes: string) =>
  fakeProgram((node, message) => node.reply(message), { nemesis, nodes, availability: 0, rate: 3 });

test.each(NEMESIS_NAMES)('--nemesis %s injects faults, which a correct program survives', (nemesis) => {
  for (const nodes of [NEEDS_THREE_NODES.includes(nemesis) ? 'n0,n1,n2' : 'n0,n1', 'n0,n1,n2,n3,n4']) {
    const { run, result } = echoUnder(nemesis, nodes).run();
    expect(run.plan.faults.length).toBeGreaterThan(0);
    expect(result.claimResult.verdict).toBe('holds');
  }
});

test.each([...NEEDS_THREE_NODES, 'region'])('--nemesis %s is vacuous for two nodes in one region', (nemesis) => {
  const { system, run } = echoUnder(nemesis, 'n0,n1');
  expect(withSkippedFaults(system, run()).result.claimResult.verdict).toBe('vacuous');
});

test('requests reach a node together more often with bursts', () => {
  const bursts = (burst: number): number => {
    const { processes, run } = fakeProgram((node, message) => node.reply(message), { burst, rate: 30 });
    run();
    return processes.flatMap(({ steps }) => steps).filter(({ messages }) => messages.length > 1).length;
  };
  expect(bursts(500)).toBeGreaterThan(2 * bursts(0));
});

test('nodes have their own seeds, and clocks that differ by less than a latency', () => {
  const { processes, run } = fakeProgram(chatty);
  run();
  const offsets = processes.map(({ steps: [step] }) => step!.clocks.wallMicros - step!.clocks.monotonicMicros);
  expect(new Set(offsets).size).toBe(3);
  expect(Math.max(...offsets) - Math.min(...offsets)).toBeLessThan(250);
  expect(new Set(processes.map(({ options }) => options.seed)).size).toBe(3);
});

test('a process is stepped at its timer and when its sync is done', () => {
  const syncs: { isDone(): boolean }[] = [];
  const { processes, run } = fakeProgram(
    (node, message) => {
      node.reply(message);
      if (message.body.type !== 'init') return;
      if (node.id === 'n0') syncs.push(node.options.disk.sync('log'));
      else node.result.wakeMicros = node.steps[0]!.clocks.monotonicMicros + 1_234;
    },
    { rate: 0, nodes: 'n0,n1' },
  );
  run();
  expect(syncs[0]!.isDone()).toBe(true);
  const timesOf = (node: string): readonly number[] => {
    const { steps } = processes.find(({ id }) => id === node)!;
    return steps
      .filter(({ messages }) => messages.length === 0)
      .map(({ clocks }) => clocks.monotonicMicros - steps[0]!.clocks.monotonicMicros);
  };
  expect(timesOf('n0')).toEqual([expect.toSatisfy((micros: number) => micros > 0)]);
  expect(timesOf('n1')).toEqual([1_234]);
});

test('a paused process is notified, and gets its input afterwards', () => {
  const { processes, run } = fakeProgram(chatty, { nemesis: 'pause', nemesisInterval: 0.5 });
  const { history, plan } = run().run;
  expect(plan.faults.length).toBeGreaterThan(0);
  expect(processes.some(({ pauses }) => pauses > 0)).toBe(true);
  expect(new Set(history.invocations.map(({ outcome }) => outcome))).toEqual(new Set(['ok']));
});

test('the trace has readable messages, and whole lines of stderr', () => {
  const { run } = fakeProgram((node, message) => {
    node.reply(message);
    node.result.stderr += message.body.type === 'init' ? 'one\ntw' : 'o\n';
  });
  const trace = run().run.trace!;
  expect(
    outputOf(trace)
      .flatMap(({ node, text }) => (node === 'n0' ? [text] : []))
      .slice(0, 3),
  ).toEqual(['one', 'two', 'o']);
  expect(trace.messages[0]!.text).toMatch(/^echo \{.*"echo":".+\}$/);
});

test('a case has the engine and the hash; its digest covers the content of messages', () => {
  const recorded = (text: string) =>
    caseOf(
      {},
      fakeProgram((node, message) => {
        if (!isClient(message.src)) return;
        node.reply(message);
        node.send('n0', { type: 'note', text });
      }).run(),
    );
  const { plan, engines, digest } = recorded('a');
  expect(plan.runner).toBe('maelstrom');
  expect(engines).toEqual({ fake: 'wasi 0123' });
  expect(recorded('a').digest).toBe(digest);
  expect(recorded('b').digest).not.toBe(digest);
});

test('a case can be read again, but not without its program', () => {
  const { system, run } = fakeProgram(chatty, { nemesis: 'network,kill,clock' });
  const content: unknown = JSON.parse(JSON.stringify(caseOf({}, run())));
  expect(validateCase([system], 'case.json', content)).toEqual(content);
  expect(() => validateCase([], 'case.json', content)).toThrow('pass its file with --module FILE');
});

test('the result says that real time cannot be replayed', () => {
  expect(fakeProgram(chatty, {}, 'real-time').run().result.claimResult.caveats).toEqual([
    expect.stringMatching(/^Engine: real-time\. Runs cannot be replayed exactly/),
  ]);
});

test.each([
  ['power-loss', 'supervisor', 'n0,n1', 'does not simulate a disk'],
  ['clock-jump', 'real-time', 'n0,n1', "uses the machine's clock"],
  ['partition', 'wasi', 'n0', 'a single node has no links'],
] as const)('%s is refused under the engine %s with the nodes %s', async (fault, engine, nodes, reason) => {
  const file = exportSystem(fakeProgram(chatty, { nodes }, engine).system);
  const refusal = { code: 254, err: expect.stringContaining(reason) };
  for (const faults of [fault, `kill,${fault}`])
    expect(await runCliHere('run', file, '--nemesis', faults)).toMatchObject(refusal);
});

test('shrinking removes only the last nodes, since a program may compute ids', async () => {
  const { system, run } = fakeProgram(
    (process, message) => process.reply(message, { echo: process.id === 'n3' ? 'wrong' : message.body['echo'] }),
    { nodes: 'n0,n1,n2,n3,n4', timeLimit: 1 },
  );
  const { run: failed, result } = run();
  const shrunk = await shrinkPlan(system, failed.plan, { signature: signaturesOf(result.claimResult)[0]! });
  expect(shrunk!.plan.topology.servers.map(({ name }) => name)).toEqual(['n0', 'n1', 'n2', 'n3']);
});

test.for([
  ['holds', false],
  ['violated', true],
] as const)('recovery probes the writes of a program after its final reads: %s', ([verdict, staysReadOnly]) => {
  const elements: unknown[] = [];
  const { processes, run } = fakeProgram(
    (node, message) => {
      const { type, element } = message.body;
      const hasRestarted = processes.indexOf(node) >= NODES.length;
      if (type === 'add' && hasRestarted && staysReadOnly) return;
      if (type === 'add') elements.push(element);
      node.reply(message, type === 'read' ? { value: elements } : {});
    },
    { workload: 'g-set', nemesis: 'kill', timeLimit: 20 },
  );
  const { claimResult } = run().result;
  expect(processes.length).toBeGreaterThan(NODES.length);
  expect(claimResult.verdict).toBe(verdict);
  expect(JSON.stringify(claimResult).includes('The operation add no longer worked')).toBe(staysReadOnly);
});
