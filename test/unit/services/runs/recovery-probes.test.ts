import { expect, test } from 'vitest';
import { PROBE } from '../../../../src/checkers/recovery/probes.ts';
import { RECOVERY } from '../../../../src/checkers/recovery/recovery.ts';
import { node } from '../../../../src/services/definition/nodes/node.ts';
import { buildTestTopology } from '../../../../src/services/definition/tests/describe-test.ts';
import { probeOptionsOf, type RecoveryProbe, RecoveryProbes } from '../../../../src/services/runs/recovery-probes.ts';
import { lock, set } from '../../../../src/workloads/catalogue/objects.ts';
import { listAppend } from '../../../../src/workloads/catalogue/transactions.ts';
import { defineWorkload } from '../../../../src/workloads/define-workload.ts';
import type { Completion } from '../../../../src/workloads/planned-operation.ts';
import { Random } from '../../../../src/workloads/random.ts';
import type { Workload } from '../../../../src/workloads/workload.ts';
import { observed, refused, serviceHistory } from '../../../helpers/service-history.ts';
import { serviceTest } from '../../../helpers/service-test.ts';

const OK: Completion = { type: 'ok', value: 'new' };
const ERROR: Completion = { type: 'info', value: null, error: 'POST / returned 500' };
const refusal = (error: string): Completion => ({ type: 'fail', value: null, error });
const ORDERS = defineWorkload({
  create: {},
  pay: { rejections: ['paid'], input: ({ earlier }) => String(earlier('create')) },
});

type Service = (probe: RecoveryProbe, count: number) => Completion;

/** The verdict after a run in which all operations have succeeded on two hosts. `count` is that of the earlier probes. */
function recoveryOf(workload: Workload, service: Service): string {
  const tested = serviceTest({ nodes: { api: node('./api.js', { count: 2 }) }, workload, client: () => ({}) });
  const steps = [refused('pay', null, 'too early'), observed('nemesis', 'start-crash', null)];
  const inputs = workload.inputs?.();
  const probes = new RecoveryProbes({
    ...probeOptionsOf(tested),
    plan: { seed: 1, topology: buildTestTopology(tested) },
    inputs,
    onResult: (client, result) => void steps.push(observed(client, PROBE, result)),
  });
  const generator = workload.generator(new Random('run'));
  const drawn = Array.from({ length: 50 }, (_, id) => generator.next(id, 0));
  for (const [id, [f, value]] of [...drawn, ...generator.final(0)].entries()) {
    inputs?.completed({ id, f, value }, 0, { type: 'ok', value: 'old' });
    for (const host of ['api1', 'api2'])
      probes.completed({ client: 0, host }, { id, f, value }, OK, id >= drawn.length);
  }
  const attempts = probes.attempts(null);
  for (let next = attempts.next(), count = 0; next.done !== true;) next = attempts.next(service(next.value, count++));
  return RECOVERY.check(serviceHistory(workload, ...steps)).verdict;
}

const paying =
  (completion: Completion): Service =>
  ({ call }) =>
    call.f === 'pay' ? completion : OK;

test.each<[string, string, Workload, Service]>([
  ['holds', 'writes work', set(), () => OK],
  ['violated', 'writes fail', set(), () => ERROR],
  ['holds', 'each host has ten dead connections', set(), (_, count) => (count < 20 ? ERROR : OK)],
  ['violated', 'writes fail on one host', set(), ({ host }) => (host === 'api2' ? ERROR : OK)],
  ['unknown', 'one of two shards fails', set(), (_, count) => (count % 2 ? ERROR : OK)],
  ['holds', 'many dead connections lie between live ones', set(), (_, count) => (count % 2 && count < 80 ? ERROR : OK)],
  ['holds', 'a standby refuses them', set(), ({ host }) => (host === 'api1' ? refusal('standby') : OK)],
  ['unknown', 'all hosts refuse them', set(), () => refusal('read-only')],
  ['violated', 'they cannot be sent', set(), () => ({ ...refusal('ECONNREFUSED'), extra: { sent: false } })],
  [
    'violated',
    'only transactions that read work',
    listAppend(),
    ({ call }) => (JSON.stringify(call.value).includes('append') ? ERROR : OK),
  ],
  ['vacuous', 'the final operations have covered all kinds', lock(), () => ERROR],
  ['violated', 'one of two writes fails', ORDERS, paying(ERROR)],
  ['holds', 'it is rejected', ORDERS, paying(refusal('paid'))],
  ['holds', 'it is refused as before the faults', ORDERS, paying(refusal('too early'))],
  ['unknown', 'it is refused for a new reason', ORDERS, paying(refusal('locked'))],
  ['unknown', 'its status blames the request', ORDERS, paying({ ...ERROR, error: 'POST / returned 409: locked' })],
  [
    'violated',
    'it fails unless it is rejected',
    ORDERS,
    (probe, count) => paying(count % 2 ? ERROR : refusal('paid'))(probe, count),
  ],
  ['holds', 'the results of the run are used up', ORDERS, ({ call }) => (call.value === 'old' ? ERROR : OK)],
])('recovery is %s if %s', (verdict, _, workload, service) => {
  expect(recoveryOf(workload, service)).toBe(verdict);
});

test('no probe repeats a value of the run or of another probe', () => {
  const values: unknown[] = Array.from({ length: 50 }, (_, id) => id);
  recoveryOf(set(), ({ call }) => (values.push(call.value), ERROR));
  expect(new Set(values).size).toBe(50 + 2 * 12);
});
