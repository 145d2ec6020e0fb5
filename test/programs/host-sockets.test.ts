// The same programs use sockets on the real Linux and in the simulation.
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { command } from '../../src/services/definition/nodes/command.ts';
import { runNatively, runSimulated } from '../helpers/linux-both-ways.ts';
import { requireHosts } from '../helpers/programs.ts';
import { runHosts } from '../helpers/supervised-hosts.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3'));

const folder = join(import.meta.dirname, '../fixtures/sockets');
const PYTHON = ['/usr/bin/python3', '-SB'];
const once = (args: string) => command(['sh', '-c', `${PYTHON.join(' ')} ${args}; exec sleep 99`]);
const PEERS = { a: once('peers.py server'), b: once('peers.py client a') };

test('binding, connecting, options, signals and Unix sockets', async () => {
  const program = { argv: [...PYTHON, 'one_host.py'], folder };
  const { output, end } = await runNatively(program);
  expect(end, output).toBe('exit code 0');
  expect(await runSimulated(program)).toEqual({ output, end });
});

test('flow control, flags, closes and datagrams, within a host and between two', async () => {
  const linesOf = (output: string) => output.trimEnd().split('\n').sort();
  const program = { argv: [...PYTHON, 'peers.py', 'both'], folder };
  const real = await runNatively(program);
  expect(real.end, real.output).toBe('exit code 0');
  expect(linesOf((await runSimulated(program)).output)).toEqual(linesOf(real.output));

  const { output } = await runHosts(PEERS, { folder });
  expect(Object.values(output).flat().sort()).toEqual(linesOf(real.output));
});

test('these programs repeat exactly, also when they are interrupted', async () => {
  const nodes = { ...PEERS, c: once('one_host.py') };
  const { log } = await runHosts(nodes, { folder });
  expect((await runHosts(nodes, { folder, isInterrupted: true })).log).toEqual(log);
});
