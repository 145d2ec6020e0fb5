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
import { signalFromOutside, isInsideNamespaces, runInsideNamespaces, whyNoNamespaces } from '../../live/namespaces.ts';
import { type LiveOptions, type LiveRun, runStore } from '../../live/run-store.ts';
import type { Store } from '../../live/store.ts';
import { STORES } from '../../live/stores/catalogue.ts';
import type { WorkloadCheck } from '../../live/driver.ts';
import { historyPageName } from '../../report/document.tsx';
import { type Comparison, differencesOf, counterpartPage } from '../../report/counterpart-page.tsx';
import { writeHistoryPage } from '../../report/write-report.ts';
import { writeAtomically } from '../../write-atomically.ts';
import { chooseCheck } from '../choose-check.ts';
import { EXIT_INTERRUPTED, exitCodeOf, type Terminal } from '../terminal.ts';
import { LiveCounterpart } from '../live-counterpart.ts';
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
import { labelFindings, labelSource } from '../../claims/labels.ts';
import { cite, sentence } from '../../text/sentence.ts';
import { formatFindings } from '../findings-text.ts';
import type { LoadCatalog } from '../../search/catalog.ts';
import type { Finding } from '../check-types.ts';

const MAX_CLIENTS = 1_000;
const MAX_MILLIS = 60_000;
const COUNTERPART_PAGE = 'counterpart.html';
const DEFAULT_FAULTS: readonly string[] = ['partition', 'pause', 'crash'];
const FAULT_KINDS = LIVE_FAULTS.map(({ kind }) => kind);
const STORE_NAMES = STORES.map(({ name }) => name);

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--setting <name>', help: "store configuration (default: the store's first; --doctor lists them)" },
  {
    flags: '--faults <kinds>',
    help: `none, or a comma-separated list of ${FAULT_KINDS.join(', ')} (default: ${DEFAULT_FAULTS.join(', ')}, or the faults that the setting targets)`,
  },
  {
    flags: '--scenario <file>',
    help: 'run the faults in this file against both the store and its simulated counterpart, and compare the results',
  },
  { flags: '--time <length>', help: 'duration of the workload, such as 30s', byDefault: '25s' },
  {
    flags: '--seed <n>',
    help: 'seed for the choice and order of faults; real runs are not otherwise reproducible',
    byDefault: '1',
  },
  { flags: '--clients <n>', help: 'number of concurrent clients', byDefault: '6' },
  { flags: '--pace <ms>', help: "mean pause between a client's operations; 0 for none", byDefault: '10' },
  {
    flags: '--out <dir>',
    help: 'directory for the history and, if the run fails, server logs and data',
    byDefault: 'reports/live',
  },
  { flags: '--open', help: 'open the report in a browser' },
  { flags: '--proxies', help: 'cut links with loopback proxies even if network namespaces are available' },
  {
    flags: '--go-overlay <dir>',
    help: 'write the overlay files that give a Go server an adjustable clock (`go build -overlay`), and print their path',
  },
  { flags: '--doctor', help: 'show which prerequisites are installed and how to get the missing ones' },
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

export function addLive(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('live')
    .summary('run a real store on this machine under faults')
    .description(
      'Starts a real store as local processes and drives it with real clients while cutting links and pausing or ' +
        'killing processes. Then heals all faults, performs final reads and checks the history. Requires neither ' +
        'root nor containers.',
    )
    .argument('[store]', `${STORE_NAMES.join(', ')}, or a file that exports a custom store`);
  addOptions(command, OPTIONS).action(async (name: string | undefined, flags: LiveFlags) => {
    exit(await (flags.doctor === true ? describeMachine(name, terminal) : live(load, name, flags, terminal)));
  });
}

async function describeMachine(name: string | undefined, terminal: Terminal): Promise<number> {
  const stores = name === undefined ? STORES : [await storeNamed(name)];
  terminal.out(`${examine(stores).join('\n')}\n`);
  return 0;
}

