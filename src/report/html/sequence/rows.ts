// Packs steps into the rows of the diagram. A step joins an earlier row only if that keeps the order at each node.
import { clipped, countOf, durationText } from '../../../history/text/plain-text.ts';
import { NANOS_PER_MICRO } from '../../../support/units.ts';
import { differences } from './differences.ts';
import { stepLabel } from './label.ts';
import { nodesIn, type StepSequence, type RunStep } from './step.ts';

/** Equal steps of different nodes share a row if they are this close, in time and in rows. */
const TOGETHER = { nanos: 100_000_000, rows: 8 };
/** Fewer folded messages don't get a row. */
const MIN_FOLDED = 3;
const MAX_LABEL_LENGTH = 400;
const MAX_FOLDED_KINDS = 3;

export interface DiagramRow {
  /** The first one gives the row its time. */
  readonly steps: readonly [RunStep, ...RunStep[]];
  readonly label: string;
  /** The part of the label that tells it from a row that looks alike. */
  readonly difference?: string;
  /** The replies that follow at once, and their label. */
  readonly answer?: string;
  /** How often it happens in succession. */
  readonly times?: number;
  readonly isFold?: boolean;
}

/** The rows of the chosen steps or, if `isWide`, a row for each step. */
export function diagramRows(sequence: StepSequence, isWide = false): readonly DiagramRow[] {
  const { steps } = sequence;
  const rowOf = (step: RunStep): DiagramRow => ({
    steps: [step],
    label: clipped(stepLabel(step, sequence), MAX_LABEL_LENGTH) + remarkOn(step),
  });
  if (isWide) return steps.map(rowOf);
  const rows: DiagramRow[] = [];
  for (const step of steps) if (step.role === 'chosen') add(rows, rowOf(step));
  const packed = joinNeighbours(joinNeighbours(withDifferences(rows, sequence), withAnswer), repeated);
  return withFolds(
    packed,
    steps.filter(({ role }) => role === 'folded'),
  );
}

/** The steps that rows show, as opposed to those that they count. */
export function drawnSteps(rows: readonly DiagramRow[]): readonly RunStep[] {
  return rows.filter(({ isFold }) => isFold !== true).flatMap(({ steps }) => steps);
}

function remarkOn({ fate, isRetry, isJoined, nanos, sentNanos = nanos }: RunStep): string {
  const remarks = isRetry === true ? ['again'] : [];
  if (isJoined === true) remarks.push('in the same packet as the previous message');
  if (fate === 'lost') remarks.push('lost');
  if (fate === 'copy') remarks.push('another copy');
  if (fate === 'late') remarks.push(`sent ${durationText((nanos - sentNanos) / NANOS_PER_MICRO)} earlier`);
  return remarks.length === 0 ? '' : ` (${remarks.join(', ')})`;
}

function add(rows: DiagramRow[], row: DiagramRow): void {
  const [step] = row.steps;
  for (let at = rows.length - 1; at >= Math.max(0, rows.length - TOGETHER.rows); at--) {
    const earlier = rows[at]!;
    const label = sharedLabel(earlier, row);
    if (label !== undefined) return void (rows[at] = { steps: [...earlier.steps, step], label });
    const isInTheWay = earlier.steps.some(
      (other) =>
        other.type === 'fault' ||
        // It matters whether a replica has a value before or after the client is answered.
        other.type === 'completion' ||
        (nodesIn(other).includes(step.node) && !(step.type === 'write' && other.nanos === step.nanos)) ||
        (other.nanos <= (step.sentNanos ?? -1) && nodesIn(other).includes(step.from!)),
    );
    // A completion is the end of an interval, so nothing may overtake it.
    if (isInTheWay || step.type === 'completion') break;
  }
  rows.push(row);
}

/** Undefined if the rows can't be one. */
function sharedLabel({ steps, label }: DiagramRow, { steps: [step], label: own }: DiagramRow): string | undefined {
  const [first] = steps;
  const isCause = ({ id, nanos }: RunStep): boolean => id !== undefined && id === step.trigger && nanos === step.nanos;
  const isTwin = ({ type, node, json, text }: RunStep): boolean =>
    type === 'write' && node === step.node && json === step.json && text === step.text;
  if (step.type === 'write' && step.isLoss !== true && steps.some(isCause) && !steps.some(isTwin)) return label;
  if (steps.length === 1 && first.operation === step.operation && step.fate === undefined) {
    // An operation labels its first request and its last reply.
    if (first.type === 'invocation' && step.isCarrier === true) return label;
    if (
      step.type === 'completion' &&
      first.type === 'message' &&
      first.node === step.node &&
      first.nanos === step.nanos
    )
      return own + remarkOn(first);
    if (step.type === 'completion' && first.type === 'invocation') return clipped(step.wholeText!, MAX_LABEL_LENGTH);
  }
  if (label !== own || step.type === 'fault' || step.type === 'election' || step.nanos - first.nanos > TOGETHER.nanos)
    return undefined;
  const twins = steps.filter((other) => other === first || other.type !== 'write' || first.type === 'write');
  if (twins.some((other) => other.type !== step.type || other.operation !== step.operation)) return undefined;
  const isFanOut = twins.every(({ from, node }) => from === step.from && node !== step.node);
  const isFanIn = twins.every(({ from, node }) => from !== step.from && node === step.node);
  return isFanOut || isFanIn ? label : undefined;
}

