import type { Spec } from '../../checkers/linearizability/spec.ts';
import { convertingErrors } from '../../checkers/linearizability/spec-hints/by-key.ts';
import { knownSecrets } from '../../definition/secrets/known-secrets.ts';
import { Redactor } from '../../definition/secrets/redactor.ts';
import { requireFields, UsageError } from '../../support/errors.ts';
import { existsSync, statSync } from 'node:fs';
import { Readable } from 'node:stream';
import type { CheckJob } from '../../actions/check/check.ts';
import { checkFiles } from '../../actions/check/check-files.ts';
import type { LiveInput } from '../../actions/check/live-input.ts';
import { withProgressLines } from '../../actions/check/still-working.ts';
import { HistoryError } from '../../history/history-error.ts';
import { isEtcdReport, resolveHistoryPath, savedRunsIn } from '../../history/run-folder.ts';
import { isRegularFile, openSource, STANDARD_INPUT } from '../../history/source.ts';
import { exitCodeOf } from '../../report/terminal.ts';
import { CATALOGUE } from '../../workloads/catalogue/catalogue.ts';
import type * as Advice from '../check/advise.ts';
import { type CheckOptions, MissingBoundError } from '../check/check-options.ts';
import { isCustomSpec } from '../check/choose-check.ts';
import { inferCheck } from '../check/infer-check.ts';
import { openLiveInput } from '../check/open-input.ts';
import { prepareJob } from '../check/prepare-job.ts';
import type { FileReadings } from '../check/readings.ts';
import type { CommandDefinition } from '../command.ts';
import { CHECK_OPTIONS } from '../options/check-options.ts';
import type { LoadCatalogue } from '../options/load-systems.ts';
import { optionNames } from '../options/option.ts';
import { refuseFlags } from '../options/table.ts';

export const CHECK: CommandDefinition = {
  description:
    "Checks histories recorded by capcheck or other tools (JSON lines, JSON, CSV, EDN, Jepsen logs) against a workload's " +
    "guarantees, a sequential specification, an isolation level, or a system's claim. With --out, writes an HTML report for each history." +
    `\n\nWorkloads: ${CATALOGUE.map(({ name }) => name).join(', ')}.`,
  argument: [
    '<file...>',
    'history files, or directories that contain a capcheck, Jepsen or Maelstrom run or an etcd robustness report; .gz files are ' +
      'decompressed, and - is standard input, which is checked as it arrives',
  ],
  options: ['workload', 'guarantee', ...optionNames(CHECK_OPTIONS), 'workers', 'out', 'json', 'module'],
  help: { workload: 'the operations and their guarantees (see docs/reference/workloads.md)' },
  examples: [
    'capcheck check run.jsonl --workload lin-kv',
    'capcheck check run.jsonl --spec register           is it linearizable?',
    'capcheck check store/latest --isolation serializable --workload list-append',
    'capcheck check run.jsonl --claim SYSTEM --out reports',
  ],
  tunesV8: true,
  run({ args: files, flags, given, load, terminal }) {
    const options = given as CheckOptions;
    const paths = files
      .flatMap((file) => {
        const runs = savedRunsIn(file);
        return runs.length > 0 ? runs : [file];
      })
      .map((file) => (file === '-' ? STANDARD_INPUT : options.follow ? file : resolveHistoryPath(file)))
      // All client files of an etcd report resolve to the same history.
      .filter((path, i, all) => all.indexOf(path) === i || !isEtcdReport(path));
    const hasSteps = (options.spec ?? options.isolation) !== undefined;
    const text = hasSteps ? 'still checking; --steps limits the search' : 'still checking';
    // The steps of a custom spec may be arbitrarily slow.
    const isLarge = options.follow ?? (mayBeLarge(paths) || isCustomSpec(options.spec ?? ''));
    const redactor = options.showSecrets === true ? undefined : new Redactor(knownSecrets());
    const checked = withProgressLines({ text, isLarge }, async (status) => {
      const input = openLiveInput(paths, options, status);
      const jobs: CheckJob[] = [];
      const readings = new Map<string, () => Promise<FileReadings | undefined>>();
      for (const path of paths) {
        const inferred = await inferCheck(path, options, { load, terminal });
        const onEarlyVerdict = (verdict: string): void => terminal.err(`${path}: ${verdict}\n`);
        let known: Promise<FileReadings | undefined> | undefined;
        readings.set(path, () => (known ??= readingsOf(path, load, input)));
        const environment = { inferred, input, readings: readings.get(path)!, loadSpec, onEarlyVerdict };
        try {
          jobs.push(await prepareJob(path, options, load, environment));
        } catch (error) {
          if (!(error instanceof MissingBoundError)) throw error;
          const advisor = await advisorOn(path, options, environment.readings);
          throw (await advisor?.withBoundAdvice(path, advisor.readings, options, error)) ?? error;
        }
      }
      if (paths.length > 1) refuseFlags(given, ['dot', 'visualize'], 'requires a single history');
      try {
        const code = await checkFiles(jobs, { ...options, threads: flags.workers, redactor }, terminal, input);
        for (const { file } of code === exitCodeOf('unknown') ? jobs.filter((job) => job.doubts().length > 0) : []) {
          const advisor = await advisorOn(file, options, readings.get(file));
          for (const line of (await advisor?.adviseOnFile(file, advisor.readings, options)) ?? [])
            (options.json ? terminal.err : terminal.out)(`${redactor?.learn(line).redact(line) ?? line}\n`);
        }
        return code;
      } catch (error) {
        if (!(error instanceof HistoryError) || error.place.file === undefined) throw error;
        const advisor = await advisorOn(error.place.file, options, readings.get(error.place.file));
        throw (await advisor?.withFileAdvice(advisor.readings, options, error)) ?? error;
      }
    });
    return checked.catch((error: unknown) => {
      throw redactor?.redactError(error) ?? error;
    });
  },
};

