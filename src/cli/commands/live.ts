import type { Command } from 'commander';
import { spawn } from 'node:child_process';
import { join, resolve } from 'node:path';
import { NO_LOST_COMMIT } from '../../checkers/commits/no-lost-commit.ts';
import type { SpecName } from '../../checkers/linearizability/specs/catalog.ts';
import { overallVerdict } from '../../checkers/verdict.ts';
import type { History } from '../../history/history.ts';
import { writeHistory } from '../../history/write.ts';
import { writeGoOverlay } from '../../live/clocks.ts';
import { LiveCluster } from '../../live/cluster.ts';
import { examine, missingFor } from '../../live/doctor.ts';
import { LIVE_FAULTS } from '../../live/faults.ts';
import { hasProgram } from '../../live/machine.ts';
import { askedFromOutside, isInsideNamespaces, runInsideNamespaces, whyNoNamespaces } from '../../live/namespaces.ts';
import { type LiveOptions, type LiveRun, runStore } from '../../live/run-store.ts';
import type { Store } from '../../live/store.ts';
import { STORES } from '../../live/stores/catalogue.ts';
import type { WorkloadCheck } from '../../live/workload.ts';
import { historyPageName } from '../../report/document.tsx';
import { type Comparison, differencesOf, twinPage } from '../../report/twin-page.tsx';
import { writeHistoryPage } from '../../report/write-report.ts';
import { writeWhole } from '../../write-whole.ts';
import { chooseCheck, type Finding } from '../choose-check.ts';
import { EXIT_INTERRUPTED, exitCodeOf, type Terminal } from '../terminal.ts';
import { LiveTwin } from '../live-twin.ts';
import { loadStore } from '../load-store.ts';
import {
  addOptions,
  type OptionEntry,
  parseCount,
  parseDuration,
  parseName,
  parseSeed,
  UsageError,
} from '../arguments.ts';
import { prepareDirectory } from '../campaign-options.ts';
import { formatFindings } from '../findings-text.ts';

const NANOS_PER_SECOND = 1e9;
const MOST_CLIENTS = 1_000;
const MOST_MILLIS = 60_000;
const TWIN_PAGE = 'twin.html';
const DEFAULT_FAULTS: readonly string[] = ['partition', 'pause', 'crash'];
const FAULT_KINDS = LIVE_FAULTS.map(({ kind }) => kind);
const STORE_NAMES = STORES.map(({ name }) => name);

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--setting <name>', help: 'how the store is configured (default: its first; --doctor lists them)' },
  {
    flags: '--faults <kinds>',
    help: `none, or some of ${FAULT_KINDS.join(', ')}, with commas between (default: ${DEFAULT_FAULTS.join(', ')}, or what the setting is about)`,
  },
  {
    flags: '--scenario <file>',
    help: 'run the faults of this file, on the store and on its simulated twin, and compare the two (kafka)',
  },
  { flags: '--time <length>', help: 'how long clients work, as in 30s', byDefault: '25s' },
  {
    flags: '--seed <n>',
    help: 'repeats which faults come in which order; a real run itself is never repeated',
    byDefault: '1',
  },
  { flags: '--clients <n>', help: 'clients that work at the same time', byDefault: '6' },
  { flags: '--pace <ms>', help: 'mean pause of a client between two operations; 0 for none', byDefault: '10' },
  {
    flags: '--out <dir>',
    help: 'where the history goes, and logs and data of the servers of a failed run',
    byDefault: 'reports/live',
  },
  { flags: '--open', help: 'show the page of the run in the browser' },
  { flags: '--proxies', help: 'cut links by proxies on loopback addresses, also where network namespaces work' },
  {
    flags: '--go-overlay <dir>',
    help: 'write the files that give a server in Go a clock of its own (`go build -overlay`), and print their path',
  },
  { flags: '--doctor', help: 'say what this machine has, and how to get what it lacks' },
];

interface LiveFlags {
  readonly setting?: string;
  readonly faults?: string;
  readonly scenario?: string;
  readonly time: string;
  readonly seed: string;
  readonly clients: string;
  readonly pace: string;
  readonly out: string;
  readonly open?: true;
  readonly proxies?: true;
  readonly doctor?: true;
  readonly goOverlay?: string;
}

/** Adds `capcheck live`. */
export function addLive(program: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = program
    .command('live')
    .summary('run a real store on this machine under faults')
    .description(
      'Starts the servers of a real store as local processes, drives them with real clients, cuts links, stops and kills ' +
        'processes, heals, reads everything once more, and judges the history. Needs neither root nor containers.',
    )
    .argument('[store]', `${STORE_NAMES.join(', ')}, or a file that exports a store of your own`);
  addOptions(command, OPTIONS).action(async (name: string | undefined, flags: LiveFlags) => {
    exit(await (flags.doctor === true ? tellWhatIsHere(name, terminal) : live(name, flags, terminal)));
  });
}

