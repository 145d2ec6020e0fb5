// Checks large histories with this build (`npm run build` first), an earlier build and a peer, and prints their verdicts,
// CPU seconds and peak memory side by side. Each figure is of a whole process, including its start and parsing.
// --histories is a directory with a manifest.json: [{ file, level, holds, workload? }]. --base is a built checkout.
// --peer is a script that takes a file and an isolation level, and prints a verdict. --limit is in CPU seconds.
// Run: npm run bench -- large-histories [--histories DIR] [--base DIR] [--peer SCRIPT] [--limit 60] [--only REGEX]
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { packageFile } from '../../src/support/package-files.ts';
import { registerCases, textCases } from '../linearizability/timeout-cases.ts';
import { type CommandUsage, measureScript } from '../support/command-usage.ts';

interface Row {
  readonly name: string;
  /** The correct verdict, if it is known. */
  readonly expected: 'holds' | 'violated' | undefined;
  /** Returns the arguments of `capcheck check`. It may first write a history into `directory`. */
  readonly prepare: (directory: string) => readonly string[];
  /** A shell command whose output is piped to the check. */
  readonly input?: string;
  /** The arguments of the peer, if it can check this history. */
  readonly peer?: readonly string[];
}

const { values } = parseArgs({
  options: {
    histories: { type: 'string' },
    base: { type: 'string' },
    peer: { type: 'string' },
    limit: { type: 'string', default: '60' },
    only: { type: 'string', default: '' },
  },
});
const limit = Number(values.limit);

const ROWS: readonly Row[] = [
  ...(values.histories === undefined ? [] : transactionRows(values.histories)),
  ...timeoutRows(),
  ...pipeRows(),
];

interface ManifestEntry {
  readonly file: string;
  readonly level: string;
  readonly holds: boolean;
  readonly workload?: string;
}

/** Each file at its listed level, and at the same level with or without sessions. */
function transactionRows(directory: string): readonly Row[] {
  const manifest = JSON.parse(readFileSync(join(directory, 'manifest.json'), 'utf8')) as readonly ManifestEntry[];
  return manifest.flatMap(({ file, level: listed, holds, workload }) => {
    const path = join(directory, file);
    const plain = listed.replace('strong-session-', '');
    return [plain, `strong-session-${plain}`].map((level): Row => {
      const isImplied = level === listed || holds === (level === plain);
      return {
        name: `${file} ${level}${level === listed ? ' (listed)' : ''}`,
        expected: isImplied ? (holds ? 'holds' : 'violated') : undefined,
        prepare: () => [path, '--isolation', level, ...(workload === undefined ? [] : ['--workload', workload])],
        peer: [path, level],
      };
    });
  });
}

/** Linearizability with few distinct values and many timeouts. */
function timeoutRows(): readonly Row[] {
  const types = ['invoke', 'ok', 'fail', 'info'];
  return [...registerCases(3_000, 1), ...registerCases(30_000, 1), ...textCases(2_000, 1)].map((one) => ({
    name: one.name,
    expected: one.expected,
    prepare(directory) {
      const columns = one.history();
      const lines = Array.from(columns.type, (type, time) => {
        const [process, f] = [columns.clients[columns.process[time]!], columns.fNames[columns.f[time]!]];
        return `${JSON.stringify({ time, process, type: types[type], f, value: columns.values[columns.value[time]!] })}\n`;
      });
      const path = join(directory, 'timeouts.jsonl');
      writeFileSync(path, lines.join(''));
      return [path, '--spec', one.spec];
    },
  }));
}

/** Histories from a pipe, which are checked online. The largest needs a --limit of about 200. */
function pipeRows(): readonly Row[] {
  const writer = `"${process.execPath}" "${fileURLToPath(new URL('./large-histories-worker.js', import.meta.url))}"`;
  const row = (name: string, ...shape: readonly number[]): Row => ({
    name: `pipe: ${name}`,
    expected: 'holds',
    prepare: () => ['-', '--spec', 'cas-register', '--independent'],
    input: `${writer} ${shape.join(' ')}`,
  });
  return [
    row('500,000 register operations on 1,000 keys', 500_000, 1_000, 0),
    row('500,000 register operations on 1,000 keys, 1 % timeouts', 500_000, 1_000, 0.01),
    row('2 million register operations on a million keys', 2_000_000, 1_000_000, 0),
    row('10 million register operations on 1,000 keys', 10_000_000, 1_000, 0),
  ];
}

function verdictOf({ output }: CommandUsage): string | undefined {
  return /(?:: |"verdict": ?")(holds|violated|unknown|vacuous)\b/.exec(output)?.[1];
}

function cellOf(usage: CommandUsage | undefined): string {
  if (usage === undefined) return '';
  if (usage.used === undefined) return usage.isStopped ? `>${limit} s` : 'crashed';
  return `${verdictOf(usage) ?? 'error'}, ${usage.used.seconds.toFixed(2)} s, ${Math.round(usage.used.mebibytes)} MiB`;
}

/** How many times as long as this build another program took. */
function ratioOf(other: CommandUsage | undefined, { used }: CommandUsage): string {
  if (other === undefined || used === undefined) return '';
  if (other.used !== undefined) return (other.used.seconds / used.seconds).toFixed(2);
  return other.isStopped ? `>${(limit / used.seconds).toFixed(1)}` : '';
}

const directory = mkdtempSync(join(tmpdir(), 'capcheck-large-'));
/** CPU seconds of the rows that both this build and the peer finished. */
const total = { own: 0, peer: 0 };
try {
  console.log('| history | this build | base | base ÷ this | peer | peer ÷ this |\n|---|---|---|---|---|---|');
  for (const row of ROWS.filter(({ name }) => new RegExp(values.only).test(name))) {
    const args = row.prepare(directory);
    const check = (root: string): CommandUsage =>
      measureScript([join(root, 'dist/cli/main.js'), 'check', ...args], limit, row.input);
    const own = check(fileURLToPath(packageFile('')));
    const base = values.base === undefined ? undefined : check(values.base);
    const peer = values.peer === undefined ? undefined : row.peer && measureScript([values.peer, ...row.peer], limit);
    const cells = [row.name, cellOf(own), cellOf(base), ratioOf(base, own), cellOf(peer), ratioOf(peer, own)];
    console.log(`| ${cells.join(' | ')} |`);
    if (row.expected !== undefined && verdictOf(own) !== row.expected) {
      console.error(`${row.name}: expected ${row.expected}`);
      process.exitCode = 1;
    }
    if (own.used === undefined || peer?.used === undefined) continue;
    total.own += own.used.seconds;
    total.peer += peer.used.seconds;
  }
  if (total.peer > 0)
    console.log(
      `\nTogether: ${total.own.toFixed(1)} s, ${(total.own / total.peer).toFixed(2)} times the peer's ${total.peer.toFixed(1)} s.`,
    );
} finally {
  rmSync(directory, { recursive: true });
}
