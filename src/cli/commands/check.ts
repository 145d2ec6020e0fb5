import { existsSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { cycleToDot } from '../../checkers/isolation/cycle-to-dot.ts';
import type { Spec } from '../../checkers/linearizability/spec.ts';
import { overallVerdict, type VerdictKind } from '../../checkers/verdict.ts';
import type { History } from '../../history/history.ts';
import { FORMATS } from '../../history/format.ts';
import { stringifyDocument } from '../../history/json/exact-json.ts';
import { STANDARD_INPUT } from '../../history/source.ts';
import { locateInFile, readHistory } from '../../history/read.ts';
import { chooseCheck, type CheckOptions, type Finding, isOwnSpec } from '../choose-check.ts';
import { exitCodeOf, type Terminal } from '../terminal.ts';
import { addOptions, type OptionEntry, UsageError } from '../arguments.ts';
import type { Headline } from '../circumstances.ts';
import { formatFindings } from '../findings-text.ts';
import { withProgressLines } from '../still-working.ts';
import { WriteError, writingTo } from '../../write-whole.ts';

const OPTIONS: readonly OptionEntry[] = [
  {
    flags: '--spec <name|file>',
    help: 'linearizability: what one copy of the object would do (register, set, queue …), or a file that exports your own',
  },
  {
    flags: '--initial <json>',
    help: "with --spec: the state before the first operation, in the place of the spec's; with --workload bank: the opening balances; with rw-register and key-value: what keys hold at first, one value or an object of them",
  },
  { flags: '--independent', help: 'values are [key, value], and each key is an object of its own' },
  {
    flags: '--only <f>',
    help: 'with --spec: consider only operations of this name (may be given again)',
    isRepeated: true,
  },
  {
    flags: '--workers <n>',
    help: 'with --spec: threads for the objects of a large history (default: one for each core); the verdict does not depend on it',
  },
  {
    flags: '--memory <mib>',
    help: 'with --spec: mebibytes that all searches together may take (default: 1024); with rw-register: that the search for the order of writes may take',
  },
  {
    flags: '--steps <n>',
    help:
      'with --spec: successor states that the search may try (default: 100 million); with --isolation: edges that searches may ' +
      'look at (default: 200 million)',
  },
  {
    flags: '--engine <name>',
    help: 'with --spec: porcupine, for a second opinion by an algorithm that shares nothing with this one',
  },
  {
    flags: '--visualize <file>',
    help: 'with --engine porcupine: write the page on which it shows how it came to its verdict',
  },
  { flags: '--isolation <level>', help: 'transactions: a level, from read-uncommitted to strict-serializable' },
  {
    flags: '--workload <name>',
    help: 'what transactions do: list-append, rw-register or key-value (deletes, counters, comparisons, ranges, predicates) with --isolation (default: seen from the content); bank, long-fork, causal-reverse or g2 with or without; set-full, total-queue, counter, pn-counter, unique-ids, session-guarantees by themselves',
  },
  {
    flags: '--assume <what>',
    help:
      'with --isolation: where the order of versions may be taken from; timestamps (of the store, for both workloads), for ' +
      'rw-register initial-state, writes-follow-reads (wfr), sequential-keys, linearizable-keys; with commas between',
    isRepeated: true,
  },
  { flags: '--sessions', help: 'registers: the four session guarantees (short for --workload session-guarantees)' },
  {
    flags: '--max-staleness <bound>',
    help: 'registers: how far reads may be behind, as a time (500ms) or a number of versions (3)',
  },
  { flags: '--negative-balances', help: 'with --workload bank: accounts may be overdrawn' },
  { flags: '--dot <file>', help: 'with --isolation: write the most telling cycle as a graph for Graphviz' },
  { flags: '--claim <system>', help: 'all that a system claims, for a history of one of its runs' },
  {
    flags: '--out <dir>',
    help: 'write a page for each history, with pictures: what broke and how, or how strongly it was exercised',
  },
  { flags: '--format <name>', help: `one of ${FORMATS.join(', ')} (default: seen from the content)` },
  {
    flags: '--map <fields>',
    help: 'fields with other names, as theirs=ours: ts=time,client=process,event=type,op=f (a dot leads into an object)',
    isRepeated: true,
  },
  {
    flags: '--rename <words>',
    help: 'types and operations with other names, as theirs=ours: call=invoke,return=ok,put=write',
    isRepeated: true,
  },
  {
    flags: '--renumber',
    help: 'a client that goes on after info gets a new process, and indices may have gaps (default)',
  },
  { flags: '--no-renumber', help: 'refuse such files instead' },
  { flags: '--sort', help: 'put the operations in the order of their times: for several logs, one after the other' },
  { flags: '--json', help: 'print one JSON document' },
];

/** Adds `capcheck check`. */
export function addCheck(program: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = program
    .command('check')
    .summary('judge histories in files')
    .description(
      'Judges recorded histories, of this tool or of others (JSON lines, JSON, EDN, logs of Jepsen): by a sequential ' +
        'specification, an isolation level, a workload made for one anomaly, or the claim of a system.',
    )
    .argument(
      '<file...>',
      'histories, or folders of Jepsen runs; a name that ends in .gz is unpacked, and - is standard input',
    );
  addOptions(command, OPTIONS).action(async (files: readonly string[], options: CheckCommandOptions) => {
    const paths = files.map((file) => (file === '-' ? STANDARD_INPUT : historyIn(file)));
    const hasSteps = (options.spec ?? options.isolation) !== undefined;
    const text = hasSteps ? 'still checking; --steps limits the search' : 'still checking';
    const isLarge = mayBeLarge(paths) || isOwnSpec(options.spec ?? '');
    exit(await withProgressLines({ text, isLarge }, () => check(paths, options, terminal)));
  });
}

interface CheckCommandOptions extends CheckOptions {
  readonly out?: string;
  readonly json?: true;
}

/**
 * History files in the folder of a Jepsen or Maelstrom run, the simplest format first. After a crash, only the store
 * file exists.
 */
const STORED = ['history.edn', 'history.txt', 'test.jepsen', 'jepsen.log'];

/**
 * The history file in the folder of a Jepsen run. In a folder of several runs, the one of the latest; runs are named
 * after their time. Returns any other path unchanged.
 */
function historyIn(path: string): string {
  if (!existsSync(path) || !statSync(path).isDirectory()) return path;
  const names = STORED.flatMap((name) => [name, `${name}.gz`]);
  const found = names.find((name) => existsSync(join(path, name)) && statSync(join(path, name)).size > 0);
  if (found !== undefined) return join(path, found);
  const runs = readdirSync(path).filter((name) => name === 'latest' || /^\d{8}T\d/.test(name));
  const latest = runs.sort().at(-1);
  return latest === undefined ? path : historyIn(join(path, latest));
}

/** The findings on one file. */
interface FileResult {
  readonly file: string;
  readonly verdict: VerdictKind;
  readonly guarantees: readonly Finding[];
}

/** Writes the report page of a history and returns its path. */
async function writePage(
  directory: string,
  file: string,
  history: History,
  guarantees: readonly Finding[],
  spec: Spec | undefined,
  claim: string | undefined,
): Promise<string> {
  const { writeHistoryPage } = await import('../../report/write-report.ts');
  const { systemNamed } = await import('../../models/registry.ts');
  return writeHistoryPage(directory, {
    name: file,
    history,
    guarantees,
    ...(spec === undefined ? {} : { spec }),
    ...(claim === undefined ? {} : { claim: systemNamed(claim).claim }),
  });
}

/** Writes the first reported cycle as a graph, or reports that there is none. */
function writeCycle(file: string, history: History, findings: readonly Finding[], terminal: Terminal): void {
  const anomalies = findings.flatMap(({ verdict }) => (verdict.verdict === 'violated' ? verdict.anomalies : []));
  const cycle = anomalies.find((anomaly) => anomaly.cycle !== undefined)?.cycle;
  if (cycle === undefined) terminal.err(`capcheck: no cycle was found, so ${file} is not written.\n`);
  else writingTo(file, () => writeFileSync(file, cycleToDot(history, cycle)));
}

/** Below this size, only a search can take long. */
const SMALL_BYTES = 262_144;

/** The size of a packed file or a pipe says nothing. A missing file is reported by its reader. */
function mayBeLarge(files: readonly string[]): boolean {
  const sizeOf = (file: string): number => {
    if (!existsSync(file)) return 0;
    const stats = statSync(file);
    return stats.isFile() && file !== STANDARD_INPUT && !file.endsWith('.gz') ? stats.size : Infinity;
  };
  return files.reduce((bytes, file) => bytes + sizeOf(file), 0) >= SMALL_BYTES;
}

async function check(files: readonly string[], options: CheckCommandOptions, terminal: Terminal): Promise<number> {
  const { read, spec, judge, judgeFile } = await chooseCheck(options);
  if (options.dot !== undefined && files.length > 1) throw new UsageError('--dot is for one history.');
  if (options.visualize !== undefined && files.length > 1) throw new UsageError('--visualize is for one history.');
  if (options.out !== undefined) {
    const { prepareDirectory } = await import('../campaign-options.ts');
    prepareDirectory(options.out);
  }
  const results: FileResult[] = [];
  const pages: string[] = [];
  const unwritten: WriteError[] = [];
  for (const file of files) {
    const findings = await judgeOne(file);
    results.push({
      file,
      verdict: overallVerdict(findings.map(({ verdict }) => verdict.verdict)),
      guarantees: findings,
    });
  }
  const verdict = overallVerdict(results.map((result) => result.verdict));
  if (options.json === true) terminal.out(`${stringifyDocument({ verdict, results })}\n`);
  else
    for (const { file, guarantees } of results)
      terminal.out(formatFindings(file, guarantees, await headlineOf(file, guarantees)));
  for (const page of pages) terminal.err(`page: ${page}\n`);
  if (unwritten[0] !== undefined) throw unwritten[0];
  return exitCodeOf(verdict);

  async function headlineOf(file: string, findings: readonly Finding[]): Promise<Headline | undefined> {
    const violated = findings.find(({ verdict }) => verdict.verdict === 'violated');
    if (violated?.verdict.verdict !== 'violated') return undefined;
    const { tellViolation } = await import('../circumstances.ts');
    return tellViolation(violated.name, violated.verdict, file, read);
  }

  /** Judges a file. Errors that name an operation by position get its line number. */
  async function judgeOne(file: string): Promise<readonly Finding[]> {
    try {
      const isHistoryNeeded = options.dot !== undefined || options.out !== undefined;
      return await (isHistoryNeeded || judgeFile === undefined ? judgeWhole(file) : judgeFile(file));
    } catch (error) {
      throw await locateInFile(error, file, read);
    }
  }

  async function judgeWhole(file: string): Promise<readonly Finding[]> {
    const history = await readHistory(file, read);
    const made = new Map<string, string>();
    const findings = judge(history, (path, text) => made.set(path, text));
    try {
      for (const [path, text] of made) writingTo(path, () => writeFileSync(path, text));
      if (options.dot !== undefined) writeCycle(options.dot, history, findings, terminal);
      if (options.out !== undefined)
        pages.push(await writePage(options.out, file, history, findings, spec, options.claim));
    } catch (error) {
      // The verdicts are told first.
      if (!(error instanceof WriteError)) throw error;
      unwritten.push(error);
    }
    return findings;
  }
}