async function live(
  load: LoadCatalog,
  name: string | undefined,
  flags: LiveFlags,
  terminal: Terminal,
): Promise<number> {
  if (flags.goOverlay !== undefined) {
    terminal.out(`${writeGoOverlay(flags.goOverlay)}\n`);
    return 0;
  }
  if (name === undefined) throw new UsageError(`missing store: expected ${STORE_NAMES.join(', ')}, or a file.`);
  const store = await storeNamed(name);
  const missing = missingFor(store);
  if (missing.length > 0) throw new UsageError(`${store.name} requires ${missing.join(', ')}.`);
  const startedAt = Date.now();
  const requested = parseFlags(store, flags, {
    log: (line) => terminal.err(`${((Date.now() - startedAt) / 1000).toFixed(1).padStart(6)} s  ${line}\n`),
    signal: AbortSignal.any([terminal.signal, signalFromOutside()]),
  });
  const counterpart =
    flags.scenario === undefined
      ? undefined
      : new LiveCounterpart((await load()).systems, store, requested.setting, flags.scenario);
  const options = counterpart === undefined ? requested : { ...requested, ...counterpart.faultsFor(requested) };
  // Absolute, since Node's recursive `mkdir` never returns if the current folder has been removed.
  const folder = resolve(flags.out, `${store.name}-${options.setting}`);
  prepareDirectory(folder);
  if (isInsideNamespaces()) return runAndCheck(load, store, options, counterpart, folder, terminal);
  const reason = flags.proxies === true ? '--proxies is set' : whyNoNamespaces();
  if (reason !== undefined) terminal.err(`cutting links with proxies instead of network namespaces: ${reason}\n`);
  const code = await (reason === undefined
    ? runInsideNamespaces(terminal.signal)
    : runAndCheck(load, store, options, counterpart, folder, terminal));
  const page = counterpart === undefined ? historyPageName(`${store.name}-${options.setting}`) : COUNTERPART_PAGE;
  if (flags.open === true) openInBrowser(join(folder, page));
  return code;
}

