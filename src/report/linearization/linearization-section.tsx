import type { VNode } from 'preact';
import type { Core, CoreOperation } from '../../checkers/linearizability/certificate.ts';
import { canonicalText, sameValue } from '../../history/canonical.ts';
import type { CaseView } from '../case/case-view.ts';
import { ScrollTable } from '../document.tsx';
import { clipped, countOf, words } from '../../text/plain-text.ts';
import { found, shown, shownKey } from '../../text/values.ts';
import { nameOfClient } from '../timeline/layout.ts';
import type { OrderlessCore, PartialOrder, Prefix } from './linearization.ts';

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
  const sayOf = (operation: number): string => sayingOf(view, core.operations[operation]);
  const about = core.key === undefined ? 'the object' : shownKey(core.key);
  return (
    <section aria-labelledby="linearization">
      <h2 id="linearization">Why no order explains it</h2>
      <p>
        If {about} were one {words(spec)}, each operation would take effect at one instant between its beginning and its
        end. These {countOf(core.operations.length, 'operation')} alone can’t be ordered so, whatever else happened.{' '}
        {core.begin >= 0 && beginningText(about, core)}
      </p>
      {orders.map((order, nth) => (
        <details key={nth} class="order" open={nth === 0}>
          <summary>
            Attempt {nth + 1}: {countOf(order.steps.length, 'operation')} can be ordered, then nothing can follow
          </summary>
          <OrderPicture core={core} order={order} sayOf={sayOf} />
          <OrderSteps about={about} order={order} sayOf={sayOf} />
        </details>
      ))}
      <Prefixes about={about} core={core} prefixes={prefixes} sayOf={sayOf} />
    </section>
  );
}

interface OrderProps {
  readonly about: string;
  readonly order: PartialOrder;
  sayOf(operation: number): string;
}

function OrderSteps({ about, order: { initial, steps, blocked }, sayOf }: OrderProps): VNode {
  const state = steps.at(-1)?.state ?? initial;
  return (
    <ol class="steps">
      {steps.map(({ operation, state: after }) => (
        <li key={operation}>
          {sayOf(operation)}; then {about} is {found(after)}
        </li>
      ))}
      {blocked.map(({ operation, waitsFor }) => (
        <li key={operation} class="bad">
          {waitsFor === undefined
            ? `${sayOf(operation)}: impossible, because ${about} is ${found(state)}`
            : `${sayOf(operation)}: not yet, because this had ended before it began and comes first: ${sayOf(waitsFor)}`}
        </li>
      ))}
    </ol>
  );
}

interface PrefixesProps extends Pick<OrderProps, 'about' | 'sayOf'> {
  readonly core: Core;
  readonly prefixes: readonly Prefix[];
}

/** The possible states of the object after each return, over all orders. */
function Prefixes({ about, core, prefixes, sayOf }: PrefixesProps): VNode {
  return (
    <ScrollTable caption={`What ${about} can be at each moment, over all orders`}>
      <thead>
        <tr>
          <th scope="col">when this has returned</th>
          <th scope="col">{about} can be</th>
          <th scope="col">still under way</th>
        </tr>
      </thead>
      <tbody>
        {prefixes.map(({ operation, states }, nth) => (
          <tr key={operation} class={states.length === 0 ? 'cited' : undefined}>
            <th scope="row">{sayOf(operation)}</th>
            <td>
              {states.length === 0 ? (
                <b class="bad">no value at all{beforeText(about, prefixes[nth - 1])}</b>
              ) : (
                statesText(states)
              )}
            </td>
            <td>{pendingAt(core, operation).map(sayOf).join('; ') || 'nothing'}</td>
          </tr>
        ))}
      </tbody>
    </ScrollTable>
  );
}

/** The possible states one return earlier, in words. */
function beforeText(about: string, before: Prefix | undefined): string {
  return before === undefined
    ? ': no order leads here'
    : `: before, ${about} could only be ${statesText(before.states)}`;
}

/** Operations that were pending when another one returned. */
function pendingAt({ operations }: Core, returned: number): readonly number[] {
  const now = operations[returned]?.ret ?? 0;
  return operations.flatMap(({ call, ret }, nth) => (call < now && (ret === undefined || ret > now) ? [nth] : []));
}

