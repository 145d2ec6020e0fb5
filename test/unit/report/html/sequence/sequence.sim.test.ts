import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { diagnose } from '../../../../../src/actions/cases/diagnose.ts';
import { defineSystem, exactlyOnce, type Host, type Message, type Request } from '../../../../../src/api/index.ts';
import type { Plan } from '../../../../../src/definition/plan.ts';
import type { System } from '../../../../../src/definition/systems/system.ts';
import type { Fault } from '../../../../../src/nemesis/faults/catalogue.ts';
import { casePage } from '../../../../../src/report/html/page-html.ts';
import { diagramRows } from '../../../../../src/report/html/sequence/rows.ts';
import { statesAt } from '../../../../../src/report/html/states/states.ts';
import { simulate, simulatePlan } from '../../../../../src/search/plans/run-plan.ts';
import { shrunkFrom } from '../../../../../src/search/shrink/shrunk-from.ts';
import { signatureOf } from '../../../../../src/search/shrink/signature.ts';
import { packageFile } from '../../../../../src/support/package-files.ts';
import { readCase, systemNamed } from '../../../../helpers/bundled.ts';
import { between, everyMatch, rowsOf, stepsOf, textOf } from '../../../../helpers/report/html.ts';
import { smallPlan } from '../../../../helpers/small-plan.ts';

type Protocol = (Message<'pay', true> & { id: string }) | Message<'list', string[]> | Message<'beat'>;

/** n1 records every payment that it receives. All servers send heartbeats, which have nothing to do with it. */
function till(host: Host<Protocol>) {
  function* beat() {
    for (;;) {
      host.send('n1', { kind: 'beat' });
      yield* host.sleep(20_000);
    }
  }
  return {
    start: () => void host.spawn('beat', beat()),
    receive(request: Request<Protocol>) {
      if (request.kind === 'list') request.reply(host.read<{ id: string }>('paid').map(({ id }) => id));
      if (request.kind !== 'pay') return;
      host.append('paid', { id: request.message.id });
      request.reply(true);
    },
  };
}

const SHOP = {
  name: 'shop',
  claim: {
    guarantees: [exactlyOnce({ requests: { f: 'pay' }, reads: { f: 'list', complete: 'every' } })],
    operations: { pay: { access: 'write' }, list: { access: 'read' } },
  },
  generate: () => ['list', null] as const,
  server: till,
  client: (host: Host<Protocol>) => ({
    *perform({ f, value }: { f: string; value: unknown }) {
      if (f === 'list') return { type: 'ok', value: yield* host.call('n1', { kind: 'list' }, 1_000_000) } as const;
      while (!(yield* host.call('n1', { kind: 'pay', id: String(value) }, 200_000)));
      return { type: 'ok', value } as const;
    },
  }),
} as const;

function planWith(faults: readonly Fault[]): Plan {
  const operation = { client: 'c1', phase: 'chaos', thinkMicros: 1_000_000 } as const;
  const operations = [
    { ...operation, id: 0, f: 'pay', value: 'order-77' },
    { ...operation, id: 1, f: 'list', value: null },
  ];
  return { ...smallPlan(operations, faults), system: 'shop', steadyLatency: true };
}

/** The diagnosed failure of a plan that counts as shrunk. */
function failureOf(system: System, plan: Plan) {
  const checked = simulatePlan(system, plan, { trace: true });
  const signature = signatureOf(checked.result.claimResult, system, null)!;
  const shrunk = shrunkFrom(plan, { plan, runs: 0, end: 'minimal' }, signature);
  return diagnose(system, { ...checked, shrunk, caseFile: 'case.json' });
}

const pageOf = (system: System, plan: Plan): string => casePage(failureOf(system, plan), system);
const SPAN = { id: 1, atMicros: 900_000, durationMicros: 200_000, targets: ['n1'] };
const DUPLICATION = { ...SPAN, kind: 'duplication', perMillion: 1_000_000, micros: 0 } as Fault;

