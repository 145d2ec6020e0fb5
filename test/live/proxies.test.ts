import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  isFromThisUser,
  type OwnedSocket,
  socketsFromLsof,
  socketsFromProc,
} from '../../src/services/live/proxies/socket-table.ts';
import { hasProgram, rights } from '../../src/services/support/machine.ts';
import { treeFromPs, treeOf } from '../../src/services/support/processes.ts';
import { runConfined } from '../helpers/live/atomic-examples.ts';
import { besideNeighbours } from '../helpers/live/neighbours.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

test("the user's own servers on the same ports get no connection", async (context) => {
  const output = await besideNeighbours(context, 'translated', [5432, 6379, 8000]);
  expect(output).toContain('saw +PONG +PONG ConnectionRefusedError KeyError ECONNREFUSED;');
  expect(output).not.toContain('was visited');
});

test.for([5432, 15_432, 'socket'])(
  'an atomicity test cannot reach a store of the machine on %s',
  async (place, context) => {
    const address = place === 'socket' ? join(temporaryFolder(context.onTestFinished), '.s.PGSQL.5432') : place;
    const output = await besideNeighbours(context, 'migrating', [address], 'namespaces');
    expect(output).toMatch(/^ *unreachable$/m);
    expect(output).not.toContain('was visited');
  },
);

test('without namespaces, no command starts beside a store of the machine', async (context) => {
  const output = await besideNeighbours(context, 'migrating', [5432], 'network');
  expect(output).toMatch(/not started, because a server is listening on port 5432.*unconfined: true/);
  expect(output).not.toContain('was visited');
  expect(await besideNeighbours(context, 'fixed-port', [], 'network')).toContain('saw KeyError;');
});

test('without namespaces, no command starts by default, since a store may be anywhere', async (context) => {
  const output = await besideNeighbours(context, 'migrating', [15_432], 'none');
  expect(output).toMatch(/not started, because without network namespaces.*unconfined: 'network'/);
  expect(output).not.toContain('was visited');
});

test('a Node service cannot reach a store of the machine on a high port', async (context) => {
  const output = await besideNeighbours(context, 'high-port', [54_322], 'none');
  expect(output).toContain('saw ECONNREFUSED;');
  expect(output).not.toContain('was visited');
});

test('only connections of this user may use the gateway to an existing server', async ({ skip, onTestFinished }) => {
  skip(rights() !== 'root', 'requires root');
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const isAdmitted = async (uid: number): Promise<boolean> => {
    const script = `exec 3<>/dev/tcp/127.0.0.1/${(server.address() as AddressInfo).port}; read -r <&3`;
    spawn('bash', ['-c', script], { uid, cwd: '/' });
    const [socket] = (await once(server, 'connection')) as [Socket];
    return isFromThisUser(socket).finally(() => socket.end());
  };
  expect([await isAdmitted(0), await isAdmitted(1234)]).toEqual([true, false]);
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
