// A server that does not sync, through the built command.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { paste } from '../helpers/printed-commands.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { requireProgram } from '../helpers/run-script.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

requireProgram('python3');

function project(): string {
  const cwd = temporaryFolder();
  cpSync('test/fixtures/services/unsynced', cwd, { recursive: true });
  return cwd;
}

test('a search prints its verdict first, and then the command that leaves out the fault that it needs', async () => {
  const cwd = project();
  const { code, out, err } = await runBuiltCli(['run', 'ids.ts', '--seeds', '1..2', '--json'], { cwd });
  expect(code, err).toBe(1);
  expect(err).toMatch(/^ids under default, seed \d: unique-ids violated.*^shrinking seed/ms);
  const [needs] = (JSON.parse(out) as RunDocument).faultNeeds;
  expect(needs).toMatchObject({ groups: [{ needs: ['power-loss'] }], whyUnknown: null });
  const without = await paste(cwd, needs!.leaveOut[0]!.command);
  expect(without.output).toContain('(2 runs, seeds 1..2, default+-power-loss)');
  // Only the saved case fails.
  expect(without.output).toMatch(/unique-ids +violated although it held in 2 runs[^]*still failing/);
});

test('without shrinking, the needs are not known', async () => {
  const { out } = await runBuiltCli(['run', 'ids.ts', '--seeds', '1..2', '--no-shrink', '--verbose'], {
    cwd: project(),
  });
  expect(out).toMatch(/not known \(shrinking is off\): seeds? \d/);
  expect(out).not.toContain('-power-loss');
});

test('a case keeps its exclusion, and a replay that differs names the imported file that changed', async () => {
  const cwd = project();
  const args = ['replay', 'ids.ts', '--seed', '1', '--faults', '-power-loss', '--case', 'case.json'];
  const recorded = await runBuiltCli(args, { cwd });
  expect(recorded.code, recorded.out + recorded.err).toBe(0);
  const replay = () => runBuiltCli(['replay', 'case.json', '--module', 'ids.ts'], { cwd });
  expect((await replay()).out).toContain('identical to the previous run');

  const imported = join(cwd, 'numbers_file.py');
  writeFileSync(imported, readFileSync(imported, 'utf8').replace('b"x"', 'b"xx"'));
  const { code, err } = await replay();
  expect(err).toMatch(/loaded file numbers_file\.py was sha256 \w+, but is now sha256/);
  expect(err).not.toContain('server.py');
  expect(code).toBe(0);
});
