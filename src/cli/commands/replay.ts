import { caseCommand } from '../../text/plain-text.ts';
import type { Command } from 'commander';
import { type Score, scoreRuns } from '../../claims/scorecard.ts';
import { writeHistory } from '../../history/write.ts';
import { knownSystems } from '../../models/registry.ts';
import type { ReportedFailure } from '../../report/case/case-view.ts';
import type { ResultEntry } from '../../reporters/json.ts';
import { describeFailure } from '../../reporters/text/failure-text.ts';
import { nameSetting } from '../../reporters/text/reproduce.ts';
import { formatScore } from '../../reporters/text/scorecard.ts';
import { CaseError, type CaseFile, caseOf, isEdited, writeCase } from '../../search/case-file.ts';
import { codeVersion } from '../../search/code-version.ts';
import { drawPlan } from '../../search/draw-plan.ts';
import { explanationBeside } from '../../search/explain/explanation.ts';
import { countMarks } from '../../search/mark-counts.ts';
import { findDivergence, type Trail } from '../../search/replay.ts';
import { type JudgedRun, runPlan } from '../../search/run-plan.ts';
import type { ShrunkFrom } from '../../search/shrink/shrunk-from.ts';
import { writeWhole } from '../../write-whole.ts';
import { addOptions, type OptionEntry, parseSeed, UsageError } from '../arguments.ts';
import { openCase, runCase } from '../failing-case.ts';
import { chooseSettings, PLAN_OPTIONS, type PlanOptions } from '../plan-options.ts';
import { EXIT_INTERNAL, exitCodeOf, type Terminal } from '../terminal.ts';

interface ReplayOptions extends PlanOptions {
  readonly seed?: string;
  readonly history?: string;
  readonly case?: string;
  readonly trace?: string;
  readonly json?: true;
}

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--seed <n>', help: 'run a system from this seed, rather than a case file' },
  ...PLAN_OPTIONS,
  {
    flags: '--case <file>',
    help: 'write the run as a case file, for `capcheck shrink` and `explain`; the file of CASE itself records it anew',
  },
  { flags: '--history <file>', help: 'write the history, one operation a line' },
  {
    flags: '--trace <file>',
    help: 'write every message as a line of JSON: when it was sent, and when it arrived or was lost',
  },
  { flags: '--json', help: 'print one JSON document' },
];

/** Adds `capcheck replay`. */
export function addReplay(program: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = program
    .command('replay')
    .summary('run a case, or a seed, again')
    .description(
      'Runs a case again and compares every event with what was recorded; from a seed, runs twice and compares the two. ' +
        'Where the run differs, it says from which events on. That is an internal fault, exit 255, unless another version of the ' +
        'code recorded the case, or its plan was edited.',
    )
    .argument('<case|system>', 'path of a case file, or with --seed the name of a system');
  addOptions(command, OPTIONS).action(async (subject: string, options: ReplayOptions) => {
    exit(await replay(subject, options, terminal));
  });
}

/** A plan to run again, with the recorded digests. */
interface Subject {
  readonly run: (options: { readonly trace: boolean }) => JudgedRun;
  readonly expected: Trail;
  /** Why the run may differ from the recorded one, as a sentence. */
  readonly excuse?: string | undefined;
  /** The record of shrinking, if the case was shrunk. */
  readonly shrunk?: ShrunkFrom | undefined;
}

function shrunkOf(shrunk: ShrunkFrom | undefined): { readonly shrunk?: ShrunkFrom } {
  return shrunk === undefined ? {} : { shrunk };
}

async function replay(name: string, options: ReplayOptions, terminal: Terminal): Promise<number> {
  const { run, expected, excuse, shrunk } =
    options.seed === undefined ? fromCase(name, options) : fromSeed(name, options.seed, options);
  const judged = run({ trace: options.trace !== undefined });
  const divergence = findDivergence(expected, judged.run);
  if (options.case !== undefined) writeCase(options.case, { ...caseOf(judged), ...shrunkOf(shrunk) });
  if (options.history !== undefined) await writeHistory(options.history, judged.run.history);
  if (options.trace !== undefined) writeTrace(options.trace, judged);
  if (divergence !== undefined) {
    const { firstEvent, lastEvent } = divergence;
    if (options.seed === undefined && judged.run.digest === expected.digest && judged.run.events !== expected.events)
      throw new CaseError(
        name,
        `field "events" is ${expected.events}, but the run of its digest has ${judged.run.events}.`,
      );
    terminal.err(
      `capcheck: the run differs from the recorded one (digest ${judged.run.digest}, not ${expected.digest}): ` +
        `the first difference is among events ${firstEvent} to ${lastEvent}.${excuse === undefined ? '' : ` ${excuse}`}\n`,
    );
    if (excuse === undefined) return EXIT_INTERNAL;
  }
  const known = options.seed === undefined ? explanationBeside(name) : {};
  print({ ...judged, ...shrunkOf(shrunk), ...known }, options, divergence === undefined, terminal);
  const kept = options.case ?? (options.seed === undefined ? name : undefined);
  if (options.json !== true && judged.result.judgement.verdict === 'violated' && kept !== undefined)
    terminal.out(`${nextStep(kept, shrunk)}\n`);
  return exitCodeOf(judged.result.judgement.verdict);
}

