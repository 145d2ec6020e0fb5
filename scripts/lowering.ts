// Rewrites forms of the language that cost V8 much into equivalent ones that cost little, for the bundle. Most of a short campaign
// runs in code that is not optimized yet, where every use of the iterator protocol is several calls, and ten times the bytecode
// of an index. The sources stay as they read best. docs/speed.md has the gains.
import ts from 'typescript';

/** The text of a node, with the rewrites applied to it. */
type TextOf = (node: ts.Node) => string;

/** Returns the text that replaces a node, or undefined if the node is not of its form. */
type Rewrite = (node: ts.Node, textOf: TextOf) => string | undefined;

/**
 * The source of a file in cheaper forms. With a `checker`, the rewrites rely on the types; without, only one is made that holds for
 * any values. The types of foreign input can't be relied on: a loop by index doesn't notice that it was given no array.
 */
export function lower(file: ts.SourceFile, checker?: ts.TypeChecker): string {
  const rewrites =
    checker === undefined
      ? [spreadOverPrototype]
      : [spreadOverPrototype, plainField, loopByIndex(checker), patternByIndex(checker), yieldWait(checker)];
  const textOf: TextOf = (node) => {
    for (const rewrite of rewrites) {
      const text = rewrite(node, textOf);
      if (text !== undefined) return text;
    }
    let text = '';
    let copied = node.pos;
    ts.forEachChild(node, (child) => {
      text += file.text.slice(copied, child.pos) + textOf(child);
      copied = child.end;
    });
    return text + file.text.slice(copied, node.end);
  };
  return textOf(file);
}

/**
 * `{ ...a, b }` becomes `{ __proto__: Object.prototype, ...a, b }`. On Node 20, the first form gives each new object a hidden
 * class of its own if `a` has no `b`. That is ten times slower to make, and slows down all code that reads such objects.
 */
const spreadOverPrototype: Rewrite = (node, textOf) => {
  if (!ts.isObjectLiteralExpression(node) || node.properties[0]?.kind !== ts.SyntaxKind.SpreadAssignment)
    return undefined;
  return ` { __proto__: Object.prototype,${node.properties.map(textOf).join(',')} }`;
};

/** `#x` in class `A` becomes `A$x`. V8 keeps private names in a scope, and checks the class at each call of a private method. */
const plainField: Rewrite = (node) => {
  if (!ts.isPrivateIdentifier(node)) return undefined;
  const owner = ts.findAncestor(node, ts.isClassLike)?.name;
  return owner && `${node.getFullText().slice(0, node.getLeadingTriviaWidth())}${owner.text}$${node.text.slice(1)}`;
};

/** `for (const x of array)` becomes a loop by index, which also sees the items that are added on the way. */
function loopByIndex(checker: ts.TypeChecker): Rewrite {
  return (node, textOf) => {
    if (!ts.isForOfStatement(node) || node.awaitModifier !== undefined) return undefined;
    if (!ts.isVariableDeclarationList(node.initializer) || !isArray(checker, node.expression)) return undefined;
    const [items, at] = [`items$${node.pos}`, `at$${node.pos}`];
    const head = `let ${items} = ${textOf(node.expression)}, ${at} = 0; ${at} < ${items}.length; ${at}++`;
    return `\nfor (${head}) { ${textOf(node.initializer)} = ${items}[${at}]; ${textOf(node.statement)} }`;
  };
}

/** The pattern `[a, b]` for an array becomes `{ 0: a, 1: b }`. */
function patternByIndex(checker: ts.TypeChecker): Rewrite {
  return (node, textOf) => {
    if (!ts.isArrayBindingPattern(node)) return undefined;
    const hasRest = node.elements.some((element) => ts.isBindingElement(element) && element.dotDotDotToken);
    if (hasRest || !isArray(checker, node)) return undefined;
    const fields = node.elements.flatMap((element, at) =>
      ts.isBindingElement(element) ? [`${at}:${textOf(element)}`] : [],
    );
    return ` { ${fields.join(', ')} }`;
  };
}

/** `yield* wait` becomes `yield wait`: as an iterator, a `Wait` does nothing but yield itself and return the answer. */
function yieldWait(checker: ts.TypeChecker): Rewrite {
  return (node, textOf) => {
    if (!ts.isYieldExpression(node) || node.asteriskToken === undefined) return undefined;
    const isWait = checker.getTypeAtLocation(node.expression!).getSymbol()?.name === 'Wait';
    return isWait ? ` yield (${textOf(node.expression!)})` : undefined;
  };
}

function isArray(checker: ts.TypeChecker, node: ts.Node): boolean {
  const type = checker.getTypeAtLocation(node);
  return (type.isUnion() ? type.types : [type]).every((each) => checker.isArrayType(each) || checker.isTupleType(each));
}
