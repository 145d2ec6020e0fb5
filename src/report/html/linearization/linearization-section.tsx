import type { VNode } from 'preact';
import type { Core } from '../../../checkers/linearizability/certificate.ts';
import type { Invocation } from '../../../history/history.ts';
import { operationText } from '../../../history/text/operation-text.ts';
import { clipped, countOf, words } from '../../../history/text/plain-text.ts';
import { found, plainValue, shownKey } from '../../../history/text/values.ts';
import type { CaseView } from '../case/case-view.ts';
import { ScrollTable, Section, TableHead } from '../document.tsx';
import { type OrderlessCore, type PartialOrder, pointsOf, type Prefix } from './linearization.ts';

const LONGEST_SAYING = 160;

interface SectionProps {
  readonly view: CaseView;
  readonly violation: OrderlessCore;
}

/**
 * Shows that a few operations on one key have no linearization: all attempts, and the possible states at each moment.
 */
export function LinearizationSection({ view, violation }: SectionProps): VNode {
  const { core, exploration, spec } = violation;
  const { orders, prefixes } = exploration;
  // A core may keep only part of a result, or drop a completion, so the facts come from the history.
  const recorded = core.operations.map(({ index }) =>
    view.history.invocations.find(({ invoke }) => invoke.index === index)!,
  );
  const textOf = (operation: number): string => sayingOf(view, recorded[operation]!);
  const about = core.key === undefined ? 'the object' : shownKey(core.key);
  return (
    <Section id="linearization" title="Why no linearization exists">
      <p>
        If {about} were a linearizable {words(spec)}, each operation would take effect at one instant between its
        invocation and its completion. These {countOf(core.operations.length, 'operation')} have no such order, whatever
        the other operations did. The states below leave out values that play no part in this.{' '}
        {core.overwrite !== undefined &&
          `Operation ${core.overwrite} overwrote the effect of all operations before it. `}
        {core.begin >= 0 && beginningText(about, core)}
      </p>
      {orders.map((order, i) => (
        <details key={i} class="order" open={i === 0}>
          <summary>
            Attempt {i + 1}: {countOf(order.steps.length, 'operation')} can be linearized, but no operation can come
            next
          </summary>
          <OrderPicture core={core} order={order} textOf={textOf} />
          <OrderSteps about={about} order={order} textOf={textOf} />
        </details>
      ))}
      <Prefixes about={about} recorded={recorded} prefixes={prefixes} textOf={textOf} />
    </Section>
  );
}

interface OrderProps {
  readonly about: string;
  readonly order: PartialOrder;
  textOf(operation: number): string;
}

function OrderSteps({ about, order: { initial, steps, blocked }, textOf }: OrderProps): VNode {
  const state = steps.at(-1)?.state ?? initial;
  return (
    <ol class="steps">
      {steps.map(({ operation, state: after }) => (
        <li key={operation}>
          {textOf(operation)}; then {about} is {found(after)}
        </li>
      ))}
      {blocked.map(({ operation, waitsFor }) => (
        <li key={operation} class="bad">
          {waitsFor === undefined
            ? `${textOf(operation)}: impossible, because ${about} is ${found(state)}`
            : `${textOf(operation)}: not yet possible, because it was invoked after this completed: ${textOf(waitsFor)}`}
        </li>
      ))}
    </ol>
  );
}

interface PrefixesProps extends Pick<OrderProps, 'about' | 'textOf'> {
  readonly recorded: readonly Invocation[];
  readonly prefixes: readonly Prefix[];
}

/** The possible states of the object after each return, over all orders. */
function Prefixes({ about, recorded, prefixes, textOf }: PrefixesProps): VNode {
  return (
    <ScrollTable caption={`Possible states of ${about} after each completion, over all orders`}>
      <TableHead titles={['after this completes', `${about} can be`, 'still pending']} />
      <tbody>
        {prefixes.map(({ operation, states }, i) => (
          <tr key={operation} class={states.length === 0 ? 'cited' : undefined}>
            <th scope="row">{textOf(operation)}</th>
            <td>
              {states.length === 0 ? (
                <b class="bad">no possible state{beforeText(about, prefixes[i - 1])}</b>
              ) : (
                statesText(states)
              )}
            </td>
            <td>{pendingAt(recorded, operation).map(textOf).join('; ') || 'nothing'}</td>
          </tr>
        ))}
      </tbody>
    </ScrollTable>
  );
}

