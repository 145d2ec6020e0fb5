// Checks a file under each reading that its mapping leaves open. Both the verdict and the advice come from these runs.
import { type CheckJob, fullClaim } from '../../actions/check/check.ts';
import { checkGuarantees } from '../../checkers/core/claims/check-claim.ts';
import type { GuaranteeResult } from '../../checkers/core/claims/claim-result.ts';
import { isPlainObject } from '../../history/canonical.ts';
import { detectFormat } from '../../history/formats/format.ts';
import { History } from '../../history/history.ts';
import { type Fix, HistoryError, type MappingChoice, show } from '../../history/history-error.ts';
import { firstRecords, FREE_FORMATS, inputOf, type OpenedSource, visitOperations } from '../../history/input.ts';
import { fieldNamesOf } from '../../history/mapping/foreign-records.ts';
import { wordOf } from '../../history/mapping/mapping.ts';
import { clientOfRow } from '../../history/mapping/payment-rows.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { statusOfWord } from '../../history/payment-names.ts';
import { proposeMapping } from '../../history/proposals/propose.ts';
import type { Fields } from '../../history/text/values.ts';
import { UsageError } from '../../support/errors.ts';
import { checkCommand, type CheckOptions, splitNames, parsePairs } from './check-options.ts';

export const ROWS_SHOWN = 3;

/** Enough to meet every operation of most files. */
const SAMPLE_RECORDS = 2_000;

/** Each open question multiplies the readings. Beyond this many, the user has to settle some first. */
const MAX_ATTEMPTS = 48;

/** What came of one set of flags. */
export interface Attempt {
  /** Undefined if the file was refused, or some choice is still open. */
  readonly findings?: readonly GuaranteeResult[];
  /** Why there are no findings. */
  readonly problem?: string;
  /** The first rows, as operations. */
  readonly rows: readonly string[];
}

/** Flags that leave nothing open, and what the user confirms by giving them. */
export interface FullReading extends Attempt {
  readonly options: CheckOptions;
  readonly conditions: readonly string[];
}

/** A file that can be read again, with other flags. */
export interface Rereadable {
  readonly open: (encoding: string | undefined) => Promise<OpenedSource>;
  readonly prepare: (options: CheckOptions) => Promise<CheckJob>;
}

export class FileReadings {
  readonly #file: Rereadable;
  readonly #attempts = new Map<string, Attempt & { readonly choice?: MappingChoice }>();

  constructor(file: Rereadable) {
    this.#file = file;
  }

  /** Every way to complete these flags, the likeliest first. Readings that make no difference are left out. */
  async complete(options: CheckOptions): Promise<readonly FullReading[]> {
    const { choice, ...attempt } = await this.attempt(options);
    if (choice !== undefined) return this.under(options, choice);
    const choices = attempt.findings === undefined ? await this.propose(options) : [];
    if (choices.length > 0) return this.#followProposal(options, choices);
    // Without keys, the workload for one register says the same.
    if (options.workload === 'lin-kv' && attempt.findings === undefined) {
      const { workload: _, ...others } = options;
      const single = await this.complete({ spec: 'cas-register', ...others });
      if (single.some(({ findings }) => findings !== undefined)) return single;
    }
    return [{ ...attempt, options, conditions: [] }];
  }

  /** Completes each reading of a choice. */
  async under(
    options: CheckOptions,
    { readings, isTie = false }: MappingChoice,
    complete = (next: CheckOptions, reading: Fix) => this.#completeReading(next, reading),
  ): Promise<readonly FullReading[]> {
    const branches: (readonly FullReading[])[] = [];
    for (const reading of readings) {
      const next = withFix(options, reading);
      const isSame = checkCommand('', next) === checkCommand('', options);
      const found = isSame
        ? [{ ...(await this.attempt(options)), options, conditions: [] }]
        : await complete(next, reading);
      const { condition } = reading;
      branches.push(found.map((one) => (condition ? { ...one, conditions: [condition, ...one.conditions] } : one)));
    }
    const all = branches.flat();
    return isTie || new Set(all.map(verdictsIn)).size > 1 ? all : branches[0]!;
  }

