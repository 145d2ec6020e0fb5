// A real shell splits what we print, and must find the user's text in one piece.
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCommand, commandLine } from '../../../src/report/command-line.ts';
import { replayCommand } from '../../../src/report/reporters/text/reproduce.ts';
import { quoted, quotedFlag, shellWord } from '../../../src/support/shell-words.ts';
import { jsonLinesOf } from '../../helpers/calls.ts';
import { checkContent } from '../../helpers/check-content.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

const TEXT = `it's "on hold" $(touch made) & *`;

function split(line: string): string[] {
  const cwd = temporaryFolder();
  const words = execFileSync('sh', ['-c', `printf '%s\\0' ${line}`], { cwd, encoding: 'utf8' });
  expect(readdirSync(cwd)).toEqual([]);
  return words.split('\0').slice(0, -1);
}

test('any words come back as they were', async () => {
  const unit = fc.constantFrom(...'ab1 \t\n\'"\\$`*?~#=!-é;&|<>(){}[],'.split(''));
  const words = await fc.sample(fc.string({ unit, maxLength: 6 }), { numRuns: 500, seed: 1 });
  expect(split(quoted(...words))).toEqual(words);
});

test('no value or path is taken for a flag', () => {
  expect(split(quotedFlag('--rename', '-1=fail'))).toEqual(['--rename=-1=fail']);
  expect(split(shellWord('-my file'))).toEqual(['./-my file']);
});

test('the commands that repeat a run keep every name', () => {
  const code = { source: { module: TEXT, options: { set: [TEXT, '-1'] } } };
  expect(split(commandLine(code, ['list', TEXT])).slice(2)).toEqual([
    ...['list', TEXT, '--set', TEXT, '--set=-1', '--module', TEXT],
  ]);
  expect(split(caseCommand(code, 'shrink', TEXT)).slice(2)).toEqual(['shrink', TEXT, '--module', TEXT]);
  const request = { system: TEXT, variant: TEXT, preset: 'none', outsideFaultModel: TEXT, seed: 1, operations: 0 };
  expect(split(replayCommand({}, request)).slice(2)).toEqual([
    ...['replay', TEXT, '--seed', '1', '--variant', TEXT, '--outside-fault-model', TEXT],
  ]);
});

const call = (f: string, value: unknown, result: unknown, more = {}) => [
  { process: 0, type: 'invoke', f, value },
  { process: 0, type: 'ok', f, value: result, ...more },
];

test.each([
  {
    what: 'an unknown status',
    flags: ['-w', 'payments'],
    entries: call('charge', { idempotencyKey: 'k', account: 'ann', amount: 9 }, { status: TEXT }),
    printed: /--rename .*(?= \(succeeded)/,
    words: ['--rename', `${TEXT}=STATUS`],
  },
  {
    what: 'an unknown type',
    flags: ['--spec', 'register'],
    entries: call('write', 1, 1, { type: TEXT }),
    printed: /--rename .*/,
    words: ['--rename', `${TEXT}=NAME`],
  },
  {
    what: 'an initial value',
    flags: ['--spec', 'register'],
    entries: call('read', null, TEXT),
    printed: /--initial .*(?= \(`initial)/,
    words: ['--initial', JSON.stringify(TEXT)],
  },
  {
    what: 'a negative initial value',
    flags: ['--spec', 'register'],
    entries: call('read', null, -5),
    printed: /--initial.*(?= \(`initial)/,
    words: ['--initial=-5'],
  },
])('the advice on $what', async ({ flags, entries, printed, words }) => {
  const { out, err } = await checkContent('h.jsonl', jsonLinesOf(entries), ...flags);
  expect(split(printed.exec(out + err)![0])).toEqual(words);
});