describe('the diagram of a model without annotations', () => {
  const shop = defineSystem(SHOP);

  test('has the request, its copy and both writes, but no heartbeat', () => {
    expect(stepsOf(pageOf(shop, planWith([DUPLICATION])))).toMatchInlineSnapshot(`
      [
        "Fault 1 The network duplicates 100 % of the messages to and from n1. Until 1.100 s.",
        "A c1 to n1: pay of order-77; n1 writes to paid",
        "A n1 to c1: succeeded",
        "c1 to n1: pay order-77 (another copy); n1 writes to paid → true",
        "n1 to c1: true (another copy) (2 times)",
        "B c1 to n1: list",
        "B n1 to c1: returned order-77 and order-77",
      ]
    `);
  });

  test('of all copies, only the one that the failure needs is marked', () => {
    const { steps } = failureOf(shop, planWith([DUPLICATION])).sequence!;
    expect(steps.filter(({ fate }) => fate === 'copy').length).toBeGreaterThan(10);
    const needed = steps.filter(({ notes }) => notes?.some((note) => note.includes('spares')));
    expect(needed.map(({ text, fate }) => [text, fate])).toEqual([['pay', 'copy']]);
  });

  test('tells a late request from its retry', () => {
    const pause = { ...SPAN, kind: 'pause', durationMicros: 350_000 } as Fault;
    const steps = stepsOf(pageOf(shop, planWith([pause]))).filter((step) => step.startsWith('c1 to n1: pay'));
    expect(steps).toEqual([
      expect.stringContaining('(sent 250 ms earlier); n1 writes to paid'),
      expect.stringMatching(/\(again, sent .*; n1 writes to paid/),
    ]);
  });

  test('has a message that a fault copies by name after that fault, however routine it is', () => {
    const beat = { event: 'message', node: 'n2', to: 'n1', kind: 'beat', round: 0 } as const;
    const copy = { ...SPAN, id: 2, kind: 'copied-message', atMicros: 0, durationMicros: 0 } as const;
    const plan = planWith([DUPLICATION, { ...copy, when: { ...beat, number: 60 }, message: { ...beat, number: 1 } }]);
    expect(stepsOf(pageOf(shop, plan)).filter((step) => step.includes('beat'))).toEqual([
      'n2 to n1: beat',
      expect.stringContaining('The network delivers a copy of the 1st "beat"'),
      'n2 to n1: beat (another copy)',
    ]);
  });

  test('widens to every message, each with the line that sent it', () => {
    const { sequence, run } = failureOf(shop, planWith([DUPLICATION]));
    const { steps } = sequence!;
    const endMicros = steps.at(-1)!.nanos / 1000;
    const arrivals = run
      .trace!.messages.flatMap((message) => message.arrivals)
      .filter(({ micros }) => micros <= endMicros);
    expect(diagramRows(sequence!, true).filter((row) => row.steps[0].type === 'message')).toHaveLength(arrivals.length);
    const lineOf = (kind: string) => {
      const line = Number(
        steps
          .findLast(({ text }) => text === kind)!
          .source!.split(':')
          .at(-1),
      );
      return readFileSync(import.meta.filename, 'utf8').split('\n')[line - 1];
    };
    expect([lineOf('beat'), lineOf('pay')]).toEqual([
      expect.stringContaining("host.send('n1', { kind: 'beat' })"),
      expect.stringContaining("{ kind: 'pay', id: String(value) }, 200_000"),
    ]);
  });

  test('redacts a secret in messages, writes and states', () => {
    const secret = 'order-77';
    const remembering = (host: Host<Protocol>) => ({
      ...till(host),
      describeState: () => ({ paid: host.read('paid') }),
    });
    const system = defineSystem({ ...SHOP, server: remembering, secrets: { values: [secret] } });
    const { sequence } = failureOf(system, planWith([DUPLICATION]));
    expect(sequence!.steps.filter(({ json }) => json?.includes('"id":')).length).toBeGreaterThan(2);
    expect(JSON.stringify(sequence!.states)).toContain('"id":');
    expect(JSON.stringify(sequence)).not.toContain(secret);
  });
});

describe('a message to several servers', () => {
  const system = defineSystem({
    ...SHOP,
    client: (host: Host<Protocol>) => ({
      *perform({ f, value }: { f: string; value: unknown }) {
        if (f === 'list') return { type: 'ok', value: yield* host.call('n1', { kind: 'list' }, 1_000_000) } as const;
        for (const server of ['n1', 'n2', 'n3']) host.send(server, { kind: 'pay', id: String(value) });
        return { type: 'ok', value } as const;
      },
    }),
  });

  test('a server that gets it later has its own row', () => {
    const pause = { ...SPAN, id: 2, kind: 'pause', targets: ['n3'], durationMicros: 305_000 } as Fault;
    const { steps } = failureOf(system, planWith([DUPLICATION, pause])).sequence!;
    const all = {
      ...failureOf(system, planWith([DUPLICATION])).sequence!,
      steps: steps
        .filter(({ text, fate }) => text === 'pay' && fate !== 'copy')
        .map((step) => ({ ...step, role: 'chosen' as const })),
    };
    expect(diagramRows(all).map((row) => row.steps.map(({ node }) => node).sort())).toEqual([['n1', 'n2'], ['n3']]);
  });

  test('a loss in flight follows its fault', () => {
    const lost = { ...SPAN, kind: 'partition', shape: 'link', grudge: { n1: ['c1'] }, atMicros: 1_000_001 } as Fault;
    const steps = stepsOf(pageOf(system, planWith([lost])));
    const loss = steps.indexOf('c1 to n1: pay order-77 (lost)');
    expect(steps.slice(0, Math.max(0, loss)).join()).toContain('n1 hears nothing from c1');
  });
});

/** n1 and then n2 take the lead, and each commits an entry of its own term. n2 first drops an entry of n1. */
class Usurper {
  term = 0;
  log: { term: number }[] = [];
  deadline = 0;
  readonly limit = 12_345;
  readonly host: Host;

  constructor(host: Host) {
    this.host = host;
  }

  start(): void {
    this.host.spawn('life', this.#life());
  }

  *#life() {
    const { host } = this;
    this.deadline = host.now() + 1;
    yield* host.sleep(100_000);
    this.log = [{ term: 1 }, { term: 1 }];
    if (host.name === 'n2') yield* host.sleep(100_000);
    else if (host.name !== 'n1') return;
    this.term = host.name === 'n1' ? 1 : 2;
    this.deadline = host.now() + 1;
    if (host.name === 'n2') this.log = [{ term: 2 }];
    host.elected('raft');
    yield* host.sleep(50_000);
    host.assertAgreed('log', 0, this.log[0]);
  }

  receive(): void {}
}

describe('diverging logs', () => {
  const plan = { ...planWith([]), operations: [] };
  const pageWith = (Server: typeof Usurper) =>
    pageOf(defineSystem({ ...SHOP, server: (host) => new Server(host) }), plan);
  const panelsOf = (html: string) => between(html, '<div class="panels">', '</div>').split('<table').slice(1);
  class Described extends Usurper {
    describeState(): Record<string, unknown> {
      return { term: this.term, log: this.log };
    }
  }

  test('the diagram has the elections, and both commits', () => {
    expect(stepsOf(pageWith(Usurper))).toEqual([
      'n1: is elected in raft ★',
      'n1: commits at position 0 of log: term 1',
      'n2: is elected in raft ★',
      'A n2: commits at position 0 of log: term 2',
    ]);
  });

  test('an observation with a declared leadership is drawn as an election', () => {
    class Observing extends Usurper {
      override start(): void {
        super.start();
        this.host.elected = (shard) => this.host.observe('leads', { shard, epoch: this.term });
      }
    }
    const claim = { ...SHOP.claim, observations: { leads: { leadership: { group: 'shard', label: 'epoch' } } } };
    const system = defineSystem({ ...SHOP, claim, server: (host) => new Observing(host) });
    expect(stepsOf(pageOf(system, plan))).toContain('n2: is elected in raft (epoch 2) ★');
  });

  test('the panels come first, with every server, and positions line up', () => {
    const page = pageWith(Described);
    expect(page.indexOf('class="panels"')).toBeLessThan(page.indexOf('id="sequence"'));
    const panels = panelsOf(page);
    expect(panels.map((panel) => textOf(between(panel, '<caption', '</caption>')))).toEqual([
      '0.150 s n1 leads; n1 commits position 0',
      '0.250 s n2 leads; n2 lost entries; n2 commits position 0',
    ]);
    expect(rowsOf(panels[1]!)).toEqual([
      ['', 'term', '0', '1'],
      ['n1', '1', '1', '1'],
      ['n2 ★', '2', '2', ''],
      ['n3', '0', '1', '1'],
      ['n4', '0', '1', '1'],
    ]);
    expect(everyMatch(panels[1]!, /class="entry ([^"]*)"/g).slice(0, 4)).toEqual([
      'hue-0 committed',
      'hue-0',
      'hue-1 committed',
      'hue-0',
    ]);
  });

  test('different entries with the same first value get different labels and colours', () => {
    class Wordy extends Usurper {
      describeState() {
        return { log: this.log.map(({ term }) => ({ type: 'noop', term })) };
      }
    }
    const last = panelsOf(pageWith(Wordy)).at(-1)!;
    expect(rowsOf(last).slice(1, 3)).toEqual([
      ['n1', 'noop', 'noop'],
      ['n2 ★', 'noop′', ''],
    ]);
    expect(last).toContain('hue-1 committed');
  });

  test('without describeState, the panels have plain fields, and no log', () => {
    expect(rowsOf(panelsOf(pageWith(Usurper)).at(-1)!).slice(0, 3)).toEqual([
      ['', 'term'],
      ['n1', '1'],
      ['n2 ★', '2'],
    ]);
  });

  test('describeState is called only for the page, and each step has the state of its time', () => {
    let calls = 0;
    class Counted extends Described {
      override describeState() {
        calls++;
        return super.describeState();
      }
    }
    const system = defineSystem({ ...SHOP, server: (host) => new Counted(host) });
    simulate(system, plan, { trace: true });
    expect(calls).toBe(0);
    const sequence = failureOf(system, plan).sequence!;
    expect(sequence.steps.map(({ nanos }) => statesAt(sequence, nanos).get('n2')!['term'])).toEqual([0, 0, 2, 2]);
  });

  test('a server that reports nothing keeps its last state', () => {
    class Silent extends Described {
      #isFirst = true;
      override describeState() {
        const state = this.#isFirst ? super.describeState() : {};
        this.#isFirst = false;
        return state;
      }
    }
    const sequence = failureOf(defineSystem({ ...SHOP, server: (host) => new Silent(host) }), plan).sequence!;
    expect(statesAt(sequence, Infinity).get('n2')!['term']).toBe(0);
  });

  test('a describeState that changes the run shows no state', () => {
    class Meddling extends Described {
      override describeState() {
        this.host.observe('looked', null);
        return super.describeState();
      }
    }
    expect(pageWith(Meddling)).not.toContain('class="panels"');
  });
});

