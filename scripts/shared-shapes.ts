import ts from 'typescript';

/**
 * Rewrites `{ ...a, b }` to `{ __proto__: Object.prototype, ...a, b }`, which means the same. On Node 20, the first form
 * gives each new object a hidden class of its own if `a` has no `b`. That is ten times slower to make, and slows down
 * all code that reads such objects (docs/speed.md).
 */
export function withSharedShapes(path: string, source: string): string {
  if (!/\{\s*\.\.\./.test(source)) return source;
  const pieces: string[] = [];
  let copied = 0;
  const visit = (node: ts.Node): void => {
    const first = ts.isObjectLiteralExpression(node) ? node.properties[0] : undefined;
    if (first !== undefined && ts.isSpreadAssignment(first)) {
      pieces.push(source.slice(copied, first.pos), ' __proto__: Object.prototype,');
      copied = first.pos;
    }
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(path, source, ts.ScriptTarget.Latest));
  return pieces.join('') + source.slice(copied);
}
