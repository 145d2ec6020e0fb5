// Every command that a run prints, on the console, on a page, in JUnit XML or in an annotation, must work when pasted.
import { copyFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { shellWord } from '../../src/support/shell-words.ts';
import { commandsIn, documentsIn, followCommands, paste } from '../helpers/printed-commands.ts';
import { requireSupervisor } from '../helpers/programs.ts';
import { fullOnly, inFullRun } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const REPORTERS = '--reporter console --reporter github --reporter junit=junit.xml';
const EFFORT = { shrink: '--workers 1', explain: '--futures 1 --rerun-steps 1 --workers 1' };
/** Every seed shows this bug. It needs no fault, but a page can only know that after shrinking. */
const BUG = 'dynamo --variant hash-per-process --ops 20';
const SCENARIO = JSON.stringify({
  format: 'capcheck-scenario/1',
  name: 'outage',
  description: 'A "short" outage & a restart',
  steps: [{ at: '1s', for: '1s', fault: 'crash' }],
});

const file = (path: string): string => shellWord(resolve(path));
const ATOMICITY = `${file('test/fixtures/services/atomicity/counter.ts')} --variant two-mutexes --seed 1`;

/** Follows the commands from a failing run, each of which must report a violation. Returns their subcommands. */
async function followFailure(
  line: string,
  cwd = temporaryFolder(),
  effort: Record<string, string> = EFFORT,
): Promise<string> {
  const commands = await followCommands(cwd, `npx capcheck ${line}`, () => 1, effort);
  return [...new Set(commands.map((command) => command.split(' ')[2]!))].sort().join(' ');
}

test.each<readonly [string, string]>([
  ['a search', `run ${BUG} --faults crash --seeds 1..3 --workers 1 --out 'my results' ${REPORTERS}`],
  ['a replayed seed', `replay ${BUG} --faults everything --seed 2`],
  ...fullOnly([
    ['a campaign', `campaign ${BUG} --scenario '${SCENARIO}' --seeds 1..3 --workers 1 ${REPORTERS}`],
    ['a saved run', `run ${BUG} --faults crash --seed 1 --save --no-shrink ${REPORTERS}`],
    ['a search without time for pages', `run ${BUG} --max-time 1ms ${REPORTERS}`],
    ['a model in a file', `run ${file('examples/quorum-register.ts')} --variant no-write-back --bail ${REPORTERS}`],
    ['a simulated service', `run ${file('examples/lock/lock.ts')} --bail --workers 1 ${REPORTERS}`],
  ]),
])('the commands of %s lead to an explanation', async (_, line) => {
  expect(await followFailure(line)).toBe('explain replay shrink');
});

test.each([`run ${ATOMICITY} ${REPORTERS}`, ...fullOnly([`replay ${ATOMICITY}`])])(
  'the commands of an atomicity test reproduce its findings (%#)',
  async (line) => {
    expect(await followFailure(line, temporaryFolder(), {})).toContain('replay');
  },
);

test('the commands of a Maelstrom program keep its arguments', async (context) => {
  requireSupervisor(context);
  const cwd = temporaryFolder();
  copyFileSync('test/fixtures/programs/echo.sh', join(cwd, 'echo.sh'));
  const flags = `-w echo --node-count 1 --time-limit 2 --recovery 0 ${REPORTERS}`;
  expect(await followFailure(`maelstrom ${flags} --bin ./echo.sh -- 'echo oops' 4`, cwd)).toContain('replay shrink');
});

inFullRun(() => {
  test('the commands of a live run repeat its failure', async () => {
    const line = `live ${file('test/fixtures/live/register.ts')} --variant no-recovery ${REPORTERS}`;
    const effort = { replay: '--attempts 1', shrink: '--attempts 1 --max-runs 2' };
    expect(await followFailure(line, temporaryFolder(), effort)).toBe('replay shrink');
  });

  test('the commands of the tour work', async () => {
    const cwd = temporaryFolder();
    symlinkSync(resolve('examples'), join(cwd, 'examples'));
    // The example of what a system gives up, such as `kafka+refusal.json`, is no failure.
    const isPrice = (command: string): boolean => /\+[a-z-]+\.json/.test(command);
    const expectedCode = (command: string): number =>
      !isPrice(command) && /\.json|--variant|examples/.test(command) ? 1 : 0;
    const { output } = await paste(cwd, 'npx capcheck tour --seeds 1..1');
    // Following each case to its explanation would take many minutes, and the tests above cover those steps.
    const commands = new Set([output, ...documentsIn(cwd)].flatMap(commandsIn));
    expect(commands).toContain('npx capcheck run spanner');
    for (const command of commands)
      expect(await paste(cwd, command), command).toMatchObject({ code: expectedCode(command) });
  });
});
