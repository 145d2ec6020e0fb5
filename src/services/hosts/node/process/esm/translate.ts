// Translates an ES module into a generator function body, so that each simulated process can have its own instance (a
// real module has one per thread). The generator yields before the first statement, with functions hoisted and
// variables uninitialized, so that the module can be linked.
import { createRequire } from 'node:module';
import type { AnyNode, ExportDefaultDeclaration, Identifier, ImportAttribute, Literal, Program } from 'acorn';
import type * as EslintScope from 'eslint-scope';
import { walkTree } from '../../../../../support/syntax-tree.ts';
import { applyEdits, type Edit, parse, stepEdits } from '../instrument.ts';

/** The parameter through which the generator gets `declare` and `import.meta`. */
export const HOST = '__capcheckModule';
/** This module's URL, for use in cache keys. */
export const TRANSLATE_CODE: string = import.meta.url;
const DEFAULT = '__capcheckDefault';
const GAP = String.raw`(?:\s|//.*|/\*[^]*?\*/)*`;
const EXPORT_DEFAULT = new RegExp(`^export${GAP}default`);
const FUNCTION_KEYWORDS = new RegExp(String.raw`^(?:async${GAP})?function(?:${GAP}\*)?`);

export interface ModuleRequest {
  readonly specifier: string;
  readonly attributes: Readonly<Record<string, unknown>>;
}

/**
 * An imported binding: the export `name` of the module `requests[request]`, or that module's namespace if `name` is
 * undefined.
 */
export interface Imported {
  readonly request: number;
  readonly name: string | undefined;
}

export interface ModuleInterface {
  readonly requests: ModuleRequest[];
  readonly imports: Imported[];
  /** A number is an index into the module's variables. */
  readonly exports: Map<string, number | Imported>;
  /** The requests of `export *`. */
  readonly stars: number[];
}

const nameOf = (node: Identifier | Literal): string => (node.type === 'Identifier' ? node.name : String(node.value));

/** Keeps the line numbers. @throws SyntaxError with a field `loc` */
export function translateModule(source: string): { script: string; isAsync: boolean; linking: ModuleInterface } {
  const program = parse(source, { sourceType: 'module', ranges: true });
  const nodes = walkTree(program);
  const { analyze } = createRequire(import.meta.url)('eslint-scope') as typeof EslintScope;
  const scopes = analyze(program as never, { ecmaVersion: 2025, sourceType: 'module', ignoreEval: true });
  const { variables } = scopes.acquire(program as never, true)!;
  const module = new Declarations(source, program, (node) =>
    scopes.getDeclaredVariables(node as never).flatMap(({ name, scope }) => (scope.type === 'module' ? name : [])),
  );
  const references = variables.flatMap((variable) => (module.imports.has(variable.name) ? variable.references : []));
  const edits = [...stepEdits(nodes), ...module.edits, ...expressionEdits(nodes, references)];
  const imported = [...module.imports.keys()].join();
  const getters = module.variables.map((name) => `()=>${name}`).join();
  const head = `"use strict";let[${imported}]=[];${HOST}.declare([${getters}],(${HOST})=>[${imported}]=${HOST});${module.prologue}yield;`;
  const topLevel = walkTree(program, ({ type }) => !type.includes('Function'));
  const { requests, imports, exports, stars } = module;
  return {
    script: head + applyEdits(source, edits),
    isAsync: topLevel.some(isAwait),
    linking: { requests, imports: [...imports.values()], exports, stars },
  };
}

function isAwait(node: AnyNode): boolean {
  if (node.type === 'VariableDeclaration') return node.kind === 'await using';
  return node.type === 'AwaitExpression' || (node.type === 'ForOfStatement' && node.await);
}

/**
 * Rewrites each use of an imported name into a call, because imports are stored as getter functions to keep them live.
 */
function expressionEdits(nodes: readonly AnyNode[], references: readonly EslintScope.Reference[]): Edit[] {
  const edits: Edit[] = [];
  const roles = new Map<number, 'shorthand' | 'constructor' | 'export'>();
  for (const node of nodes) {
    if (node.type === 'Property' && node.shorthand) roles.set(node.start, 'shorthand');
    if (node.type === 'NewExpression') roles.set(node.callee.start, 'constructor');
    if (node.type === 'ExportSpecifier') roles.set(node.start, 'export');
    if (node.type === 'MetaProperty' && node.meta.name === 'import')
      edits.push({ position: node.start, length: 'import'.length, text: HOST });
  }
  for (const [identifier, isWrite] of new Map(references.map((each) => [each.identifier, each.isWrite()]))) {
    const { name, start, end } = identifier as unknown as Identifier;
    const role = roles.get(start);
    // Assigning to an import must throw a TypeError. Assigning to the getter's read-only `name` property does just
    // that.
    const use = isWrite ? `${name}.name` : `${name}()`;
    const text = role === 'shorthand' ? `${name}:${use}` : role === 'constructor' ? `(${use})` : use;
    if (role !== 'export') edits.push({ position: start, length: end - start, text });
  }
  return edits;
}