/** Opens a page in the browser. Failure is ignored, since the path has been printed. */
function openInBrowser(file: string): void {
  const opener = process.platform === 'darwin' ? 'open' : 'xdg-open';
  spawn(opener, [file], { detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}

function parseFlags(store: Store, flags: LiveFlags, hooks: Pick<LiveOptions, 'log' | 'signal'>): LiveOptions {
  if (flags.faults !== undefined && flags.scenario !== undefined)
    throw new UsageError('--faults and --scenario are mutually exclusive.');
  const settings = Object.keys(store.settings ?? { default: undefined });
  const setting =
    flags.setting === undefined ? settings[0]! : parseName(`${store.name} setting`, flags.setting, settings);
  const kinds = flags.faults?.split(',') ?? store.settings?.[setting]?.faults ?? DEFAULT_FAULTS;
  const faults = kinds.filter((kind) => kind !== 'none').map((kind) => parseName('fault', kind, FAULT_KINDS));
  return {
    ...hooks,
    setting,
    runMillis: parseDuration('--time', flags.time),
    seed: parseSeed('--seed', flags.seed),
    clients: parseCount('--clients', flags.clients, MAX_CLIENTS),
    paceMillis: flags.pace === '0' ? 0 : parseCount('--pace', flags.pace, MAX_MILLIS),
    faults: LIVE_FAULTS.filter(({ kind }) => faults.includes(kind)),
  };
}

async function runAndCheck(
  load: LoadCatalog,
  store: Store,
  options: LiveOptions,
  counterpart: LiveCounterpart | undefined,
  folder: string,
  terminal: Terminal,
): Promise<number> {
  const { setting, log, signal } = options;
  const nodes = store.nodes ?? 3;
  log(`${store.name}, ${setting}: ${nodes === 1 ? '1 node is' : `${nodes} nodes are`} starting`);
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
    const findings = await report(load, `${store.name}-${setting}`, run, folder, terminal);
    if (counterpart !== undefined)
      reportCounterpart(store.name, counterpart.compare(run.history, findings), folder, terminal);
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

/** Checks a run, and writes its history and report page. */
async function report(
  load: LoadCatalog,
  name: string,
  run: LiveRun,
  folder: string,
  terminal: Terminal,
): Promise<readonly Finding[]> {
  const path = join(folder, 'history.jsonl');
  await writeHistory(path, run.history);
  // The elements of a set have no keys; the check of the spec reports missing ones.
  const commits = run.checkOptions.spec === 'set' ? undefined : checkCommitsOf(run.history);
  const { evaluate, claim } = await chooseCheck(run.checkOptions, load);
  const checked = evaluate(run.history);
  const weighed = [
    ...(commits === undefined ? [] : [commits]),
    // The history of a live run cannot show every guarantee of the Kafka workload.
    ...checked.filter(({ verdict }) => run.checkOptions.workload !== 'kafka' || verdict.verdict !== 'vacuous'),
  ].map((finding) => markVacuous(finding, run.whyVacuous));
  const findings = labelFindings(weighed, labelSource(run.history));
  for (const reason of run.skipped) terminal.err(`skipped ${reason}\n`);
  terminal.out(formatFindings(path, findings));
  const page = await writeHistoryPage(folder, {
    name,
    history: run.history,
    guarantees: findings,
    claim: { ...claim, guarantees: [NO_LOST_COMMIT, ...claim.guarantees] },
    command: `capcheck check ${path} ${flagsOf(run.checkOptions)}`,
    ...(run.checkOptions.spec === undefined ? {} : { spec: run.checkOptions.spec as SpecName }),
  });
  terminal.err(`page: ${page}\n`);
  return findings;
}

/** Prints the differences between a store and its model, and writes the comparison page. */
function reportCounterpart(store: string, comparison: Comparison, folder: string, terminal: Terminal): void {
  const differences = differencesOf(comparison);
  const lines = differences.length === 0 ? ['no differences'] : differences;
  terminal.out([`${store} and its model ${comparison.system}:`, ...lines.map((line) => `  ${line}`), ''].join('\n'));
  writeAtomically(join(folder, COUNTERPART_PAGE), counterpartPage(store, comparison));
  terminal.err(`side by side: ${join(folder, COUNTERPART_PAGE)}\n`);
}

/** Formats a check as flags of `capcheck check`. */
function flagsOf(checkOptions: WorkloadCheck): string {
  return Object.entries(checkOptions)
    .map(([flag, value]) => (value === true ? `--${flag}` : `--${flag} ${value}`))
    .join(' ');
}

/**
 * Summarizes all lost writes in one anomaly: their number, the interval of their times, and the first one. Undefined if
 * nothing was written under keys.
 */
function checkCommitsOf(history: History): Finding | undefined {
  const name = NO_LOST_COMMIT.name;
  const verdict = NO_LOST_COMMIT.check(history);
  if (verdict.verdict === 'vacuous') return undefined;
  const lost = verdict.verdict === 'violated' ? verdict.anomalies.filter(({ kind }) => kind === 'lost-commit') : [];
  const [first] = lost;
  if (verdict.verdict !== 'violated' || first === undefined) return { name, verdict };
  const times = lost.map(({ operations }) => history.operations[operations[0]!]!.time).toSorted((a, b) => a - b);
  const [from, to] = [cite.time(times[0]!), cite.time(times.at(-1)!)];
  const when = lost.length === 1 ? sentence`at ${from}` : sentence`between ${from} and ${to}`;
  const { parts, message } =
    sentence`Lost ${cite.count(lost.length, 'acknowledged write')}, written ${when}. First: ${first}`;
  return { name, verdict: { ...verdict, anomalies: [{ ...first, parts, message, count: lost.length }] } };
}

/** Changes `holds` to `vacuous` for a run that did not test the guarantee. */
function markVacuous(finding: Finding, whyVacuous: string | undefined): Finding {
  const { verdict, exercised } = finding.verdict;
  if (verdict !== 'holds' || whyVacuous === undefined) return finding;
  return { ...finding, verdict: { verdict: 'vacuous', exercised, reason: whyVacuous } };
}

async function storeNamed(name: string): Promise<Store> {
  if (/[./\\]/.test(name)) return loadStore(name);
  const known = parseName('store', name, STORE_NAMES);
  return STORES.find((store) => store.name === known)!;
}
