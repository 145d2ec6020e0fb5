// Finds out which keys of its state a call really reads and writes. That is possible only if `step` is written in a
// certain form. Once it reads a copy of the state, or passes the state on, nothing can observe what it looks at.
import type { AnyNode } from 'acorn';
import { isFunction, parseFunction, walkTree } from '../../../support/syntax-tree.ts';
import type { Call, Spec } from '../spec.ts';
import { Fingerprint, IncomparableError } from '../state-equality.ts';

/** Maps each `step` from {@link convertingErrors} to the spec whose `step` it calls. */
const originals = new WeakMap<object, Spec>();

/** Returns a spec whose `step` converts the errors that it throws. Unlike other wrappers, it doesn't hide the source. */
export function convertingErrors(spec: Spec, convert: (error: unknown) => unknown): Spec {
  const step: Spec['step'] = (state, call) => {
    try {
      return spec.step(state, call);
    } catch (error) {
      throw convert(error);
    }
  };
  originals.set(step, spec);
  return { ...spec, step };
}

/**
 * Whether the initial state is a plain object or a Map, and the source of `step` uses its state in these ways only:
 *
 *                          a plain object                 a Map
 *     to look up a key     state[key], key in state       state.get(key), state.has(key)
 *     in a returned list   state                          state
 *                          { ...state, [key]: value }     new Map(state).set(key, value)
 *
 * A copy may also be kept in a variable, if that is only written to, as in `next[key] = value`, and returned.
 *
 * Such a `step` depends only on the keys that it looks up, and changes only the keys that it sets.
 */
export function isWrittenByKey(spec: Spec, initial: unknown): boolean {
  // oxlint-disable-next-line typescript/unbound-method -- only its source is read
  const step = isEntries(initial) ? parseFunction((originals.get(spec.step) ?? spec).step) : undefined;
  const state = step?.params[0];
  if (step === undefined || state?.type !== 'Identifier') return false;
  const isMap = initial instanceof Map;
  const allowed = new Set<AnyNode | undefined>([state]);
  const isNamed = (node: AnyNode | undefined, ...names: readonly string[]): boolean =>
    node?.type === 'Identifier' && names.includes(node.name);
  const allow = (node: AnyNode | undefined, names = [state.name]): boolean => {
    if (isNamed(node, ...names)) allowed.add(node);
    return isNamed(node, ...names);
  };
  const spreadsState = (node: AnyNode | null | undefined): boolean =>
    node?.type === 'SpreadElement' && allow(node.argument);
  const receiverOf = (node: AnyNode, ...methods: readonly string[]): AnyNode | undefined => {
    if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
    return !node.callee.computed && isNamed(node.callee.property, ...methods) ? node.callee.object : undefined;
  };
  const isCopy = (node: AnyNode | undefined): boolean => {
    if (node === undefined) return false;
    if (node.type === 'NewExpression') {
      const [entries] = node.arguments;
      const isOfState = entries?.type === 'ArrayExpression' ? spreadsState(entries.elements[0]) : allow(entries);
      return isMap && isNamed(node.callee, 'Map') && isOfState;
    }
    if (node.type !== 'ObjectExpression') return isMap && isCopy(receiverOf(node, 'set'));
    return !isMap && spreadsState(node.properties[0]);
  };
  const nodes = walkTree(step);
  const copies: string[] = [];
  for (const node of nodes)
    if (
      node.type === 'VariableDeclarator' &&
      node.id.type === 'Identifier' &&
      node.id.name !== state.name &&
      isCopy(node.init ?? undefined)
    ) {
      copies.push(node.id.name);
      allowed.add(node.id);
    }
  const states = [state.name, ...copies];
  const isList = (node: AnyNode): boolean =>
    node.type === 'ArrayExpression' &&
    node.elements.every((one) => one !== null && branchesOf(one).every((next) => allow(next, states) || isCopy(next)));

  for (const node of nodes)
    if (isMap) {
      allow(receiverOf(node, 'get', 'has'));
      if (node.type === 'ExpressionStatement') allow(receiverOf(node.expression, 'set'), copies);
    } else if (node.type === 'MemberExpression') allow(node.object);
    else if (node.type === 'BinaryExpression' && node.operator === 'in') allow(node.right);
    else if (node.type === 'CallExpression' && isNamed(receiverOf(node, 'hasOwn'), 'Object')) allow(node.arguments[0]);
    else if (node.type === 'AssignmentExpression' && node.operator === '=' && node.left.type === 'MemberExpression')
      allow(node.left.object, copies);
  const returned = step.expression
    ? [step.body]
    : walkTree(step.body, (node) => !isFunction(node)).flatMap((node) =>
        node.type === 'ReturnStatement' ? (node.argument ?? []) : [],
      );
  return (
    returned.flatMap(branchesOf).every(isList) &&
    nodes.every((node) => (isNamed(node, ...states) ? allowed.has(node) : !isNamed(node, 'arguments', 'eval')))
  );
}

function branchesOf(node: AnyNode): readonly AnyNode[] {
  return node.type === 'ConditionalExpression' ? [node.consequent, node.alternate].flatMap(branchesOf) : [node];
}

/** Whether a value is a Map or a plain object that behaves exactly as its copy does. */
function isEntries(value: unknown): value is object {
  const prototype: unknown = Object.getPrototypeOf(value ?? 0);
  if (prototype === Map.prototype) return Reflect.ownKeys(value as object).length === 0;
  const isData = (key: PropertyKey): boolean => {
    const property = Object.getOwnPropertyDescriptor(value, key)!;
    return property.enumerable === true && 'value' in property;
  };
  return prototype === Object.prototype && Reflect.ownKeys(value as object).every(isData);
}

/** Stands for accesses that can't be attributed to a key. */
export const ANY_KEY: unique symbol = Symbol();

/**
 * Runs a `step` that {@link isWrittenByKey}, and reports each key that it looks up or sets. It gets a view of the state
 * that answers lookups, but whose copies are empty, so the states that it returns contain only the keys that it has set.
 */
export function traceKeys(spec: Spec, state: unknown, call: Call, report: (key: unknown) => void): void {
  const found = <T>(key: unknown, value: T): T => {
    // A method, such as `valueOf`, could see the whole state.
    report(typeof value === 'function' || Object(key) === key ? ANY_KEY : key);
    return value;
  };
  const view =
    state instanceof Map
      ? {
          get: (key: unknown): unknown => found(key, state.get(key)),
          has: (key: unknown) => found(key, state.has(key)),
          *[Symbol.iterator]() {},
        }
      : new Proxy(
          {},
          {
            get: (_, key) => found(key, Reflect.get(state as object, key)),
            has: (_, key) => found(key, key in (state as object)),
            getOwnPropertyDescriptor: (_, key) =>
              found(key, Object.hasOwn(state as object, key)) ? { configurable: true } : undefined,
          },
        );
  for (const next of spec.step(view, call)) {
    if (next === view) continue;
    if (!isEntries(next) || mayHoldCode(next)) report(ANY_KEY);
    else for (const key of next instanceof Map ? next.keys() : Reflect.ownKeys(next)) found(key, undefined);
  }
}

/** Whether a value contains a function or an instance of a class, which could look up keys after `step` has returned. */
function mayHoldCode(value: unknown): boolean {
  try {
    void new Fingerprint(value);
    return false;
  } catch (error) {
    if (error instanceof IncomparableError) return true;
    throw error;
  }
}
