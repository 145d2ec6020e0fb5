// Runs the commands that histories/README.md gives for its recorded histories.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runCliHere } from '../helpers/run-cli-here.ts';

const GUARANTEES: Readonly<Record<string, string>> = {
  linearizability: 'linearizable-regions',
  'external-consistency': 'external-consistency',
  'exactly-once': 'exactly-once-charge',
  convergence: 'convergence',
  'cap-choice': 'majority-serves',
};

const page = readFileSync('histories/README.md', 'utf8');
const commands = [...page.matchAll(/`histories\/recorded\/([\w-]+)-violated\.jsonl --claim (\w+)`/g)];

test('every recorded history has a command', () => {
  const named = commands.flatMap(([, check]) => [`${check}-valid.jsonl`, `${check}-violated.jsonl`]);
  expect(named.toSorted()).toEqual(readdirSync('histories/recorded'));
});

test.for(commands.map(([, check, system]) => [check!, system!] as const))('%s', async ([check, system]) => {
  const run = (kind: string) =>
    runCliHere(
      'check',
      `histories/recorded/${check}-${kind}.jsonl`,
      '--claim',
      system,
      '--guarantee',
      GUARANTEES[check]!,
    );
  const shows = (verdict: string): unknown => expect.stringContaining(`\n  ${GUARANTEES[check]}: ${verdict}`);
  expect(await run('valid')).toMatchObject({ code: 0, out: shows('holds') });
  expect(await run('violated')).toMatchObject({ code: 1, out: shows('violated') });
});
