import { describeInvocation, indicesOf, showText, showValue } from '../describe.ts';
import type { Guarantee } from '../guarantee.ts';
import { cartItemOf, cartItemsOf, microsOf, pairOf, resultOf } from '../values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';

export const NO_PHANTOM_VALUES: Guarantee = {
  name: 'no-phantom-values',
  promise: 'Reads return only values that a client asked to write, and none whose write failed.',
  anomalies: {
    'phantom-value': 'A value was read that nobody ever wrote.',
    'failed-value': 'A value was read whose write had failed.',
  },
  check: checkNoPhantomValues,
};

/**
 * Checks that reads return no invented values: each value was written by an operation that began before the read
 * completed and did not fail. O(values).
 */
export function checkNoPhantomValues(history: History): Verdict {
  const written = new WrittenValues(history);
  const anomalies: Anomaly[] = [];
  let reads = 0;
  let values = 0;
  for (const read of history.invocations) {
    const found = valuesRead(read);
    if (found.length > 0) reads++;
    values += found.length;
    for (const [object, value] of found) {
      const writer = written.writerOf(object, value);
      const anomaly = judgeValue(read, object, value, writer);
      if (anomaly !== undefined) anomalies.push(anomaly);
    }
  }
  const exercised = { reads, values };
  return verdictOf(anomalies, exercised, values === 0 ? 'no read returned a value' : undefined);
}

function judgeValue(
  read: Invocation,
  object: string,
  value: unknown,
  writer: Invocation | undefined,
): Anomaly | undefined {
  if (writer === undefined || writer.invoke.index > (read.completion?.index ?? Infinity))
    return {
      kind: 'phantom-value',
      message: `${describeInvocation(read)} found ${showValue(value)} in ${showObject(object)}, which nobody had asked to write.`,
      operations: indicesOf(read),
    };
  if (writer.outcome !== 'fail') return undefined;
  return {
    kind: 'failed-value',
    message: `${describeInvocation(read)} found ${showValue(value)} in ${showObject(object)}, although ${describeInvocation(writer)} had failed and so never took effect.`,
    operations: indicesOf(writer, read),
  };
}

function showObject(object: ObjectName): string {
  const [what = '', ...name] = object.split(' ');
  return `${what} ${showText(name.join(' '))}`;
}

/** Name of an object that holds values: a register, a list or a cart. */
type ObjectName = string;

/** Index of the operations that wrote each value to each object. */
class WrittenValues {
  readonly #writers = new Map<string, Invocation>();

  constructor(history: History) {
    for (const invocation of history.invocations)
      for (const [object, value] of valuesWritten(invocation)) this.#add(object, value, invocation);
  }

  /** The first operation that wrote the value and did not fail; if there is none, one that failed. */
  writerOf(object: ObjectName, value: unknown): Invocation | undefined {
    return this.#writers.get(`${object} ${canonicalText(value)}`);
  }

  #add(object: ObjectName, value: unknown, invocation: Invocation): void {
    const name = `${object} ${canonicalText(value)}`;
    const known = this.#writers.get(name);
    if (known === undefined || (known.outcome === 'fail' && invocation.outcome !== 'fail'))
      this.#writers.set(name, invocation);
  }
}

type Held = readonly [object: ObjectName, value: unknown];

function valuesWritten({ invoke }: Invocation): readonly Held[] {
  switch (invoke.f) {
    case 'write':
    case 'put': {
      const [key, written] = pairOf(invoke);
      return [[keyName(key), written]];
    }
    case 'cas': {
      const [key, exchange] = pairOf(invoke);
      return [[keyName(key), Array.isArray(exchange) ? exchange[1] : exchange]];
    }
    case 'txn':
      return microsOf(invoke)
        .filter(([kind]) => kind !== 'r')
        .map(([, key, held]) => [keyName(key), held]);
    case 'add': {
      const { cart, item } = cartItemOf(invoke);
      return [[cartName(cart), item]];
    }
    default:
      return [];
  }
}

/** The values that a successful operation returned. An empty object returns `null`, which does not count. */
function valuesRead(read: Invocation): readonly Held[] {
  if (read.outcome !== 'ok') return [];
  const result = resultOf(read);
  switch (result.f) {
    case 'read':
    case 'get': {
      const [key, found] = pairOf(result);
      return heldValues(keyName(key), found);
    }
    case 'txn':
    case 'snapshot':
      return microsOf(result)
        .filter(([kind]) => kind === 'r')
        .flatMap(([, key, found]) => heldValues(keyName(key), found));
    case 'cart': {
      const { cart, items } = cartItemsOf(result);
      return items.map((item) => [cartName(cart), item]);
    }
    default:
      return [];
  }
}

function heldValues(object: ObjectName, found: unknown): readonly Held[] {
  if (found === null || found === undefined) return [];
  return Array.isArray(found) ? found.map((value: unknown) => [object, value]) : [[object, found]];
}

function keyName(key: unknown): ObjectName {
  return `key ${canonicalText(key)}`;
}

function cartName(cart: unknown): ObjectName {
  return `cart ${canonicalText(cart)}`;
}
