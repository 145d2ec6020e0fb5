import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { type OwnedSocket, socketsFromLsof, socketsFromProc } from '../../src/services/live/proxies/socket-table.ts';
import { hasProgram } from '../../src/services/support/machine.ts';
import { treeFromPs, treeOf } from '../../src/services/support/processes.ts';
import { runConfined } from '../helpers/live/atomic-examples.ts';
import { besideNeighbours } from '../helpers/live/neighbours.ts';

test("the user's own servers on the same ports get no connection", async (context) => {
  const output = await besideNeighbours(context, 'translated', [5432, 6379, 8000]);
  expect(output).toContain('saw +PONG +PONG ConnectionRefusedError KeyError ECONNREFUSED;');
  expect(output).not.toContain('was visited');
});

test('ps and lsof agree with /proc', async ({ skip, onTestFinished }) => {
  skip(process.platform !== 'linux' || !hasProgram('ps') || !hasProgram('lsof'), 'requires Linux, ps and lsof');
  const script = `const server = net.createServer(() => console.log()).listen(0, () => net.connect(server.address().port, '127.0.0.1'))`;
  const shell = spawn('sh', ['-c', '"$0" -e "$1"; exit', process.execPath, script], { detached: true });
  onTestFinished(() => void process.kill(-shell.pid!));
  await once(shell.stdout, 'data');
  const pids = treeOf(shell.pid!);
  expect(treeFromPs(shell.pid!)).toEqual(pids);
  const hosts = [{ name: 'api', pids, groups: [shell.pid!] }];
  const own = (sockets: readonly OwnedSocket[]) =>
    new Set(
      sockets
        .filter(({ host }) => host === 'api')
        .map(({ address, port, peer, state }) => [address, port, peer.port, state].join()),
    );
  const expected = own(socketsFromProc(hosts));
  expect(expected.size).toBe(3);
  expect(own(await socketsFromLsof(hosts))).toEqual(expected);
});

test('an ordinary user finds a race without namespaces, ptrace, /proc, a compiler and further addresses', async (context) => {
  const { code, output } = await runConfined(context, 'payments', 'buggy');
  expect(output).toMatch(/atomic\w* +violated/);
  expect(code).toBe(1);
});
