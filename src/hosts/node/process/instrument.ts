import { createRequire } from 'node:module';
import type * as Acorn from 'acorn';
import type { AnyNode, Options } from 'acorn';
import { JOB_STEPS, STEP_FUNCTION } from './steps.ts';

/** The function that replaces `import()`. jiti's output uses the same name. */
export const IMPORT_FUNCTION = 'jitiImport';

const MAY_NEED_CHANGES = /\b(?:while|for|import|then|catch|finally)\s*\(|\bawait\b/;
const CHAINING_METHODS = new Set(['then', 'catch', 'finally']);
const PARSER_OPTIONS: Options = { ecmaVersion: 'latest', allowReturnOutsideFunction: true };
/** The file of this code, for the keys of caches. */
export const INSTRUMENT_CODE: string = import.meta.url;

/** Replaces `length` characters at `position`. */
interface Edit {
  readonly position: number;
  readonly text: string;
  readonly length?: number;
}

/**
 * Makes a script count a step for each turn of a loop and for each promise job that it starts, so that an endless loop
 * throws with its stack, and at the same point in every replay. Also redirects `import()`. Line numbers are kept.
 *
 * @param isAsync whether `await` may occur outside functions
 * @throws SyntaxError with a field `loc`
 */
export function instrument(source: string, isAsync: boolean): string {
  if (!MAY_NEED_CHANGES.test(source)) return source;
  let result = '';
  let copied = 0;
  for (const { position, text, length = 0 } of editsOf(source, isAsync)) {
    result += source.slice(copied, position) + text;
    copied = position + length;
  }
  return result + source.slice(copied);
}

function editsOf(source: string, isAsync: boolean): Edit[] {
  // Loaded here, since a run whose modules are cached doesn't need it.
  const { Parser } = createRequire(import.meta.url)('acorn') as typeof Acorn;
  const edits: Edit[] = [];
  const parents: object[] = [Parser.parse(source, { ...PARSER_OPTIONS, allowAwaitOutsideFunction: isAsync })];
  for (let parent; (parent = parents.pop()) !== undefined;) {
    addEdits(parent as AnyNode, edits);
    for (const child of Object.values(parent) as unknown[])
      if (typeof child === 'object' && child !== null) parents.push(child);
  }
  return edits.sort((a, b) => a.position - b.position);
}

function addEdits(node: AnyNode, edits: Edit[]): void {
  switch (node.type) {
    case 'WhileStatement':
    case 'DoWhileStatement':
    case 'ForStatement':
    case 'ForOfStatement':
      // With its own `else`, the statement cannot capture one that follows the loop.
      edits.push({ position: node.body.start, text: ` if(${STEP_FUNCTION}(1));else ` });
      break;
    case 'AwaitExpression':
      countJob(node.argument, edits);
      break;
    case 'CallExpression': {
      const { callee } = node;
      const [first] = node.arguments;
      const method =
        callee.type === 'MemberExpression' && callee.property.type === 'Identifier' && callee.property.name;
      if (method && CHAINING_METHODS.has(method) && first && first.type !== 'SpreadElement') countJob(first, edits);
      break;
    }
    case 'ImportExpression':
      edits.push({ position: node.start, text: IMPORT_FUNCTION, length: 'import'.length });
      break;
    default:
  }
}

function countJob({ start, end }: AnyNode, edits: Edit[]): void {
  edits.push({ position: start, text: `(${STEP_FUNCTION}(${JOB_STEPS}),` }, { position: end, text: ')' });
}
