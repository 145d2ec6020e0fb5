import type { History } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { fieldsOf } from '../values.ts';

const SHAPE = '{ partition, start, retained }';

/**
 * A server's report that its log of a partition starts at an offset from now on and retains this many committed
 * records.
 */
export interface ReportedStart {
  readonly server: string;
  readonly index: number;
  readonly partition: string;
  readonly start: number;
  readonly retained: number;
}

const readRetention = (history: History): Retention => new Retention(history);

/**
 * The records that retention may have removed. Servers report `log-start` before they remove anything. Records before
 * the highest start reported so far may be gone; all others must exist.
 */
export class Retention {
  readonly statements: readonly ReportedStart[];
  readonly #floors = new Map<string, { readonly index: number; readonly start: number }[]>();

  constructor(history: History) {
    this.statements = history.observations('log-start').map(readStart);
    for (const { partition, index, start } of this.statements) {
      const floors = this.#floors.get(partition);
      if (floors === undefined) this.#floors.set(partition, [{ index, start }]);
      else if (start > (floors.at(-1)?.start ?? 0)) floors.push({ index, start });
    }
  }

  /** @throws HistoryError if an observation has another shape */
  static of(history: History): Retention {
    return history.view(readRetention);
  }

  /** Lowest offset of the partition that must still exist at that index of the history (default: at its end). */
  floorOf(partition: string, index: number = Infinity): number {
    const floors = this.#floors.get(partition) ?? [];
    return floors.findLast((floor) => floor.index < index)?.start ?? 0;
  }
}

function readStart(statement: Operation): ReportedStart {
  const { partition, start, retained } = fieldsOf(statement, SHAPE);
  if (typeof partition === 'string' && typeof start === 'number' && typeof retained === 'number')
    return { server: String(statement.process), index: statement.index, partition, start, retained };
  throw new HistoryError(`${show(statement.value)} is no statement of where a log begins; expected ${SHAPE}`, {
    operation: statement.index,
    field: 'value',
  });
}
