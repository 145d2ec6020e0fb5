import { expect, test } from 'vitest';
import { TimeMaster } from '../../../../src/models/parts/true-time.ts';
import { SpannerClient } from '../../../../src/models/spanner/clients/client.ts';
import { Spanserver } from '../../../../src/models/spanner/servers/spanserver.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';

const SECOND = 1_000_000;
const PLACE = { rack: 'r', zone: 'z', region: 'r' };
const members = ['n1', 'n2', 'n3'];
const masters = ['t1', 't2', 't3'];

function groupOf(group, low, high) {
  return { group, origin: { range: { low, high }, versions: [], floor: 0, changes: [], outcomes: [] } };
}

function startCluster(groups) {
  const simulation = new Simulation(1);
  for (const name of members)
    simulation.addNode(name, PLACE, 'server', (host) => new Spanserver({ host, members, masters, groups }));
  for (const name of masters) simulation.addNode(name, PLACE, 'server', (host) => new TimeMaster(host));
  let admin;
  simulation.addNode('admin', PLACE, 'client', (host) => {
    admin = host;
    return { receive: () => undefined };
  });
  simulation.start();
  return {
    kernel: simulation.kernel,
    leaderOf: (group) => simulation.nodeNamed('n1').program.describeState()[group].leader,
    perform(home, f, value) {
      const operation = { id: 7, client: 'admin', phase: 'chaos', thinkMicros: 0, f, value };
      return admin.spawn(f, new SpannerClient(admin, members, home).perform(operation));
    },
  };
}

// The moments span the time between two renewals of the lease.
test.each([0, 50, 100, 150, 200, 250])(
  'a split that only the followers know to be accepted does not fail (+%i ms)',
  (ms) => {
    const { kernel, leaderOf, perform } = startCluster([groupOf('g1', '', '')]);
    kernel.runUntil(3 * SECOND + ms * 1_000);
    const leader = leaderOf('g1');
    for (const follower of members) if (follower !== leader) kernel.network.beginCut(follower, leader);
    const completion = perform(leader, 'split', { at: 'd' });
    kernel.runUntil(10 * SECOND);
    expect(['ok', 'info']).toContain(completion.value?.type);
  },
);

test("a merge ends although its leader can't hear that the preceding tablet was merged too", () => {
  const groups = [groupOf('g1', '', 'd'), groupOf('g3', 'd', 'm'), groupOf('g2', 'm', '')];
  const { kernel, leaderOf, perform } = startCluster(groups);
  kernel.runUntil(3 * SECOND);
  const [heir, deaf] = [leaderOf('g1'), leaderOf('g2')];
  const bystander = members.find((name) => name !== heir && name !== deaf);
  expect(heir).not.toBe(deaf);
  kernel.network.beginCut(heir, deaf);

  const first = perform(bystander, 'merge', { at: 'd' });
  kernel.runUntil(6 * SECOND);
  perform(bystander, 'merge', { at: 'm' });
  kernel.runUntil(9 * SECOND);
  const write = perform(bystander, 'write', ['x', 1]);
  kernel.runUntil(12 * SECOND);

  expect([first.value?.type, write.value?.type]).toEqual(['ok', 'ok']);
});