/** The next command for a failing case: `shrink`, then `explain`. */
function nextStep(path: string, shrunk: ShrunkFrom | undefined): string {
  const command = shrunk === undefined ? 'shrink' : 'explain';
  return `${command}: ${caseCommand(command, path)}`;
}

function fromCase(path: string, options: ReplayOptions): Subject {
  if (knownSystems().some(({ name }) => name === path))
    throw new UsageError(`a replay of ${path} needs a seed, as in: capcheck replay ${path} --seed 1.`);
  const given = [
    ['--variant', options.variant],
    ['--faults', options.faults],
    ['--scenario', options.scenario],
    ['--ops', options.ops],
    ['--past-contract', options.pastContract],
  ];
  const [flag] = given.find(([, value]) => value !== undefined) ?? [];
  if (typeof flag === 'string') throw new UsageError(`${flag} goes with --seed; a case file has its own plan.`);
  const recorded = openCase(path);
  return {
    run: (how) => runCase(path, recorded, how),
    expected: recorded,
    excuse: excuseOf(recorded),
    shrunk: recorded.shrunk,
  };
}

function excuseOf(recorded: CaseFile): string | undefined {
  if (recorded.codeVersion !== codeVersion())
    return `It was recorded by code version ${recorded.codeVersion}; this is ${codeVersion()}.`;
  return isEdited(recorded) === true ? 'Its plan was edited.' : undefined;
}

/** Runs the plan twice and compares both runs, since there is no recorded one. */
function fromSeed(system: string, seed: string, options: ReplayOptions): Subject {
  const [setting, ...others] = chooseSettings([system], options);
  if (setting === undefined || others.length > 0)
    throw new UsageError(
      'a replay from a seed needs --faults PRESET, as `capcheck list` shows them, or --past-contract.',
    );
  const plan = drawPlan({ ...setting, seed: parseSeed('--seed', seed) });
  return { run: (how) => runPlan(plan, how), expected: runPlan(plan).run };
}

function writeTrace(path: string, { run }: JudgedRun): void {
  writeWhole(path, (run.trace?.messages ?? []).map((message) => `${JSON.stringify(message)}\n`).join(''));
}

function print(judged: ReportedFailure & JudgedRun, options: ReplayOptions, isSame: boolean, terminal: Terminal): void {
  const { result, run } = judged;
  const score = scoreRuns([result]);
  if (options.json === true) {
    terminal.out(`${JSON.stringify(composeReplay(judged, score, isSame), undefined, 2)}\n`);
    return;
  }
  const past =
    result.pastContract === null ? '' : ' This is past the contract: the system never promised to survive it.';
  terminal.out(`${formatScore(`${nameSetting(result)}, seed ${result.seed}`, score)}\n`);
  if (result.judgement.verdict === 'violated') terminal.out(`${describeFailure(judged)}\n`);
  const same = isSame ? 'the same run as before' : 'another run than before';
  terminal.out(`${same}: ${run.events} events, digest ${run.digest}.${past}\n`);
}

/** The output of `capcheck replay --json`: like that of `run`, for one run. */
export interface ReplayDocument {
  readonly verdict: ResultEntry['verdict'];
  readonly codeVersion: string;
  /** Whether the run is equal to the recorded one. */
  readonly isSameRun: boolean;
  readonly digest: string;
  readonly events: number;
  readonly results: readonly ResultEntry[];
}

function composeReplay({ run, result }: JudgedRun, score: Score, isSameRun: boolean): ReplayDocument {
  const { digest, events } = run;
  const { system, variant, preset, pastContract, seed } = result;
  const setting = { system, variant, preset, pastContract, seeds: { first: seed, last: seed } };
  const entry = { ...setting, ...score, marks: countMarks([result]), failures: [] };
  return { verdict: score.verdict, codeVersion: codeVersion(), isSameRun, digest, events, results: [entry] };
}
