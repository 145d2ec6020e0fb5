// Sixty virtual seconds of a five-node gossip program in Go under partitions, against real time. The goal is 20 times.
// Measures the whole command in CPU seconds of all its threads, without the Go build. Needs a build, and Go.
// Run: npm run bench -- programs [SEEDS]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildGoPackage } from '../../src/services/hosts/wasi/build-go-package.ts';
import { measureScript } from '../support/command-usage.ts';

const VIRTUAL_SECONDS = 60;
const MAX_CPU_SECONDS = 600;
const seeds = Number(process.argv[2] ?? 10);

const test = `maelstrom -w broadcast --node-count 5 --time-limit ${VIRTUAL_SECONDS} --nemesis partition --workers 1`;
const program = buildGoPackage('examples/maelstrom/go/broadcast');
const folder = mkdtempSync(join(tmpdir(), 'capcheck-bench-'));
try {
  for (const count of [1, seeds]) {
    const args = ['dist/cli/main.js', ...test.split(' '), '--bin', program, '--seeds', `1..${count}`, '--out', folder];
    const { used, output } = measureScript(args, MAX_CPU_SECONDS);
    if (used === undefined || !new RegExp(`set-full +holds${count > 1 ? ` in ${count} runs` : ''}`).test(output))
      throw new Error(`the runs did not pass:\n${output}`);
    const speed = (count * VIRTUAL_SECONDS) / used.seconds;
    console.log(
      `seeds 1..${count}: ${used.seconds.toFixed(2)} CPU s, ${speed.toFixed(1)} times real time, ${used.mebibytes.toFixed(0)} MiB`,
    );
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