async function tellWhatIsHere(name: string | undefined, terminal: Terminal): Promise<number> {
  const stores = name === undefined ? STORES : [await storeNamed(name)];
  terminal.out(`${examine(stores).join('\n')}\n`);
  return 0;
}

async function live(name: string | undefined, flags: LiveFlags, terminal: Terminal): Promise<number> {
  if (flags.goOverlay !== undefined) {
    terminal.out(`${writeGoOverlay(flags.goOverlay)}\n`);
    return 0;
  }
  if (name === undefined) throw new UsageError(`name a store: ${STORE_NAMES.join(', ')}, or a file.`);
  const store = await storeNamed(name);
  const missing = missingFor(store);
  if (missing.length > 0) throw new UsageError(`${store.name} needs ${missing.join(', ')}.`);
  const startedAt = Date.now();
  const asked = parseFlags(store, flags, {
    say: (line) => terminal.err(`${((Date.now() - startedAt) / 1000).toFixed(1).padStart(6)} s  ${line}\n`),
    signal: AbortSignal.any([terminal.signal, askedFromOutside()]),
  });
  const twin = flags.scenario === undefined ? undefined : new LiveTwin(store, asked.setting, flags.scenario);
  const options = twin === undefined ? asked : { ...asked, ...twin.faultsFor(asked) };
  // Absolute, since Node's recursive `mkdir` never returns if the current folder has been removed.
  const folder = resolve(flags.out, `${store.name}-${options.setting}`);
  prepareDirectory(folder);
  if (isInsideNamespaces()) return runAndJudge(store, options, twin, folder, terminal);
  const reason = flags.proxies === true ? 'as you wish' : whyNoNamespaces();
  if (reason !== undefined) terminal.err(`links are cut by proxies, not in network namespaces: ${reason}\n`);
  const code = await (reason === undefined
    ? runInsideNamespaces(terminal.signal)
    : runAndJudge(store, options, twin, folder, terminal));
  const page = twin === undefined ? historyPageName(`${store.name}-${options.setting}`) : TWIN_PAGE;
  if (flags.open === true) openInBrowser(join(folder, page));
  return code;
}