/** Adds to the labels of messages that look alike, and go to the same nodes, the fields in which they differ. */
function withDifferences(rows: readonly DiagramRow[], sequence: StepSequence): readonly DiagramRow[] {
  const looks = Map.groupBy(
    rows.filter(({ steps }) => steps[0].type === 'message' && steps.every(({ type }) => type !== 'completion')),
    ({ steps: [first] }) => `${first.node} ${stepLabel(first, sequence)}`,
  );
  const changed = new Map<DiagramRow, DiagramRow>();
  for (const alike of looks.values()) {
    const firsts = alike.map(({ steps }) => steps[0]);
    for (const [i, difference] of differences(firsts).entries()) {
      const label = clipped(stepLabel(firsts[i]!, sequence), MAX_LABEL_LENGTH);
      changed.set(alike[i]!, { ...alike[i]!, label: `${label} · ${difference}${remarkOn(firsts[i]!)}`, difference });
    }
  }
  return rows.map((row) => changed.get(row) ?? row);
}

function joinNeighbours(
  rows: readonly DiagramRow[],
  join: (first: DiagramRow, second: DiagramRow) => DiagramRow | undefined,
): readonly DiagramRow[] {
  const joined: DiagramRow[] = [];
  for (const row of rows) {
    const both = joined.length === 0 ? undefined : join(joined.at(-1)!, row);
    if (both !== undefined) joined.pop();
    joined.push(both ?? row);
  }
  return joined;
}

function withAnswer(request: DiagramRow, replies: DiagramRow): DiagramRow | undefined {
  const { steps, answer } = request;
  const ids = steps.flatMap(({ id }) => id ?? []);
  const isAnswer = replies.steps.every(({ replyTo, fate }) => fate === undefined && ids.includes(replyTo ?? -1));
  if (answer !== undefined || steps[0].type === 'invocation' || !isAnswer || replies.steps.length !== ids.length)
    return undefined;
  return { ...request, steps: [...steps, ...replies.steps], answer: replies.label };
}

function repeated(first: DiagramRow, second: DiagramRow): DiagramRow | undefined {
  const identityOf = ({ steps, label, answer }: DiagramRow): string => {
    const links = new Set(
      steps.map((step) =>
        [step.type, step.from, step.node, step.replyTo === undefined, step.operation, step.link?.text].join(),
      ),
    );
    return `${label.replace(/ \(again\)$|again, /, '')} ${answer} ${[...links].sort().join()}`;
  };
  if (first.steps[0].type === 'invocation' || identityOf(first) !== identityOf(second)) return undefined;
  return { ...first, steps: [...first.steps, ...second.steps], times: (first.times ?? 1) + 1 };
}

/** All that a row says, such as `put x, 1; n2 writes to log → ok (2 times)`. */
export function rowSentence({ steps, label, answer, times, isFold }: DiagramRow): string {
  const writes = steps[0].type === 'write' || isFold === true ? [] : steps.filter(({ type }) => type === 'write');
  const writers = new Set(writes.filter(({ text }) => text === writes[0]!.text).map(({ node }) => node));
  const isEach = steps.every(
    ({ type, node, replyTo }) => type !== 'message' || replyTo !== undefined || writers.has(node),
  );
  const who = isEach && writers.size > 1 ? 'each' : [...writers].join(', ');
  const effect = writers.size === 0 ? '' : `; ${who} ${writes[0]!.text}`;
  return `${label}${effect}${answer === undefined ? '' : ` → ${answer || 'done'}`}${times === undefined ? '' : ` (${times} times)`}`;
}

/** Counts the other messages of the shown operations, in a row for each gap. */
function withFolds(rows: readonly DiagramRow[], folded: readonly RunStep[]): readonly DiagramRow[] {
  return rows.flatMap((row, i) => {
    const [from, to] = [rows[i - 1]?.steps[0].nanos ?? Infinity, row.steps[0].nanos];
    const [first, ...rest] = folded.filter(({ nanos }) => from < nanos && nanos <= to);
    if (first === undefined || 1 + rest.length < MIN_FOLDED) return [row];
    const steps = [first, ...rest] as const;
    const requests = steps.filter(({ replyTo }) => replyTo === undefined);
    const kinds = [...new Set(requests.map(({ text }) => text.split(' ')[0]!))];
    const list = [...kinds.slice(0, MAX_FOLDED_KINDS), ...(kinds.length > MAX_FOLDED_KINDS ? ['…'] : [])].join(', ');
    return [{ steps, label: `${countOf(steps.length, 'message')}${list && `: ${list}`}`, isFold: true }, row];
  });
}
