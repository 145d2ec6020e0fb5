import {
  canonicalText,
  fieldsOf,
  type History,
  invalidValue,
  type Invocation,
  type Operation,
  resultOf,
} from 'capcheck/unstable/checkers';

/** A cell as it was written or read. */
interface SeenCell {
  readonly row: string;
  readonly column: string;
  readonly ref: number;
  /** The cell's identity: row, column and ref key. */
  readonly name: string;
  /** Canonical text of the body: equal bodies have equal texts. */
  readonly body: string;
  /** The body itself. */
  readonly content: unknown;
}

interface CellWrite extends SeenCell {
  readonly operation: Invocation;
}

/** A successful read of a row, or of the newest cell (highest ref key) of a column. */
export interface CellReading {
  readonly read: Invocation;
  readonly row: string;
  /** Undefined if the whole row was read. */
  readonly column: string | undefined;
  readonly cells: readonly SeenCell[];
  readonly isByLeader: boolean;
}

/** An observation of a cell's contents at some point in the history. */
export interface Evidence {
  readonly cell: SeenCell;
  /** The history entry that reported the cell's contents. */
  readonly source: Operation;
  /** Whether the contents came from the shard's leader. */
  readonly isByLeader: boolean;
}

const WRITE_SHAPE = '{ row, column, ref, body }';
const READ_SHAPE = '{ row, cells: [{ column, ref, body }, …] }';

/**
 * Whether a successful result came from the shard's leader.
 * @throws HistoryError if the result's source is unknown
 */
export function isFromLeader(result: Operation): boolean {
  const source = result['acceptedBy'] ?? result['answeredBy'];
  if (source === 'leader' || source === 'buffer' || source === 'follower') return source === 'leader';
  throw invalidValue(result, 'a result with acceptedBy (leader or buffer) or answeredBy (leader or follower)');
}

export function readCellWrites(history: History): readonly CellWrite[] {
  return history.of('write-cell').map((operation) => ({ operation, ...cellOf(operation.invoke, WRITE_SHAPE) }));
}

/** Successful reads, in the order of their completions. */
export function readCellReadings(history: History): readonly CellReading[] {
  const reads = history.of('read-row', 'read-latest').filter(({ outcome }) => outcome === 'ok');
  const readings = reads.map((read): CellReading => {
    const result = resultOf(read);
    const { row, column, cells } = fieldsOf(result, READ_SHAPE);
    if (typeof row !== 'string' || !Array.isArray(cells)) throw invalidValue(result, READ_SHAPE);
    const seen = cells.map((cell: object) => asCell({ row, ...cell }) ?? fail(result, READ_SHAPE));
    const isByLeader = isFromLeader(result);
    return { read, row, column: typeof column === 'string' ? column : undefined, cells: seen, isByLeader };
  });
  return readings.toSorted((a, b) => resultOf(a.read).index - resultOf(b.read).index);
}

/**
 * Collects every sighting of a cell's contents, in history order. Sightings come from accepted writes, reads, triggers,
 * and rejected writes that return the existing body.
 */
export function readEvidence(history: History): readonly Evidence[] {
  const written = history.view(readCellWrites).flatMap(({ operation, ...cell }): Evidence[] => {
    const { completion } = operation;
    if (completion === undefined) return [];
    const at = { source: completion, isByLeader: true };
    if (completion['existing'] !== undefined)
      return [
        { cell: { ...cell, body: canonicalText(completion['existing']), content: completion['existing'] }, ...at },
      ];
    return operation.outcome === 'ok' && isFromLeader(completion) ? [{ cell, ...at }] : [];
  });
  const read = history
    .view(readCellReadings)
    .flatMap((reading) =>
      reading.cells.map((cell) => ({ cell, source: resultOf(reading.read), isByLeader: reading.isByLeader })),
    );
  const triggered = history.view(readTriggers).map(({ cell, source }) => ({ cell, source, isByLeader: false }));
  return [...written, ...read, ...triggered].toSorted((a, b) => a.source.index - b.source.index);
}

/** A trigger that ran for a cell. `position` counts the cells of a shard from 0. */
export interface Trigger {
  readonly shard: number;
  readonly position: number;
  readonly cell: SeenCell;
  readonly source: Operation;
}

const TRIGGER_SHAPE = '{ shard, position, row, column, ref, body }';

export function readTriggers(history: History): readonly Trigger[] {
  return history.observations('triggered').map((source) => {
    const { shard, position } = fieldsOf(source, TRIGGER_SHAPE);
    if (typeof shard !== 'number' || typeof position !== 'number') throw invalidValue(source, TRIGGER_SHAPE);
    return { shard, position, cell: cellOf(source, TRIGGER_SHAPE), source };
  });
}

function cellOf(operation: Operation, shape: string): SeenCell {
  return asCell(fieldsOf(operation, shape)) ?? fail(operation, shape);
}

function asCell(value: object): SeenCell | undefined {
  const { row, column, ref, body } = value as Readonly<Record<string, unknown>>;
  if (typeof row !== 'string' || typeof column !== 'string' || typeof ref !== 'number') return undefined;
  return { row, column, ref, name: `${row}/${column}/${ref}`, body: canonicalText(body ?? null), content: body };
}

function fail(operation: Operation, shape: string): never {
  throw invalidValue(operation, shape);
}