/** Undefined for a file that can't be read again. */
async function readingsOf(
  path: string,
  load: LoadCatalogue,
  input: LiveInput | undefined,
): Promise<FileReadings | undefined> {
  const kept = input?.kept;
  if (input === undefined ? !isRegularFile(path) : kept === undefined) return undefined;
  const { FileReadings } = await import('../check/readings.ts');
  return new FileReadings({
    open: (encoding) => openSource(kept === undefined ? path : Readable.from([kept]), undefined, encoding),
    prepare: (flags) => prepareJob(path, flags, load, { loadSpec }),
  });
}

/** Loads what advises on a file that was refused or doubted. That takes further passes, so a pipe or a growing file gets none. */
async function advisorOn(
  path: string,
  options: CheckOptions,
  readingsOfFile: (() => Promise<FileReadings | undefined>) | undefined,
): Promise<(typeof Advice & { readonly readings: FileReadings }) | undefined> {
  const { spec, isolation, workload, claim, maxStaleness, follow } = options;
  const isInferred = (spec ?? isolation ?? workload ?? claim ?? maxStaleness) === undefined;
  if (isInferred || follow === true || path === STANDARD_INPUT || !isRegularFile(path)) return undefined;
  const readings = await readingsOfFile?.();
  return readings && { ...(await import('../check/advise.ts')), readings };
}

/** Below this size, only a search can take long. */
const SMALL_BYTES = 2 * 2 ** 20;

/**
 * Whether the input may be large. Compressed files and pipes are assumed to be. Missing files are ignored here and
 * reported by the reader.
 */
function mayBeLarge(files: readonly string[]): boolean {
  const sizeOf = (file: string): number => {
    if (!existsSync(file)) return 0;
    const stats = statSync(file);
    return stats.isFile() && file !== STANDARD_INPUT && !file.endsWith('.gz') ? stats.size : Infinity;
  };
  return files.reduce((bytes, file) => bytes + sizeOf(file), 0) >= SMALL_BYTES;
}

/** Loads the spec that is the default export of a file. */
async function loadSpec(path: string): Promise<Spec> {
  const { importFile } = await import('../../support/user-code.ts');
  const { placeInUserCode } = await import('../../support/stack-frames.ts');
  const { default: exported } = await importFile(path);
  if (exported === undefined)
    throw new UsageError(
      `${path}: no spec found; expected a default export, as in: export default { name, operations, initial, step };`,
    );
  requireFields(path, 'spec', exported, { name: 'string', operations: 'array', step: 'function' });
  // Convert the spec's TypeErrors, which `checkGuarantees` would otherwise report as an invalid history.
  return convertingErrors(exported as Spec, (error) =>
    error instanceof TypeError ? new UsageError(error.message + placeInUserCode(error)) : error,
  );
}