/** The `import` and `export` statements of a module, and the edits that remove them. */
class Declarations {
  readonly requests: ModuleRequest[] = [];
  /** By their local names. */
  readonly imports = new Map<string, Imported>();
  readonly exports = new Map<string, number | Imported>();
  readonly stars: number[] = [];
  /** The exported variables. */
  readonly variables: string[] = [];
  readonly edits: Edit[] = [];
  prologue = '';
  readonly #source: string;
  readonly #localExports = new Map<string, string>();

  constructor(source: string, program: Program, namesDeclaredBy: (node: AnyNode) => readonly string[]) {
    this.#source = source;
    for (const node of program.body)
      if (node.type === 'ExportDefaultDeclaration') this.#addDefault(node);
      else if (node.type === 'ExportNamedDeclaration' && node.declaration) {
        for (const name of namesDeclaredBy(node.declaration)) this.#localExports.set(name, name);
        this.#replace(node.start, node.declaration.start, ';');
      } else if (this.#addList(node)) this.#replace(node.start, node.end, ';');
    this.variables.push(...new Set(this.#localExports.values()));
    for (const [name, local] of this.#localExports)
      this.exports.set(name, this.imports.get(local) ?? this.variables.indexOf(local));
  }

  /** Records an import, re-export or export list. Returns false for any other statement. */
  #addList(node: AnyNode): boolean {
    if (node.type === 'ImportDeclaration') {
      const request = this.#request(node.source, node.attributes);
      for (const each of node.specifiers) {
        const name =
          each.type === 'ImportSpecifier'
            ? nameOf(each.imported)
            : each.type === 'ImportDefaultSpecifier'
              ? 'default'
              : undefined;
        this.imports.set(each.local.name, { request, name });
      }
    } else if (node.type === 'ExportAllDeclaration') {
      const request = this.#request(node.source, node.attributes);
      if (node.exported) this.exports.set(nameOf(node.exported), { request, name: undefined });
      else this.stars.push(request);
    } else if (node.type === 'ExportNamedDeclaration') {
      const request = node.source ? this.#request(node.source, node.attributes) : undefined;
      for (const { local, exported } of node.specifiers)
        if (request === undefined) this.#localExports.set(nameOf(exported), nameOf(local));
        else this.exports.set(nameOf(exported), { request, name: nameOf(local) });
    } else return false;
    return true;
  }

  #addDefault({ start, end, declaration }: ExportDefaultDeclaration): void {
    const after = (pattern: RegExp, from: number): number => from + pattern.exec(this.#source.slice(from))![0].length;
    const isFunction = declaration.type === 'FunctionDeclaration';
    const name = isFunction || declaration.type === 'ClassDeclaration' ? declaration.id?.name : undefined;
    this.#localExports.set('default', name ?? DEFAULT);
    if (name === undefined && !isFunction) {
      // Wrap the expression in `{default: …}`, so that an anonymous class or function is named "default".
      this.#replace(start, after(EXPORT_DEFAULT, start), `;const ${DEFAULT}={default:`);
      this.edits.push({ position: this.#source[end - 1] === ';' ? end - 1 : end, text: '}.default;' });
      return;
    }
    this.#replace(start, declaration.start, ';');
    if (name !== undefined) return;
    this.edits.push({ position: after(FUNCTION_KEYWORDS, declaration.start), text: ` ${DEFAULT}` });
    // Use `({}).constructor`, because the module may shadow `Object`.
    this.prologue = `({}).constructor.defineProperty(${DEFAULT},"name",{value:"default"});`;
  }

  #request(source: Literal, list: readonly ImportAttribute[]): number {
    const attributes = Object.fromEntries(list.map(({ key, value }) => [nameOf(key), value.value]));
    return this.requests.push({ specifier: nameOf(source), attributes }) - 1;
  }

  #replace(start: number, end: number, text: string): void {
    const blank = this.#source.slice(start, end).replaceAll(/./g, ' ');
    this.edits.push({ position: start, length: end - start, text: text + blank.slice(1) });
  }
}