/** Opens a page in the browser. Does nothing without one, since the path of the page was printed. */
function openInBrowser(file: string): void {
  const opener = process.platform === 'darwin' ? 'open' : 'xdg-open';
  spawn(opener, [file], { detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}

function parseFlags(store: Store, flags: LiveFlags, ears: Pick<LiveOptions, 'say' | 'signal'>): LiveOptions {
  if (flags.faults !== undefined && flags.scenario !== undefined)
    throw new UsageError('--faults and --scenario exclude each other; give one of them.');
  const settings = Object.keys(store.settings ?? { default: undefined });
  const setting =
    flags.setting === undefined ? settings[0]! : parseName(`setting of ${store.name}`, flags.setting, settings);
  const kinds = flags.faults?.split(',') ?? store.settings?.[setting]?.faults ?? DEFAULT_FAULTS;
  const faults = kinds.filter((kind) => kind !== 'none').map((kind) => parseName('fault', kind, FAULT_KINDS));
  return {
    ...ears,
    setting,
    runMillis: parseDuration('--time', flags.time),
    seed: parseSeed('--seed', flags.seed),
    clients: parseCount('--clients', flags.clients, MOST_CLIENTS),
    paceMillis: flags.pace === '0' ? 0 : parseCount('--pace', flags.pace, MOST_MILLIS),
    faults: LIVE_FAULTS.filter(({ kind }) => faults.includes(kind)),
  };
}

async function runAndJudge(
  store: Store,
  options: LiveOptions,
  twin: LiveTwin | undefined,
  folder: string,
  terminal: Terminal,
): Promise<number> {
  const { setting, say, signal } = options;
  const nodes = store.nodes ?? 3;
  say(`${store.name}, ${setting}: ${nodes === 1 ? '1 node is' : `${nodes} nodes are`} starting`);
  const hasClocks = options.faults.some(({ kind }) => kind === 'clock-offset') && hasProgram('cc');
  const cluster = await LiveCluster.prepare(store, setting, hasClocks);
  // Stops the servers, so that `start` no longer waits for them.
  const giveUp = (): void => cluster.close();
  signal.addEventListener('abort', giveUp);
  let isFine = false;
  try {
    await cluster.start();
    signal.removeEventListener('abort', giveUp);
    const run = await runStore(store, cluster, options);
    const findings = await report(`${store.name}-${setting}`, run, folder, terminal);
    if (twin !== undefined) reportTwin(store.name, twin.compare(run.history, findings), folder, terminal);
    const verdict = overallVerdict(findings.map((finding) => finding.verdict.verdict));
    isFine = verdict === 'holds';
    return signal.aborted ? EXIT_INTERRUPTED : exitCodeOf(verdict);
  } catch (error) {
    if (!signal.aborted) throw error;
    return EXIT_INTERRUPTED;
  } finally {
    if (!isFine) cluster.disks.keep(folder);
    cluster.close();
  }
}

/** Judges a run, and writes its history and report page. */
async function report(name: string, run: LiveRun, folder: string, terminal: Terminal): Promise<readonly Finding[]> {
  const path = join(folder, 'history.jsonl');
  await writeHistory(path, run.history);
  // The elements of a set have no keys; the check of the spec reports missing ones.
  const commits = run.question.spec === 'set' ? undefined : judgeCommits(run.history);
  const judged = (await chooseCheck(run.question)).judge(run.history);
  const findings = [
    ...(commits === undefined ? [] : [commits]),
    // The history of a live run can't show every guarantee of a claim.
    ...judged.filter(({ verdict }) => run.question.claim === undefined || verdict.verdict !== 'vacuous'),
  ].map((finding) => weigh(finding, run.whyVacuous));
  for (const reason of run.skipped) terminal.err(`skipped ${reason}\n`);
  terminal.out(formatFindings(path, findings));
  const page = await writeHistoryPage(folder, {
    name,
    history: run.history,
    guarantees: findings,
    command: `capcheck check ${path} ${flagsOf(run.question)}`,
    ...(run.question.spec === undefined ? {} : { spec: run.question.spec as SpecName }),
  });
  terminal.err(`page: ${page}\n`);
  return findings;
}

/** Tells where a store and its model differ, and writes the page that shows them side by side. */
function reportTwin(store: string, comparison: Comparison, folder: string, terminal: Terminal): void {
  const differences = differencesOf(comparison);
  const lines = differences.length === 0 ? ['no differences'] : differences;
  terminal.out([`${store} and its model ${comparison.system}:`, ...lines.map((line) => `  ${line}`), ''].join('\n'));
  writeWhole(join(folder, TWIN_PAGE), twinPage(store, comparison));
  terminal.err(`side by side: ${join(folder, TWIN_PAGE)}\n`);
}

/** The question as flags of `capcheck check`. */
function flagsOf(question: WorkloadCheck): string {
  return Object.entries(question)
    .map(([flag, value]) => (value === true ? `--${flag}` : `--${flag} ${value}`))
    .join(' ');
}

/**
 * Summarizes all lost writes in one anomaly: their number, the interval of their times, and the first one. Undefined if
 * nothing was written under keys.
 */
function judgeCommits(history: History): Finding | undefined {
  const name = NO_LOST_COMMIT.name;
  const verdict = NO_LOST_COMMIT.check(history);
  if (verdict.verdict === 'vacuous') return undefined;
  const lost = verdict.verdict === 'violated' ? verdict.anomalies.filter(({ kind }) => kind === 'lost-commit') : [];
  const [first] = lost;
  if (verdict.verdict !== 'violated' || first === undefined) return { name, verdict };
  const [from, to] = [first, lost.at(-1)].map((anomaly) => {
    const write = history.operations[anomaly?.operations[0] ?? 0];
    return ((write?.time ?? 0) / NANOS_PER_SECOND).toFixed(1);
  });
  const message = `${lost.length} acknowledged writes are gone, written between ${from} s and ${to} s. The first: ${first.message}`;
  return { name, verdict: { ...verdict, anomalies: [{ ...first, message, count: lost.length }] } };
}

/** Changes `holds` to `vacuous` for a run that did not test the guarantee. */
function weigh(finding: Finding, whyVacuous: string | undefined): Finding {
  const { verdict, exercised } = finding.verdict;
  if (verdict !== 'holds' || whyVacuous === undefined) return finding;
  return { ...finding, verdict: { verdict: 'vacuous', exercised, reason: whyVacuous } };
}

async function storeNamed(name: string): Promise<Store> {
  if (/[./\\]/.test(name)) return loadStore(name);
  const known = parseName('store', name, STORE_NAMES);
  return STORES.find((store) => store.name === known)!;
}
