// The same programs use sockets on the real Linux and in the simulation.
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { command } from '../../src/definition/nodes/command.ts';
import { runNatively, runSimulated } from '../helpers/linux-both-ways.ts';
import { requireHosts } from '../helpers/programs.ts';
import { runHosts } from '../helpers/supervised-hosts.ts';

beforeEach((context) => requireHosts(context, '/usr/bin/python3'));

const folder = join(import.meta.dirname, '../fixtures/sockets');
const PYTHON = ['/usr/bin/python3', '-SB'];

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

  const peer = (role: string) => command(['sh', '-c', `${PYTHON.join(' ')} peers.py ${role}; exec sleep 99`]);
  const { output } = await runHosts({ a: peer('server'), b: peer('client a') }, { folder });
  expect(Object.values(output).flat().sort()).toEqual(linesOf(real.output));
});
