// The files of a live run. A real run cannot be repeated exactly, so they are all that is left of a failure.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { groupBy } from '../group-by.ts';
import { writeHistory } from '../history/write.ts';
import type { LivePlan, LiveRun } from '../live/live-run.ts';
import { MAX_OUTPUT_LINES } from '../report/case/traffic.tsx';
import { writeHistoryPage } from '../report/write-report.ts';
import { writeCase } from '../search/case-file.ts';
import { signaturesOf } from '../search/shrink/signature.ts';
import type { OutputLine } from '../text/output-lines.ts';
import { clipped, instantText } from '../text/plain-text.ts';
import { NANOS_PER_MICRO } from '../units.ts';
import { writeAtomically } from '../write-atomically.ts';
import { claimOf, type LiveVerdict } from './check-run.ts';
import type { LiveRunResult } from './live-result.ts';
import { notesOn } from './live-text.ts';
import { liveCaseCommand, type OpenedTest, titleOf } from './open-test.ts';
import { describeSkipped } from '../claims/claim-result.ts';

export type EvidencePaths = Pick<LiveRunResult, 'directory' | 'caseFile' | 'page'>;

/** A run with its verdicts. */
export interface CheckedLiveRun extends LiveRun {
  readonly test: OpenedTest;
  readonly plan: LivePlan;
  readonly verdict: LiveVerdict;
}

const CASE_FILE = 'case.json';
const PASS_MARKER = 'passed';
const MAX_LINE_LENGTH = 500;
/** The share of an excerpt that follows the violation. */
const LINES_AFTER = MAX_OUTPUT_LINES / 10;

/** The folder of a run. */
export interface ReservedFolder {
  readonly directory: string;
  /** The folders of the runs that had passed when it began. Those of concurrent runs are not among them. */
  readonly earlierPasses: readonly string[];
}

/**
 * Creates a new folder for a run, such as `seed-3` or `seed-3.2`, and saves the plan in it. So no run overwrites another,
 * not even one in another process, and the plan survives if this process is killed.
 */
export function reserveFolder(parent: string, plan: LivePlan): ReservedFolder {
  // Absolute, since Node's recursive `mkdir` never returns if the working directory has been removed.
  mkdirSync(resolve(parent), { recursive: true });
  const earlierPasses = readdirSync(parent)
    .map((name) => join(parent, name))
    .filter(hasPassed);
  for (let attempt = 1; ; attempt++) {
    const directory = join(parent, `seed-${plan.seed}${attempt === 1 ? '' : `.${attempt}`}`);
    try {
      mkdirSync(directory);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EEXIST') continue;
      throw error;
    }
    writeCase(join(directory, CASE_FILE), { format: 'capcheck-case/1', plan });
    return { directory, earlierPasses };
  }
}

function hasPassed(directory: string): boolean {
  return existsSync(join(directory, PASS_MARKER));
}

/**
 * Completes the folder of a run. A run that holds removes the earlier ones that did. If the folder cannot be written to,
 * for example on a full disk, all files go to a temporary folder. Never throws.
 */
export async function saveEvidence(
  { directory, earlierPasses }: ReservedFolder,
  run: CheckedLiveRun,
  warn: (message: string) => void,
): Promise<EvidencePaths> {
  const saveInPlace = async (): Promise<EvidencePaths> => {
    const paths = await writeFiles(directory, run);
    if (run.verdict.verdict !== 'holds') return paths;
    // Another process may have removed one of them, and given its name to a new run.
    for (const earlier of earlierPasses) if (hasPassed(earlier)) rmSync(earlier, { recursive: true, force: true });
    writeAtomically(join(directory, PASS_MARKER), '');
    return paths;
  };
  for (const save of [saveInPlace, () => writeFiles(temporaryFolderWith(run.logs), run)])
    try {
      return await save();
    } catch (error) {
      warn(`could not save the run: ${error instanceof Error ? error.message : String(error)}`);
    }
  return { directory: null, caseFile: null, page: null };
}

function temporaryFolderWith(logs: readonly OutputLine[]): string {
  const directory = mkdtempSync(join(tmpdir(), 'capcheck-run-'));
  mkdirSync(join(directory, 'logs'));
  for (const [node, lines] of groupBy(logs, (line) => line.node)) {
    const texts = lines.map(({ micros, text }) => `${instantText(micros * NANOS_PER_MICRO)} ${text}\n`);
    writeAtomically(join(directory, 'logs', `${node}.log`), texts.join(''));
  }
  return directory;
}

async function writeFiles(directory: string, run: CheckedLiveRun): Promise<EvidencePaths> {
  const { test, plan, history, logs, ending, verdict } = run;
  const caseFile = join(directory, CASE_FILE);
  const [expected] = signaturesOf(verdict);
  await writeHistory(join(directory, 'history.jsonl'), history);
  writeCase(caseFile, { format: 'capcheck-case/1', plan, ...(expected && { expected }) });
  const page = await writeHistoryPage(directory, {
    name: titleOf(test.name, test.setting),
    history,
    guarantees: verdict.guarantees,
    claim: claimOf(test, ending),
    command: liveCaseCommand('replay', caseFile, test),
    live: {
      notes: [
        ...notesOn([{ ...verdict, ending }], test.expect ?? null),
        ...describeSkipped(verdict.skippedFaults),
        ...(verdict.caveats ?? []),
      ],
      output: excerptOf(run),
      outputLines: logs.length,
    },
  });
  return { directory, caseFile, page };
}

/** The output that leads up to the first operation of the violation or, without one, to the end. */
function excerptOf({ logs, history, verdict: { guarantees } }: CheckedLiveRun): readonly OutputLine[] {
  const [cited = []] = guarantees.flatMap(({ verdict }) =>
    verdict.verdict === 'violated' ? [verdict.anomalies[0].operations] : [],
  );
  const nanos = history.operations[cited.reduce((a, b) => Math.min(a, b), Infinity)]?.time ?? Infinity;
  const before = logs.filter(({ micros }) => micros * NANOS_PER_MICRO <= nanos).length;
  return logs
    .toSorted((a, b) => a.micros - b.micros)
    .slice(0, Math.max(MAX_OUTPUT_LINES, before + LINES_AFTER))
    .slice(-MAX_OUTPUT_LINES)
    .map((line) => ({ ...line, text: clipped(line.text, MAX_LINE_LENGTH) }));
}