  /** A table of payments has not been read at all until its kind of rows is known. */
  async #completeReading(options: CheckOptions, { flags }: Fix): Promise<readonly FullReading[]> {
    return this.#followProposal(options, flags.rows === undefined ? [] : await this.propose(options));
  }

  /** The file can't be read with half a mapping, so the whole proposal is applied before the next attempt. */
  async #followProposal(
    options: CheckOptions,
    [choice, ...rest]: readonly MappingChoice[],
  ): Promise<readonly FullReading[]> {
    if (choice === undefined || this.#attempts.size >= MAX_ATTEMPTS) return this.complete(options);
    return this.under(options, choice, async (next, reading) =>
      this.#followProposal(
        next,
        reading === choice.readings[0] && reading.flags.rows === undefined ? rest : await this.propose(next),
      ),
    );
  }

  async attempt(options: CheckOptions): Promise<Attempt & { readonly choice?: MappingChoice }> {
    const key = checkCommand('', options);
    if (!this.#attempts.has(key) && this.#attempts.size < MAX_ATTEMPTS)
      this.#attempts.set(key, await this.#run(options));
    return this.#attempts.get(key) ?? { problem: TOO_MANY, rows: [] };
  }

  async #run(options: CheckOptions): Promise<Attempt & { readonly choice?: MappingChoice }> {
    const operations: Operation[] = [];
    const lines: number[] = [];
    try {
      const job = await this.#file.prepare(options);
      const input = await inputOf(await this.#file.open(job.read.encoding), job.read);
      // The line scanner needs Node's Buffer, which a browser lacks.
      const { hasRealTime } = await visitOperations({ ...input, lines: undefined }, job.read, (operation, line) => {
        operations.push(operation);
        lines.push(line);
      });
      const rows = firstRows(operations, lines);
      const [guess] = job.doubts();
      if (guess !== undefined) return { rows, choice: guess.otherwise, problem: guess.advice };
      return {
        rows,
        findings: checkGuarantees(new History(operations, { approximateTime: true, hasRealTime }), fullClaim(job)),
      };
    } catch (error) {
      if (!(error instanceof HistoryError || error instanceof UsageError)) throw error;
      const choice = error instanceof HistoryError ? error.fix : undefined;
      const line = error instanceof HistoryError ? lines[error.place.operation ?? -1] : undefined;
      const { message } = line === undefined ? error : (error as HistoryError).within({ line });
      return { rows: firstRows(operations, lines), problem: message, ...(choice && { choice }) };
    }
  }

  async propose(options: CheckOptions): Promise<readonly MappingChoice[]> {
    const records = this.#attempts.size < MAX_ATTEMPTS ? await this.sample(options) : [];
    // The names of Porcupine's records are known already.
    if (options.renumber === false || records.length === 0 || fieldNamesOf(records[0]!, {}) !== undefined) return [];
    const { read, spec, claim } = await this.#file.prepare(options);
    const operations = spec?.operations ?? Object.keys(claim.operations ?? {});
    return proposeMapping(records, read, operations);
  }

  /** The first records, with the file's own names. There are none unless it is a table or JSON. */
  async sample(options: CheckOptions): Promise<readonly Fields[]> {
    try {
      const { read } = await this.#file.prepare(options);
      const { head, close } = await this.#file.open(read.encoding);
      await close();
      const format = read.format ?? detectFormat(head);
      const records = FREE_FORMATS.includes(format) ? await firstRecords(format, head, read, SAMPLE_RECORDS) : [];
      return records.filter(isPlainObject);
    } catch (error) {
      if (error instanceof HistoryError || error instanceof UsageError) return [];
      throw error;
    }
  }
}

const TOO_MANY = 'too many of its columns are unexplained; name them with --map or --ignore-field';

/** The verdicts of a reading as one text, for comparisons. */
export function verdictsIn({ findings }: Attempt): string {
  return findings?.map(({ verdict }) => verdict.verdict).join() ?? 'refused';
}

function withFix(options: CheckOptions, { flags: { map, rename, ignoreField, ...others } }: Fix): CheckOptions {
  const merged = (given: readonly string[] = [], added: object): readonly string[] => {
    const pairs = new Map([...parsePairs('', given, ''), ...Object.entries(added)]);
    return [[...pairs].map((pair) => pair.join('=')).join()];
  };
  return {
    ...options,
    ...others,
    ...(map && Object.keys(map).length > 0 && { map: merged(options.map, map) }),
    ...(rename && { rename: merged(options.rename, rename) }),
    ...(ignoreField && {
      ignoreField: [[...new Set([...splitNames(options.ignoreField ?? []), ...ignoreField])].join()],
    }),
  };
}

/** Describes the operations that begin on the first lines, whatever their order in time. */
function firstRows(operations: readonly Operation[], lines: readonly number[]): readonly string[] {
  const invocations = [...operations.keys()].filter((i) => operations[i]!.type === 'invoke');
  const first = invocations.sort((a, b) => lines[a]! - lines[b]!).slice(0, ROWS_SHOWN);
  return first.map((position) => {
    const { process, client = `client ${process}`, f, key, value } = operations[position]!;
    const end = operations.find((other, i) => i > position && other.process === process);
    const line = lines[position]!;
    if (client === clientOfRow(line)) return `line ${line}: ${f}(${fieldsText(value as Fields)}) → ${statusText(end!)}`;
    const call = `${f}(${value === null ? '' : show(value)})${key === undefined ? '' : ` on key ${show(key)}`}`;
    const outcome = end?.type === 'ok' ? `ok, ${show(end.value)}` : (end?.type ?? 'no completion');
    return `line ${line}: ${String(client)}: ${call} → ${outcome}`;
  });
}

/** What became of the payment in a row. */
function statusText({ type, value }: Operation): string {
  if (type !== 'ok') return type === 'fail' ? 'failed' : 'unknown';
  const word = wordOf((value as Fields)['status'] ?? 'succeeded');
  return statusOfWord(word) ?? word;
}

export function fieldsText(record: Fields): string {
  return Object.entries(record)
    .map(([name, content]) => `${name}: ${show(content ?? null)}`)
    .join(', ');
}
