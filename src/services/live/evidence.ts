import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Ending, RunOutput } from '../../definition/run.ts';
import { Redactor } from '../../definition/secrets/redactor.ts';
import type { Secrets } from '../../definition/secrets/secrets.ts';
import { History } from '../../history/history.ts';
import { formatOperation } from '../../history/json/exact-json.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { formatLogLine, formatOutput, type OutputLine } from '../../history/text/output.ts';
import { NANOS_PER_MICRO } from '../../support/units.ts';
import { writeAtomically, writingTo } from '../../support/write-atomically.ts';
import { monotonicNanos, type StampedLine } from './driver/messages.ts';

/** A run's history and logs, kept in memory and appended to files. After a write fails, they stay in memory only. */
export class Evidence {
  readonly #directory: string;
  readonly #operations: Operation[] = [];
  readonly #lines: StampedLine[] = [];
  /**
   * Unlike the log redactor, this redactor never learns new secrets. A value must look the same in every history entry,
   * including those already written.
   */
  readonly #historyRedactor: Redactor | undefined;
  readonly #logRedactor: Redactor | undefined;
  /** Time 0 of the history. Until it is known, lines cannot be written with their times. */
  #originNanos: number | undefined;
  #canWrite = true;

  /** @throws WriteError if the disk is full */
  constructor(directory: string, secrets: Secrets | undefined) {
    this.#historyRedactor = secrets && new Redactor(secrets);
    this.#logRedactor = secrets && new Redactor(secrets);
    this.#directory = directory;
    writingTo(directory, () => mkdirSync(join(directory, 'logs'), { recursive: true }));
    writeAtomically(join(directory, 'history.jsonl'), '');
  }

  /** @throws WriteError at the first write that fails, as do `addOperation` and `addLine` */
  setOrigin(nanos: number): void {
    this.#originNanos = nanos;
    for (const line of this.#lines) this.#writeLine(line);
  }

  addOperation(operation: Operation): void {
    this.#operations.push(operation);
    this.#append('history.jsonl', formatOperation(this.#historyRedactor?.redact(operation) ?? operation));
  }

  addLine(line: StampedLine): void {
    this.#lines.push(line);
    if (this.#originNanos !== undefined) this.#writeLine(line);
  }

  lastOutputOf(node: string): string {
    return formatOutput(
      this.#lines.flatMap((line) => (line.node === node ? [{ ...line, micros: 0 }] : [])),
      false,
    );
  }

  run(ending: Ending | undefined): RunOutput {
    try {
      if (this.#originNanos === undefined) this.setOrigin(monotonicNanos());
    } catch {
      // Ignore the write error. The clients never started, and the reason for that matters more than the missing log
      // files.
    }
    const output = this.#lines.map((line) => this.#timed(line)).sort((a, b) => a.micros - b.micros);
    return { history: new History([...this.#operations]), output, ...(ending && { ending }) };
  }

  #timed({ nanos, ...line }: StampedLine): OutputLine {
    return { micros: Math.round((nanos - this.#originNanos!) / NANOS_PER_MICRO), ...line, operation: -1 };
  }

  #writeLine(line: StampedLine): void {
    const text = this.#logRedactor?.learn(line.text).redact(line.text) ?? line.text;
    this.#append(join('logs', `${line.node}.log`), formatLogLine(this.#timed({ ...line, text })));
  }

  #append(name: string, line: string): void {
    if (!this.#canWrite) return;
    const path = join(this.#directory, name);
    this.#canWrite = false;
    writingTo(path, () => appendFileSync(path, `${line}\n`));
    this.#canWrite = true;
  }
}
