import type { Command } from 'commander';
import { spawn } from 'node:child_process';
import type { Attempt } from '../../live-search/attempt.ts';
import { type OpenedTest, openSettings, openTest } from '../../live-search/open-test.ts';
import { DEFAULT_DIRECTORY, plannerOf, sessionOf } from '../../live-search/run-live-test.ts';
import { runSeeds } from '../../live-search/run-plans.ts';
import { writeGoOverlay } from '../../live/clocks.ts';
import { examine } from '../../live/doctor.ts';
import { LIVE_KINDS, type LiveKind } from '../../live/fault-kinds.ts';
import { STORE_NAMES } from '../../live/stores/catalogue.ts';
import type { LoadCatalog } from '../../search/catalog.ts';
import { ScenarioFile } from '../../search/scenario-file.ts';
import { describeSystem } from '../../service/harness/system-of.ts';
import {
  addOptions,
  chooseSeeds,
  type OptionEntry,
  parseCount,
  parseDuration,
  parseName,
  UsageError,
} from '../arguments.ts';
import { prepareDirectory } from '../campaign-options.ts';
import { LiveCounterpart } from '../live-counterpart.ts';
import { progressOn, reportLive } from '../live-report.ts';
import { chooseReporters, REPORTER_OPTIONS, type ReporterOptions } from '../reporter-options.ts';
import type { Terminal } from '../terminal.ts';

const MAX_CLIENTS = 1_000;
const MAX_PACE_MILLIS = 60_000;

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--setting <name>', help: 'an export of the test file (default: its default export; --doctor lists them)' },
  {
    flags: '--faults <kinds>',
    help: `none, or a comma-separated list of ${LIVE_KINDS.join(', ')} (default: the test's)`,
  },
  {
    flags: '--scenario <file>',
    help: 'inject the faults in this file; if it names a simulated system, also run it there and compare the results',
  },
  {
    flags: '--time <length>',
    help: "duration of each run, such as 30s (default: the test's, usually 45s); a run of over a minute stops at the first violation",
  },
  { flags: '--seed <n>', help: 'a single seed, which determines the faults and the operations (default: 1)' },
  { flags: '--seeds <a..b>', help: 'run each seed of this inclusive range, until the first violation' },
  { flags: '--clients <n>', help: "number of concurrent clients (default: the test's)" },
  { flags: '--pace <ms>', help: "mean pause between a client's operations; 0 for none (default: the test's)" },
  { flags: '--out <dir>', help: 'directory for histories, logs, case files and pages', byDefault: DEFAULT_DIRECTORY },
  { flags: '--open', help: 'open the page of the last run in a browser' },
  ...REPORTER_OPTIONS,
  { flags: '--proxies', help: 'cut links with loopback proxies even if network namespaces are available' },
  {
    flags: '--go-overlay <dir>',
    help: 'write the overlay files that give a Go server an adjustable clock (`go build -overlay`), and print their path',
  },
  { flags: '--doctor', help: 'list the settings, and show how to install missing prerequisites' },
];

interface LiveFlags extends ReporterOptions {
  readonly module?: string;
  readonly setting?: string;
  readonly faults?: string;
  readonly scenario?: string;
  readonly time?: string;
  readonly seed?: string;
  readonly seeds?: string;
  readonly clients?: string;
  readonly pace?: string;
  readonly out: string;
  readonly open?: true;
  readonly proxies?: true;
  readonly doctor?: true;
  readonly goOverlay?: string;
}

export function addLive(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('live')
    .summary('run real servers on this machine under faults')
    .description(
      'Starts the nodes of a test as local processes, and runs its workload while cutting links and pausing or ' +
        'killing processes. Then ends all faults, performs the final operations and checks the history. Requires ' +
        'neither root nor containers.',
    )
    .argument('[test]', `the path of a test file, or a bundled store: ${STORE_NAMES.join(', ')}`);
  addOptions(command, OPTIONS).action(async (given: string | undefined, flags: LiveFlags) => {
    if (given !== undefined && flags.module !== undefined)
      throw new UsageError(`${given} and --module are mutually exclusive.`);
    const source = given ?? flags.module;
    if (flags.goOverlay !== undefined) terminal.out(`${writeGoOverlay(flags.goOverlay)}\n`);
    else if (flags.doctor === true) await describeMachine(source, terminal);
    else if (source === undefined)
      throw new UsageError(`missing test: expected a file, or one of ${STORE_NAMES.join(', ')}.`);
    else exit(await live(source, flags, load, terminal));
  });
}

async function describeMachine(source: string | undefined, terminal: Terminal): Promise<void> {
  const tests = await Promise.all((source === undefined ? STORE_NAMES : [source]).map(openSettings));
  terminal.out(`${examine(tests).join('\n')}\n`);
}

async function live(source: string, flags: LiveFlags, load: LoadCatalog, terminal: Terminal): Promise<number> {
  if (flags.faults !== undefined && flags.scenario !== undefined)
    throw new UsageError('--faults and --scenario are mutually exclusive.');
  const seeds = chooseSeeds(flags, '1');
  const durationMillis = flags.time === undefined ? undefined : parseDuration('--time', flags.time);
  const faults = flags.faults === undefined ? undefined : parseFaults(flags.faults);
  const reporters = chooseReporters(flags);
  const test = withLoad(await openTest(source, flags.setting), flags);
  const systems = flags.scenario === undefined ? [] : (await load()).systems;
  const scenario =
    flags.scenario === undefined ? undefined : ScenarioFile.read([...systems, describeSystem(test)], flags.scenario);
  const counterpart = scenario && LiveCounterpart.of(systems, test, scenario);
  const session = sessionOf(test, {
    directory: flags.out,
    proxies: flags.proxies,
    signal: terminal.signal,
    onProgress: progressOn(terminal),
  });
  const planOf =
    counterpart?.plannerOf(session, durationMillis) ?? plannerOf(session, { durationMillis, faults, scenario });
  prepareDirectory(flags.out);
  let last: Attempt | undefined;
  const result = await runSeeds(session, seeds, planOf, (attempt) => (last = attempt));
  const code = reportLive(result, reporters, terminal);
  const page = last && ((result.interrupted ? undefined : counterpart?.report(last, terminal)) ?? last.result.page);
  if (flags.open === true && page) openInBrowser(page);
  return code;
}

function withLoad(test: OpenedTest, { clients, pace }: LiveFlags): OpenedTest {
  return {
    ...test,
    ...(clients !== undefined && { clients: parseCount('--clients', clients, MAX_CLIENTS) }),
    ...(pace !== undefined && {
      live: { ...test.live, paceMillis: pace === '0' ? 0 : parseCount('--pace', pace, MAX_PACE_MILLIS) },
    }),
  };
}

function parseFaults(given: string): readonly LiveKind[] {
  return given === 'none' ? [] : given.split(',').map((kind) => parseName('fault', kind, LIVE_KINDS));
}

/** Opens a page in the browser. Failure is ignored, since the path has been printed. */
function openInBrowser(file: string): void {
  const opener = process.platform === 'darwin' ? 'open' : 'xdg-open';
  spawn(opener, [file], { detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}
