// Compares the verdicts of atomicity tests with an independent interpreter.
import { expect, test, type TestContext } from 'vitest';
import { generateService } from '../helpers/atomicity-oracle/generate.ts';
import { decide } from '../helpers/atomicity-oracle/interpreter.ts';
import { QUEUES, type Routine, type Service, type Step, type Table } from '../helpers/atomicity-oracle/service.ts';
import { serverOf } from '../helpers/run-variant.ts';
import { IS_RELEASE } from '../helpers/scale.ts';
import { seeds } from '../helpers/seeds.ts';
import { simulateVariant } from '../helpers/simulate-variant.ts';

const FILE = 'test/fixtures/services/generated/test.ts';

async function expectSameVerdict(context: TestContext, service: Service): Promise<void> {
  const verdict = decide(service);
  const SERVICE = JSON.stringify(service);
  const output = await simulateVariant(context, FILE, 'generated', {
    needs: [serverOf('postgres'), serverOf('redis')],
    env: { SERVICE, CAPCHECK_REDIS: 'server' },
    faults: 'none',
  });
  const command = `SERVICE='${SERVICE}' CAPCHECK_REDIS=server npx capcheck run ${FILE} --variant generated --seed 1 --faults none`;
  const message = `The interpreter's verdict is "${verdict}" for this service:\n${command}\n\n${output}`;
  expect(output.split('\n').at(-1), message).toBe(verdict === 'holds' ? 'exit 0' : 'exit 1');
  // A service that crashes also exits with 1, but no interleaving of these services has an error.
  expect(/^\s*1\. \[(?!error)/m.test(output), message).toBe(verdict === 'violated');
}

/** From steps such as `read counts`. */
function routine(...texts: readonly `${Step['verb']} ${Table}`[]): Routine {
  const steps = texts.map((text) => text.split(' ')).map(([verb, table]) => ({ verb, table }) as Step);
  return { steps, isLocked: false };
}

const locked = (unlocked: Routine): Routine => ({ ...unlocked, isLocked: true });

test.for([...seeds(IS_RELEASE ? 30 : 3)])(
  'generated service %i gets the verdict of the interpreter',
  async (seed, context) => expectSameVerdict(context, await generateService(seed)),
);

test('a reader sees a job that has overtaken its own request', async (context) =>
  expectSameVerdict(context, await generateService(103)));

test('a poller sees a request that has overtaken another operation', async (context) =>
  expectSameVerdict(context, await generateService(911)));

const REWRITINGS = (['UPDATE', 'DELETE and INSERT'] as const).flatMap((writes) =>
  (['request', ...QUEUES] as const).map((start) => [writes, start] as const),
);

test.for(IS_RELEASE ? REWRITINGS : REWRITINGS.slice(-1))(
  'a rewritten lost update is found, and its fix passes: %s, %s',
  async ([writes, start], context) => {
    const serviceWith = (work: Routine): Service =>
      start === 'request'
        ? { writes, operations: [work, routine('add dates')] }
        : { writes, operations: [routine(), routine('add dates')], job: { ...work, queue: start, queued: 'after' } };
    const postpone = routine('read dates', 'store dates');
    const services = [postpone, locked(postpone)].map(serviceWith);
    expect(services.map(decide)).toEqual(['violated', 'holds']);
    for (const service of services) await expectSameVerdict(context, service);
  },
);

const add = routine('add counts');
const set = routine('set counts');
const addBoth = routine('add counts', 'add dates');
const readBoth = routine('read counts', 'read dates');
const watcher = { changed: 'counts', unchanged: 'dates' } as const;
const setLater = { ...routine('set dates'), queue: 'notify', queued: 'after' } as const;

test.for<[string, ReturnType<typeof decide>, Omit<Service, 'writes'>]>([
  ['additions that commute', 'holds', { operations: [addBoth, add] }],
  ['a check before a write', 'violated', { operations: [routine('check counts', 'add counts'), add] }],
  ['a torn read', 'violated', { operations: [locked(addBoth), readBoth] }],
  ['a locked read', 'holds', { operations: [locked(addBoth), locked(readBoth)] }],
  ['a poller between two writes', 'violated', { operations: [addBoth, addBoth], watcher }],
  ['a poller beside transactions', 'holds', { operations: [locked(addBoth), locked(addBoth)], watcher }],
  [
    'a job that overtakes its request',
    'violated',
    { operations: [set, add], job: { ...add, queue: 'notify', queued: 'before' } },
  ],
  ['jobs that may run in any order', 'holds', { operations: [set, add], job: setLater }],
  [
    'an ordered queue that is filled out of order',
    undefined,
    { operations: [set, add], job: { ...setLater, queue: 'table' } },
  ],
  // The reader misses the request's write but sees the write of its job, which takes one preemption.
  ['a read around a request and its job', 'violated', { operations: [add, readBoth], job: setLater }],
])('the interpreter decides %s: %s', ([, verdict, service]) => {
  expect(decide({ ...service, writes: 'UPDATE' })).toBe(verdict);
});