/** Describes the states that were possible after the previous completion. */
function beforeText(about: string, before: Prefix | undefined): string {
  return before === undefined
    ? ': no order leads here'
    : `: before this, ${about} could only be ${statesText(before.states)}`;
}

/** Operations that were pending when another one returned. */
function pendingAt(recorded: readonly Invocation[], returned: number): readonly number[] {
  const now = recorded[returned]!.completion!.index;
  return recorded.flatMap(({ invoke, completion, outcome }, i) =>
    invoke.index < now && (outcome === 'info' || completion!.index > now) ? [i] : [],
  );
}

/** Describes the states that the object can start in, for a core that begins partway through the history. */
function beginningText(about: string, { configurations }: Core): string {
  return `Given the earlier operations, ${about} starts as ${statesText(configurations.map(({ state }) => state))}.`;
}

function statesText(states: readonly unknown[]): string {
  return [...new Set(states.map(found))].join(' or ');
}

/** An operation as in the timeline, with its letter and its client. */
function sayingOf({ citations, wording }: CaseView, invocation: Invocation): string {
  const { invoke, completion, outcome } = invocation;
  const letter = citations.of(invoke)?.letter ?? `#${invoke.index}`;
  const ending = { ok: '', fail: `, failed: ${plainValue(completion?.['error'])}`, info: ', outcome unknown' }[outcome];
  return `${letter}: ${wording.client(invoke.process)} ${clipped(operationText(invocation, wording.notation), LONGEST_SAYING)}${ending}`;
}

const ROW = 30;
const LEFT = 8;
const MOMENT = 46;
const BAR = 12;
const LONGEST = 52;
const LETTER = 7.3;

interface PictureProps {
  readonly core: Core;
  readonly order: PartialOrder;
  textOf(operation: number): string;
}

/**
 * The operations of a core as bars over the order of their invocations and returns, with numbered linearization points.
 */
function OrderPicture({ core: { operations }, order, textOf }: PictureProps): VNode {
  const moments = [...new Set(operations.flatMap(({ call, ret }) => (ret === undefined ? [call] : [call, ret])))];
  moments.sort((a, b) => a - b);
  const end = moments.length;
  const at = (moment: number | undefined): number =>
    LEFT + MOMENT * (moment === undefined ? end : moments.indexOf(moment));
  const labelEnds = operations.map(({ call }, i) => at(call) + Math.ceil(LETTER * Math.min(textOf(i).length, LONGEST)));
  const width = Math.max(at(undefined), ...labelEnds) + LEFT;
  // The axis of this picture counts pixels instead of nanoseconds.
  const bars = order.steps.map(({ operation: index }) => {
    const { call, ret } = operations[index]!;
    return { index, fromNanos: at(call), toNanos: at(ret) };
  });
  const points = pointsOf(bars, at(undefined));
  const stuck = new Set(order.blocked.map(({ operation }) => operation));
  return (
    <div class="scroll" role="region" aria-label="Order of operations" tabindex={0}>
      <svg
        class="linearization"
        width={Math.max(width, 360)}
        height={ROW * operations.length + 6}
        role="img"
        aria-label="Operations as bars, and the points at which they take effect; the steps are listed below"
      >
        {operations.map(({ index, call, ret }, i) => {
          const y = ROW * i + 20;
          const bar = ret === undefined ? 'open' : stuck.has(i) ? 'stuck' : 'possible';
          return (
            <g key={index}>
              <text x={at(call)} y={y - 4}>
                {clipped(textOf(i), LONGEST)}
              </text>
              <rect class={bar} x={at(call)} y={y} width={at(ret) - at(call)} height={BAR} />
            </g>
          );
        })}
        {points.map(({ index: operation, nanos: x }, i) => (
          <g key={operation} class="point">
            <circle cx={x} cy={ROW * operation + 20 + BAR / 2} r={8} />
            <text x={x} y={ROW * operation + 20 + BAR / 2 + 4} text-anchor="middle">
              {i + 1}
            </text>
          </g>
        ))}
      </svg>
    </div>
  );
}
