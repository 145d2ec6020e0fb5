import { isNemesis } from '../../history/fault-names.ts';
import { History } from '../../history/history.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import type { FoundOperations } from '../../history/read.ts';

/** The latest entries of a history with their lines, and all entries of its nemesis, for reports. */
export class RecentEntries {
  readonly operations: Operation[] = [];
  readonly lines: number[] = [];
  /** The number of entries that were dropped. */
  dropped = 0;
  hasRealTime = true;
  /** For each process with a name other than its number, its first dropped entry. A check may still cite that process. */
  readonly namedEntries: Map<Operation['process'], Operation> = new Map();
  readonly #earlierFaults: Operation[] = [];

  get total(): number {
    return this.dropped + this.operations.length;
  }

  push(operation: Operation, line: number): void {
    this.operations.push(operation);
    this.lines.push(line);
  }

  /** Drops the oldest entries. */
  drop(count: number): void {
    for (const entry of this.operations.splice(0, count)) {
      const { process, client } = entry;
      if (isNemesis(process)) this.#earlierFaults.push(entry);
      else if (client !== undefined && !this.namedEntries.has(process)) this.namedEntries.set(process, entry);
    }
    this.lines.splice(0, count);
    this.dropped += count;
  }

  /** The entries as a history, without the completions whose invocations were dropped. */
  history(): History {
    const invoking = new Set<number>();
    const paired = this.operations.filter(({ process, type }) => {
      if (typeof process === 'number' && type === 'invoke') invoking.add(process);
      return typeof process === 'string' || invoking.has(process);
    });
    return new History([...this.#earlierFaults, ...paired], { approximateTime: true, hasRealTime: this.hasRealTime });
  }

  /** Like `findOperations`, which reads a file again. */
  find(indices: readonly number[]): FoundOperations {
    const wanted = new Set(indices);
    const operations = this.operations.flatMap((operation, i) =>
      wanted.has(operation.index) ? [{ operation, line: this.lines[i]! }] : [],
    );
    const events = [...this.#earlierFaults, ...this.operations.filter(({ process }) => isNemesis(process))];
    return {
      operations,
      events: events.map((event) => ({ ...event, process: 'nemesis' })),
      isTimed: operations.some(({ operation }) => operation.time !== operation.index),
    };
  }

  /** Like `locateInFile`, for an error of an offline check of all entries. */
  locateByPosition(error: unknown, file: string): unknown {
    if (!(error instanceof HistoryError)) return error;
    const line = this.lines[error.place.operation ?? -1];
    return error.within({ file, ...(line !== undefined && { line }) });
  }

  /** Adds the file and the line to an error that names an operation by its index; `line` is the default. */
  locate(error: unknown, file: string, line?: number): unknown {
    if (!(error instanceof HistoryError)) return error;
    const found = this.lines[this.operations.findIndex(({ index }) => index === error.place.operation)] ?? line;
    return error.within({ file, ...(found !== undefined && { line: found }) });
  }
}
