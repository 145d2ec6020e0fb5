// Real sshd processes in network namespaces. A fault lasts until its effect shows, and the test then ends the run.
import { expect, test } from 'vitest';
import { PATIENTLY, type RemoteRun, startMachines } from '../helpers/live/ssh-machines.ts';
import { fullOnly } from '../helpers/scale.ts';

function lasting(fault: string, servers: readonly string[], amounts = {}): object {
  return { at: '0s', for: '600s', fault, target: { servers }, with: amounts };
}

/** The latest answer of each host since the faults began: the hosts that it reaches, or the client's error. */
function viewsOf(run: RemoteRun): Record<string, unknown> {
  const history = run.history();
  const begun = history.find(({ f }) => f.startsWith('start-'))?.index ?? Infinity;
  const answers = history.filter(({ f, type, index }) => f === 'peers' && type !== 'invoke' && index > begun);
  return Object.fromEntries(answers.map(({ node, value, error }) => [node, error ?? value]));
}

const PARTITION = [lasting('partition', ['n3']), { n1: 'n1,n2', n2: 'n1,n2', n3: 'n3' }] as const;
const SILENT = { n1: 'n1,n2', n2: 'n1,n2', n3: 'timeout' };
const PAUSE = [lasting('pause', ['n3']), SILENT] as const;

test.for([
  ['SIGKILL', ...PARTITION],
  ['SIGKILL', ...PAUSE],
  ['SIGINT', lasting('loss', ['n1'], { perMillion: 1e6 }), { n1: 'timeout', n2: 'n2,n3', n3: 'n2,n3' }],
  ...fullOnly([
    ['SIGINT', ...PARTITION],
    ['SIGINT', ...PAUSE],
    ['SIGKILL', lasting('delay', ['n3'], { micros: 2e6 }), SILENT],
  ] as const),
] as const)('%s during %j leaves the machines as they were', async ([signal, step, views], context) => {
  const machines = await startMachines(context);
  if (Object.values(step).includes('delay'))
    await machines
      .ssh('m1', 'unshare --net tc qdisc add dev lo root netem')
      .catch(() => context.skip('requires sch_netem'));
  const run = machines.live('probe', [], [step]);
  await expect.poll(() => viewsOf(run), PATIENTLY).toEqual(views);
  // This also shows that SSH still works, directly and through the jump host.
  for (const during of await machines.survey())
    expect(during).toMatch(/dport 23 drop.*table ip capcheck.*process sleep/s);
  run.child.kill(signal);
  await run.exitCode;
  await expect.poll(machines.survey, PATIENTLY).toEqual(machines.untouched);
});

test('faults end, logs arrive, and the machines are clean when the command exits', async (context) => {
  const machines = await startMachines(context);
  const faults = [
    ['shutdown', 'n1'],
    ['bit-rot', 'n2'],
    ['replace', 'n3'],
    ['partition', 'n2'],
    ['pause', 'n1'],
  ];
  const steps = faults.map(([fault, host], i) => ({ at: `${i}s`, for: '900ms', fault, target: { servers: [host] } }));
  const run = machines.live('probe', ['--time-limit', '5'], steps);
  await run.exitCode;
  expect(run.read('logs/n1.log')).toMatch(/settings: .*state/);
  expect(await machines.survey()).toEqual(machines.untouched);
  expect(viewsOf(run)).toEqual({ n1: 'n1,n2,n3', n2: 'n1,n2,n3', n3: 'n1,n2,n3' });
  expect(run.history().filter(({ f }) => f === 'shutdown')).toMatchObject([{ process: 'n1', value: { code: 255 } }]);
  expect(run.read('logs/n1.log')).toContain(JSON.stringify(['n1', "it's $HOME\n\\n n1", 'not inherited']));
  expect(run.read('logs/n1.log')).toContain('state is intact');
  expect(run.read('logs/n2.log')).toContain('state is damaged');
  expect(run.read('logs/n3.log')).not.toContain('state is');
  expect(run.read('logs/clients.log')).toMatch(/local copy: false.*before: settings, state.*after: settings\n/s);
});

test('a machine serves one run at a time, and cleans up by itself when its connection goes silent', async (context) => {
  const machines = await startMachines(context);
  const run = machines.live('probe', [], [PARTITION[0]]);
  await expect.poll(() => viewsOf(run), PATIENTLY).toEqual(PARTITION[1]);
  const second = machines.live('probe');
  expect(await second.exitCode).toBe(254);
  expect(second.output()).toContain('Another host or test run is using this machine');
  expect(await machines.ssh('m3', 'nft list table ip capcheck')).toContain('drop');

  // The open connections never deliver another packet, not even their end. New connections work.
  const ports = (await machines.onController('ss', '-Htn', 'dst 10.88.0.2:2222')).match(/(?<=\.254:)\d+/g)!;
  const chain = `chain output { type filter hook output priority 0; ip daddr 10.88.0.2 tcp sport { ${ports.join()} } drop; }`;
  await machines.onController('nft', `table ip outage { ${chain}; }`);
  expect(await run.exitCode).toBe(254);
  expect(run.output()).toContain('lost the connection to the machine of n2');
  expect(run.history().filter(({ f }) => f === 'exit')).toEqual([]);
  await expect.poll(machines.survey, PATIENTLY).toEqual(machines.untouched);
});

test('--doctor says what each machine lacks, and unsupported faults are refused by name', async (context) => {
  const machines = await startMachines(context);
  const [doctor, refused] = [machines.live('', ['--doctor']), machines.live('probe', ['--faults', 'crash,power-loss'])];
  expect(await doctor.exitCode).toBe(254);
  expect(doctor.output()).toMatch(
    /n1 .*: no\n +missing no-such-store \(make it\)\n.*interface with the address 10\.88\.0\.9/,
  );
  expect(doctor.output()).toMatch(/n2 .*: no\n.*\n +missing the right to create namespaces/);
  expect(doctor.output()).toMatch(/n3 .*: no\n +missing a shell .*Connection refused/);
  expect(doctor.output()).toMatch(/probe\n +machine n1 .*: yes/);
  expect(await refused.exitCode).toBe(254);
  expect(refused.output()).toMatch(/power-loss.*not supported on remote machines/);
  expect(await machines.survey()).toEqual(machines.untouched);
});