/** The possible states before the core, if it begins after the start of the history, in words. */
function beginningText(about: string, { configurations }: Core): string {
  const states = new Map(configurations.map(({ state }) => [canonicalText(state), state]));
  return `Before them ${about} can only be ${statesText([...states.values()])}, by what came earlier.`;
}

function statesText(states: readonly unknown[]): string {
  return states.map(found).join(' or ');
}

function sayingOf(view: CaseView, operation: CoreOperation | undefined): string {
  if (operation === undefined) return '';
  const { index, f, argument, result, known } = operation;
  const invoke = view.history.invocations.find((one) => one.invoke.index === index)?.invoke;
  const letter = view.citations.cited.find(({ first }) => first.index === index)?.letter;
  const who = invoke === undefined ? `operation ${index}` : nameOfClient(view, Number(invoke.process));
  const what =
    f === 'read'
      ? `reads ${known ? found(result) : ''}`
      : f === 'write'
        ? `writes ${shown(argument)}`
        : callText(operation);
  const ending = known ? '' : ', outcome unknown';
  return `${letter === undefined ? '' : `${letter}: `}${who} ${what.trim()}${ending}`;
}

/** An operation of an object other than a register, such as `does dequeue and gets 3`. */
function callText({ f, argument, result, known }: CoreOperation): string {
  if (f === 'cas' && Array.isArray(argument)) return `changes ${found(argument[0])} to ${found(argument[1])}`;
  const [given, answer] = [argument, known ? result : null].map((value) => value ?? undefined);
  const asked = given === undefined ? f : `${f} ${shown(given)}`;
  return answer === undefined || sameValue(answer, given) ? `does ${asked}` : `does ${asked} and gets ${found(answer)}`;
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
  sayOf(operation: number): string;
}

/**
 * The operations of a core as bars over the order of their invocations and returns, with numbered linearization points.
 */
function OrderPicture({ core: { operations }, order, sayOf }: PictureProps): VNode {
  const moments = [...new Set(operations.flatMap(({ call, ret }) => (ret === undefined ? [call] : [call, ret])))];
  moments.sort((a, b) => a - b);
  const end = moments.length;
  const at = (moment: number | undefined): number =>
    LEFT + MOMENT * (moment === undefined ? end : moments.indexOf(moment));
  const labelEnds = operations.map(
    ({ call }, nth) => at(call) + Math.ceil(LETTER * Math.min(sayOf(nth).length, LONGEST)),
  );
  const width = Math.max(at(undefined), ...labelEnds) + LEFT;
  const points = pointsIn(operations, order, moments);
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
        {operations.map(({ index, call, ret }, nth) => {
          const y = ROW * nth + 20;
          const bar = ret === undefined ? 'open' : stuck.has(nth) ? 'stuck' : 'possible';
          return (
            <g key={index}>
              <text x={at(call)} y={y - 4}>
                {clipped(sayOf(nth), LONGEST)}
              </text>
              <rect class={bar} x={at(call)} y={y} width={at(ret) - at(call)} height={BAR} />
            </g>
          );
        })}
        {points.map(({ operation, moment }, nth) => (
          <g key={operation} class="point">
            <circle cx={LEFT + MOMENT * moment} cy={ROW * operation + 20 + BAR / 2} r={8} />
            <text x={LEFT + MOMENT * moment} y={ROW * operation + 20 + BAR / 2 + 4} text-anchor="middle">
              {nth + 1}
            </text>
          </g>
        ))}
      </svg>
    </div>
  );
}

interface PlacedPoint {
  readonly operation: number;
  /** Position on the axis. A fraction lies between two events. */
  readonly moment: number;
}

/** Places the linearization points of an order one after the other, each within its operation's bar. */
function pointsIn(
  operations: Core['operations'],
  { steps }: PartialOrder,
  moments: readonly number[],
): readonly PlacedPoint[] {
  const latest = (nth: number): number =>
    Math.min(
      ...steps.slice(nth).map(({ operation }) => {
        const ret = operations[operation]?.ret;
        return ret === undefined ? moments.length : moments.indexOf(ret);
      }),
    );
  let now = 0;
  return steps.map(({ operation }, nth) => {
    now = Math.max(now, moments.indexOf(operations[operation]?.call ?? 0));
    const until = Math.max(now, latest(nth));
    now += (until - now) / (steps.length - nth + 1);
    return { operation, moment: now };
  });
}
