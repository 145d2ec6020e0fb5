import { createRequire } from 'node:module';
import type * as Acorn from 'acorn';

/** Methods that are called only for their boolean result. */
const PREDICATES = ['every', 'some', 'includes', 'has', 'startsWith', 'endsWith'];
const known = new WeakMap<object, boolean>();

/**
 * Whether the body of a function has a statement that is only a condition, such as `items.every(isValid);`. A check
 * that returns nothing passes, so a forgotten `return` would make it pass always.
 */
export function discardsCondition(check: (...args: never[]) => unknown): boolean {
  if (!known.has(check)) known.set(check, statementsOf(check.toString()).some(isCondition));
  return known.get(check)!;
}

function statementsOf(source: string): readonly Acorn.Expression[] {
  // Loaded here, since most checks return their result.
  const { parseExpressionAt } = createRequire(import.meta.url)('acorn') as typeof Acorn;
  try {
    const { body } = parseExpressionAt(source, 0, { ecmaVersion: 'latest' }) as Acorn.Function;
    if (body.type !== 'BlockStatement') return [];
    return body.body.flatMap((statement) => (statement.type === 'ExpressionStatement' ? [statement.expression] : []));
  } catch {
    // Methods and bound functions have no source that is an expression.
    return [];
  }
}

function isCondition(node: Acorn.Expression): boolean {
  if (node.type === 'LogicalExpression') return isCondition(node.right);
  if (node.type === 'UnaryExpression') return node.operator === '!';
  if (node.type !== 'CallExpression') return node.type === 'BinaryExpression';
  const { callee } = node;
  if (callee.type !== 'MemberExpression' || callee.property.type !== 'Identifier') return false;
  return PREDICATES.includes(callee.property.name) && !startsWithAssertion(callee.object);
}

/** Chai has assertions with the names of predicates, as in `expect(list).includes(1)`. */
function startsWithAssertion(node: Acorn.AnyNode): boolean {
  if (node.type === 'Identifier') return /^(expect|assert)$/.test(node.name);
  if (node.type === 'MemberExpression') return startsWithAssertion(node.object) || startsWithAssertion(node.property);
  if (node.type === 'SequenceExpression') return node.expressions.some(startsWithAssertion);
  return node.type === 'CallExpression' && startsWithAssertion(node.callee);
}