test('a long partition is shortened to the links of the diagram', () => {
  const names = Array.from({ length: 12 }, (_, i) => `n${12 - i}`);
  const grudge = { ...Object.fromEntries(names.map((name, i) => [name, [names.at(i - 1)!]])), c1: ['n1'] };
  const partition = { ...SPAN, kind: 'partition', shape: 'majorities-ring', grudge } as Fault;
  const plan = planWith([partition]);
  const servers = names.map((name) => ({ ...plan.topology.servers[0]!, name }));
  const [first] = stepsOf(pageOf(defineSystem(SHOP), { ...plan, topology: { ...plan.topology, servers } }));
  expect(first).toMatch(/: c1 hears nothing from n1[^.]{0,80}\. Other links are cut too\./);
});

test("the first screen links to a variant's code, and the rows that ran it name it", () => {
  const { plan } = readCase(fileURLToPath(packageFile('histories/kafka/no-sequence-numbers.case.json')));
  const html = pageOf(systemNamed('kafka'), plan);
  expect(between(html, '<p class="where">', '</p>')).toMatch(/href="#code">ProducerStates\.evaluate \(\S+\.ts:\d+\)/);
  // The two leaders that each append the record.
  const marks = everyMatch(html, /class="code"> *\[(n\d) runs ProducerStates\.evaluate\]/g);
  expect(new Set(marks).size).toBe(2);
});

