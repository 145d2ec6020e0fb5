// `replay` and `shrink` for the case of a live run.
import { isDeepStrictEqual } from 'node:util';
import type { LiveSession } from '../live-search/attempt.ts';
import { describeViolations } from '../live-search/live-text.ts';
import { isStore, liveCaseCommand, openTest } from '../live-search/open-test.ts';
import { requireFaults, sessionOf } from '../live-search/run-live-test.ts';
import { describePlan, repeatPlan } from '../live-search/run-plans.ts';
import { type LiveShrunk, shrinkLive } from '../live-search/shrink-live.ts';
import type { LivePlan } from '../live/live-run.ts';
import { faultText } from '../report/faults.ts';
import { CaseError, type LiveCase, writeCase } from '../search/case-file.ts';
import { shrunkFrom } from '../search/shrink/shrunk-from.ts';
import { topologyOf } from '../service/harness/system-of.ts';
import { guaranteesOf } from '../service/harness/untested-operations.ts';
import { countOf, durationText } from '../text/plain-text.ts';
import { parseCount, parseDuration, parseName, UsageError } from './arguments.ts';
import { progressOn, reportLive } from './live-report.ts';
import { chooseReporters } from './reporter-options.ts';
import { EXIT_INCOMPLETE, EXIT_INTERRUPTED, exitCodeOf, type Terminal } from './terminal.ts';

/** The flags of both commands that apply to a live case. */
export interface LiveCaseFlags {
  readonly module?: string;
  readonly attempts?: string;
  readonly timeLimit?: string;
  readonly guarantee?: string;
  readonly json?: true;
}

const DEFAULT_ATTEMPTS = '3';
const MAX_ATTEMPTS = 1_000;
const DEFAULT_TIME_LIMIT = '10m';

/** Runs the plan of a case several times, and reports how often it failed. */
export async function replayLiveCase(
  path: string,
  content: LiveCase,
  flags: LiveCaseFlags,
  terminal: Terminal,
): Promise<number> {
  const attempts = parseCount('--attempts', flags.attempts ?? DEFAULT_ATTEMPTS, MAX_ATTEMPTS);
  const session = await openSession(path, content, flags, terminal);
  const result = await repeatPlan(session, content.plan, attempts);
  const code = reportLive(result, chooseReporters(flags), terminal);
  if (flags.json === true) return code;
  const failed = result.runs.filter(({ verdict }) => verdict === 'violated').length;
  terminal.out(`\n${failed} of ${countOf(result.runs.length, 'attempt')} violated a guarantee.\n`);
  if (failed > 0 && content.shrunk === undefined)
    terminal.out(`shrink: ${liveCaseCommand('shrink', path, session.test)}\n`);
  return code;
}

const ENDS: Readonly<Record<LiveShrunk['end'], string>> = {
  minimal: 'nothing smaller failed',
  budget: 'the time limit was reached',
  interrupted: 'interrupted',
};

/** Removes faults from a case. The smallest failing plan so far is always in `caseFile`. */
export async function shrinkLiveCase(
  path: string,
  content: LiveCase,
  caseFile: string,
  flags: LiveCaseFlags,
  terminal: Terminal,
): Promise<number> {
  const attempts = parseCount('--attempts', flags.attempts ?? DEFAULT_ATTEMPTS, MAX_ATTEMPTS);
  const limitMillis = parseDuration('--time-limit', flags.timeLimit ?? DEFAULT_TIME_LIMIT);
  const session = await openSession(path, content, flags, terminal);
  const claimed = guaranteesOf(session.test).map(({ name }) => name);
  const wanted = flags.guarantee ?? content.expected?.guarantee;
  if (wanted === undefined) throw new UsageError(`${path} records no violation; name a guarantee with --guarantee.`);
  const guarantee = parseName('guarantee', wanted, claimed);
  const save = (shrunk: LiveShrunk) => {
    const record = shrunkFrom(content.plan, shrunk, shrunk.signature);
    writeCase(caseFile, { format: 'capcheck-case/1', plan: shrunk.plan, expected: shrunk.signature, shrunk: record });
    return record;
  };
  const options = { guarantee, attempts, timeLimit: AbortSignal.timeout(limitMillis), onFailing: save };
  const shrunk = await shrinkLive(session, content.plan, options);
  if (shrunk === undefined) {
    if (terminal.signal.aborted) return EXIT_INTERRUPTED;
    const limit = options.timeLimit.aborted
      ? 'the time limit; raise --time-limit'
      : `${countOf(attempts, 'attempt')}; raise --attempts`;
    terminal.err(`capcheck: ${path} did not violate ${guarantee} within ${limit}, unless the bug is fixed.\n`);
    return EXIT_INCOMPLETE;
  }
  const { plan, run, runs, end } = shrunk;
  const reproduce = liveCaseCommand('replay', caseFile, session.test);
  const document = {
    verdict: run.verdict,
    ...save(shrunk),
    caseFile,
    headline: run.headline,
    page: run.page,
    reproduce,
  };
  const lines = [
    `from ${describePlan(content.plan)} to ${describePlan(plan)}, in ${countOf(runs, 'run')}: ${ENDS[end]}`,
    ...describeFaults(plan),
    '',
    ...describeViolations(run),
    `page: ${run.page}`,
    `case: ${caseFile}`,
    `reproduce: ${reproduce}`,
  ];
  terminal.out(`${flags.json === true ? JSON.stringify(document, undefined, 2) : lines.join('\n')}\n`);
  return end === 'interrupted' ? EXIT_INTERRUPTED : exitCodeOf(run.verdict);
}

function describeFaults({ faults, topology }: LivePlan): readonly string[] {
  return faults.map((fault) => {
    const text = faultText({ kind: fault.kind, value: { ...fault, fault: fault.id } }, topology);
    return `  for ${durationText(fault.durationMicros)}: ${text}`;
  });
}

/** A case only names its test. Code is loaded from `--module`, or from a bundled store. */
async function openSession(
  path: string,
  { plan }: LiveCase,
  { module }: LiveCaseFlags,
  terminal: Terminal,
): Promise<LiveSession> {
  if (module === undefined && !isStore(plan.system))
    throw new CaseError(path, `this is a live run of "${plan.system}"; name its test file with --module FILE.`);
  const test = await openTest(module ?? plan.system, plan.live.setting);
  if (test.name !== plan.system)
    throw new CaseError(path, `this is a run of "${plan.system}", but ${module} defines "${test.name}".`);
  const [planned, actual] = [plan.topology, topologyOf(test)].map(({ servers }) => servers.map(({ name }) => name));
  if (!isDeepStrictEqual(planned, actual))
    throw new CaseError(path, `the plan has the nodes ${planned!.join(', ')}, but the test has ${actual!.join(', ')}.`);
  const session = sessionOf(test, { signal: terminal.signal, onProgress: progressOn(terminal) });
  requireFaults(session, plan);
  return session;
}
