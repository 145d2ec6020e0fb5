import { operationText } from '../../../history/text/operation-text.ts';
import type { CaseView } from '../case/case-view.ts';
import type { Cited } from '../case/citations.ts';
import type { OperationRow } from '../case/rows.ts';
import { clientNumberOf, clientPlace, type ShownWindow } from './layout.ts';

/** An item of a lane: a client operation, or a cited entry of a server or the nemesis. */
export interface LaneItem extends OperationRow, ShownWindow {
  readonly cited: Cited | undefined;
}

/** One row of a timeline. */
export interface Lane {
  readonly name: string;
  /** The local server of a client or, in a history without a topology, the next client in the lane. */
  readonly detail: string;
  readonly items: readonly LaneItem[];
}

/** With more lanes than this, the picture scrolls, so the lanes of the violation are moved to the top. */
const MAX_UNSORTED = 12;

/**
 * Returns a lane for each client, and for each server with a cited observation. A client keeps its lane when its
 * process number changes after an unknown outcome.
 */
export function lanesOf(view: CaseView): readonly Lane[] {
  const lanes = [...clientLanes(view), ...serverLanes(view)];
  if (lanes.length <= MAX_UNSORTED) return lanes;
  const citing = new Set(lanes.filter(({ items }) => items.some(({ cited }) => cited !== undefined)));
  return [...citing, ...lanes.filter((lane) => !citing.has(lane))];
}

function clientLanes(view: CaseView): readonly Lane[] {
  const all = view.history.invocations.map((invocation): LaneItem => {
    const { invoke, completion } = invocation;
    // Jepsen's times are approximate, so a completion can have an earlier time than its invocation.
    const toNanos = Math.max(invoke.time, completion?.time ?? view.endNanos);
    return { first: invoke, invocation, cited: view.citations.of(invoke), fromNanos: invoke.time, toNanos };
  });
  return [...Map.groupBy(all, ({ first }) => clientNumberOf(view, Number(first.process)))]
    .sort(([a], [b]) => a - b)
    .map(([client, items]) => {
      const [name = '', next, ...more] = new Set(items.map(({ first }) => view.wording.client(first.process)));
      const detail = next === undefined ? clientPlace(view, client) : `then ${next}${more.length > 0 ? ' …' : ''}`;
      return { name, detail, items };
    });
}

function serverLanes({ citations }: CaseView): readonly Lane[] {
  const all = citations.cited.flatMap((cited) => (cited.invocation === undefined ? [{ ...cited, cited }] : []));
  return [...Map.groupBy(all, ({ first }) => String(first.process))]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, items]) => ({ name, detail: /^(?:c\d+|nemesis)$/.test(name) ? '' : 'server', items }));
}

/** The label of an item. A cited one has its letter, and its client if the lane is named after another. */
export function itemLabel({ wording }: CaseView, lane: Lane, { first, invocation, cited }: LaneItem): string {
  const text = invocation === undefined ? first.f : operationText(invocation, wording.notation);
  if (cited === undefined) return text;
  const client = wording.client(first.process);
  return `${cited.letter} ${client === lane.name ? '' : `${client}: `}${text}`;
}
