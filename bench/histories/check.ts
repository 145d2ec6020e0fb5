// Compares the cost of `capcheck check`, including startup and parsing, between this build and another. The builds
// alternate, and each figure is the median over the rounds. A ratio above 1 is an improvement.
// Run: npm run bench -- check FOLDER [rounds] [formats]   FOLDER is a checkout of another commit after `npm ci`
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { COMMAND, type Used, useNode, writeLines } from '../linearizability/file.ts';
import { generate, registers, withStaleRead } from '../linearizability/histories.ts';
import { median } from '../support/measure.ts';

const [other, rounds = '5', formats = 'jsonl,edn'] = process.argv.slice(2);
if (other === undefined) throw new Error('missing directory of the other build: npm run bench -- check FOLDER');
const commands = [join(other, 'dist/cli/main.js'), COMMAND];

function inRounds<Result>(measure: () => Result): readonly Result[] {
  return Array.from({ length: Number(rounds) }, measure);
}

function compare(what: string, args: readonly string[], verdict?: string): void {
  const pairs = inRounds(() => commands.map((command) => useNode([command, ...args])));
  const wrong = pairs.flat().find((used) => verdict !== undefined && used.verdict !== verdict);
  if (wrong !== undefined) throw new Error(`${what}: expected ${verdict}, found ${wrong.verdict}`);
  const report = (figure: Exclude<keyof Used, 'verdict'>, unit: string): string => {
    const [before = 0, now = 0] = [0, 1].map((build) => median(pairs.map((pair) => pair[build]![figure])));
    return `${before.toFixed(0)} → ${now.toFixed(0)} ${unit}: ${(before / now).toFixed(2)}×`;
  };
  console.log(what.padEnd(40) + report('cpuMs', 'CPU ms').padEnd(32) + report('mebibytes', 'MiB'));
}

const folder = mkdtempSync(join(tmpdir(), 'capcheck-bench-'));
try {
  console.log(`${'Node by itself'.padEnd(40)}${median(inRounds(() => useNode(['-e', '0']).cpuMs)).toFixed(0)} CPU ms`);
  for (const command of ['--version', 'list']) compare(command, [command]);
  for (const operations of [200, 1_000_000]) {
    const holds = generate({ operations, clients: 10, seed: 1 }, registers());
    for (const [verdict, columns] of Object.entries({ holds, violated: withStaleRead(holds) }))
      for (const format of formats.split(',')) {
        const path = join(folder, `history.${format}`);
        writeLines(path, columns);
        compare(`${operations} operations, ${format}, ${verdict}`, ['check', path, '--spec', 'register'], verdict);
      }
  }
} finally {
  rmSync(folder, { recursive: true });
}
