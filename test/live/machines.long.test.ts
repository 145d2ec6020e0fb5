import { expect, test } from 'vitest';
import { hasProgram } from '../../src/services/support/machine.ts';
import { startMachines } from '../helpers/live/ssh-machines.ts';

/** A stale read needs a partition that lasts until the majority has elected a new leader and accepted a write. */
const FAULTS = [
  { at: '2s', for: '12s', fault: 'partition', target: 'primaries' },
  { at: '16s', for: '1s', fault: 'crash', target: { servers: ['n1'] } },
  { at: '19s', for: '1s', fault: 'pause', target: { servers: ['n3'] } },
];

test.for([
  ['linearizable', 'holds'],
  ['serializable', 'violated'],
] as const)('etcd over SSH with %s reads: %s', async ([variant, verdict], context) => {
  context.skip(!hasProgram('etcd'), 'etcd is not installed');
  const machines = await startMachines(context);
  const run = machines.live(variant, ['--time-limit', '24'], FAULTS);
  expect(await run.exitCode).toBe(verdict === 'holds' ? 0 : 1);
  expect(run.output()).toMatch(new RegExp(`linearizable-cas-register +${verdict}`));
  expect(run.history().map(({ f }) => f)).toEqual(
    expect.arrayContaining(['stop-partition', 'stop-crash', 'stop-pause']),
  );
  expect(await machines.survey()).toEqual(machines.untouched);
});

test('a synchronous hook does not make the machines give up', async (context) => {
  const machines = await startMachines(context);
  expect(await machines.live('blocking', ['--time-limit', '1']).exitCode).toBe(0);
});