const storedPage = (name: string): string => {
  const { plan } = readCase(fileURLToPath(packageFile(`histories/${name}.case.json`)));
  return pageOf(systemNamed(plan.system), plan);
};

test("the rows have the timestamps that a variant's code compares, and no others", () => {
  const stampsIn = (name: string) => new Set(everyMatch(stepsOf(storedPage(name)).join(), /written ([\d.]+) s/g));
  expect(stampsIn('dynamo/last-writer-wins').size).toBe(2);
  expect(stampsIn('dynamo/no-anti-entropy').size).toBe(0);
});

describe('local steps', () => {
  test('a power loss is followed by the write that it destroyed', () => {
    const steps = stepsOf(storedPage('twitter/acknowledged-before-synced'));
    const loss = steps.findIndex((step) => /loses (an|\d+) unsynced writes? to/.test(step));
    expect(steps[loss - 1]).toContain('Power lost');
  });

  test('both transactions take the lock that should exclude one of them', () => {
    const locks = stepsOf(storedPage('spanner/locks-alike')).filter((step) => / locks \S+/.test(step));
    expect(locks.length).toBeGreaterThanOrEqual(2);
  });
});

describe('the page of a price', () => {
  test.each(['kafka', 'inventory'])("%s has the client's side, and the loss after a redirection", (name) => {
    const page = storedPage(`prices/${name}`);
    expect(everyMatch(page, /<g class="(wall|side)">/g)).toEqual(['side', 'side', 'wall']);
    expect(everyMatch(page, />(\d of \d) voters/g)).toEqual(['1 of 3', '2 of 3']);
    const steps = stepsOf(page);
    const fault = steps.findIndex((step) => step.includes('Partition'));
    // The earlier request, its folded messages and its answer.
    expect(fault).toBeGreaterThan(0);
    expect(fault).toBeLessThanOrEqual(3);
    expect(steps.slice(fault).join('\n')).toMatch(/(new-producer-id|read-item).*lost\)/);
  });

  test('marks servers as cut off only if others have a majority', () => {
    const panelsOf = (name: string) => between(storedPage(`prices/${name}`), '<div class="panels">', '</div>');
    expect(panelsOf('twitter')).toContain('cut off');
    expect(panelsOf('dynamodb')).toMatch(/^(?!.*cut off).*west-1/s);
  });
});
