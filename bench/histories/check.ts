// Measures whole processes, from the file to the verdict: this build, another one, and Porcupine in Go. They alternate, and
// each figure is the median over the rounds. Requires perf, GNU time and Go.
// Run: npm run bench -- check FOLDER [rounds] [part of a name]   FOLDER is a checkout of another commit after `npm ci`
// Set AWDIT to the absolute path of an AWDIT binary to measure it on the isolation rows.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { refreshBuild } from '../../src/support/fresh-build.ts';
import { packageFile } from '../../src/support/package-files.ts';
import { buildPorcupine } from '../peers/porcupine/peer.ts';
import { median } from '../support/measure.ts';
import { type Row, ROWS } from './check-rows.ts';

/** Porcupine needs all memory for some histories. */
const MAX_PEER_SECONDS = 10;

const [other, rounds = '5', part = ''] = process.argv.slice(2);
if (other === undefined) throw new Error('missing directory of the other build: npm run bench -- check FOLDER');
const awdit = process.env['AWDIT'];

/** Copies a build without its sources, which the command would otherwise scan for changes. Returns the command. */
function install(checkout: string): string {
  const copy = mkdtempSync(join(folder, 'build-'));
  for (const name of ['dist', 'package.json']) cpSync(join(checkout, name), join(copy, name), { recursive: true });
  symlinkSync(resolve(checkout, 'node_modules'), join(copy, 'node_modules'));
  return join(copy, 'dist/cli/main.js');
}

interface Usage {
  readonly seconds: number;
  readonly mebibytes: number;
  readonly isStopped: boolean;
}

function measure(command: readonly string[], { name, verdict }: Row): Usage {
  const args = ['stat', '-x,', '-e', 'task-clock', 'time', '-f', 'peak %M', ...command];
  // Extra certificates take Node longer to load than a short check.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
  const { stdout, stderr, error } = spawnSync('perf', args, { encoding: 'utf8', env, cwd: folder });
  if (error !== undefined) throw error;
  const isStopped = stderr.includes('terminated by signal 9');
  const output = stdout.replace(/^Consistent\./m, 'holds').replace(/^Inconsistent\./m, 'violated');
  if (!isStopped && /\b(holds|violated|unknown)\b/.exec(output)?.[1] !== verdict)
    throw new Error(`${name}: expected ${verdict}, but ${command.join(' ')} printed:\n${stdout}${stderr}`);
  const [millis, kibibytes] = [/([\d.]+),msec/, /peak (\d+)/].map((figure) => Number(figure.exec(stderr)![1]));
  return { seconds: millis! / 1_000, mebibytes: kibibytes! / 1_024, isStopped };
}

function compare(row: Row, path: string, builds: readonly string[], porcupine: string): readonly string[] {
  const commands = [
    ...builds.map((build) => [process.execPath, build, 'check', path, ...row.flags]),
    row.model === undefined ? [] : ['prlimit', `--cpu=${MAX_PEER_SECONDS}`, porcupine, row.model, path],
    awdit === undefined || row.awditLevel === undefined ? [] : [awdit, 'check', '-i', row.awditLevel, path],
  ];
  const samples = commands.map((): Usage[] => []);
  for (let round = 0; round < Number(rounds); round++)
    for (const [i, command] of commands.entries())
      if (command.length > 0 && samples[i]!.at(-1)?.isStopped !== true) samples[i]!.push(measure(command, row));
  const seconds = samples.map((all) => median(all.map((usage) => usage.seconds)));
  return samples.map((all, i) => {
    if (all.length === 0) return '';
    if (all.at(-1)!.isStopped) return `stopped after ${all.at(-1)!.seconds.toFixed(0)} s`;
    const ratio = i === 0 ? '' : ` (${(seconds[i]! / seconds[0]!).toFixed(2)}×)`;
    return `${seconds[i]!.toFixed(2)} s${ratio}, ${median(all.map(({ mebibytes }) => mebibytes)).toFixed(0)} MiB`;
  });
}

const folder = mkdtempSync(join(tmpdir(), 'capcheck-bench-'));
try {
  refreshBuild();
  const builds = [fileURLToPath(packageFile('')), other].map(install);
  const porcupine = buildPorcupine(folder);
  const path = join(folder, 'history');
  console.log('| history | this build | the other build | Porcupine | AWDIT |\n| --- | --: | --: | --: | --: |');
  for (const row of ROWS.filter(({ name }) => name.includes(part))) {
    row.write(path);
    console.log(`| ${[row.name, ...compare(row, path, builds, porcupine)].join(' | ')} |`);
  }
} finally {
  rmSync(folder, { recursive: true });
}
