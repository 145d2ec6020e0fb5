import { readFileSync } from 'node:fs';
import type { ErrorObject, ValidateFunction } from 'ajv';
import { systemNamed, variantNamed } from '../../definition/systems/look-up.ts';
import { UnsupportedClusterError } from '../../definition/systems/supported-cluster.ts';
import type { System } from '../../definition/systems/system.ts';
import { show } from '../../history/history-error.ts';
import { FAULTS, kindNamed } from '../../nemesis/faults/catalogue.ts';
import { isCustomKind, nameOfKind } from '../../nemesis/faults/custom.ts';
import { StepError } from '../../nemesis/follow-script.ts';
import type { Scenario } from '../../nemesis/scenario.generated.ts';
import { SCOPES } from '../../nemesis/targets.ts';
import { compileSchema, isJson } from '../../support/schemas.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';

let compiled: ValidateFunction<Scenario> | undefined;

/** A scenario file (histories/schema/scenario.schema.json), with the line of each field for error messages. */
export class ScenarioFile {
  readonly scenario: Scenario;
  readonly #path: string;
  readonly #lines: ReadonlyMap<string, number>;

  private constructor(path: string, lines: ReadonlyMap<string, number>, scenario: Scenario) {
    this.#path = path;
    this.#lines = lines;
    this.scenario = scenario;
  }

  /**
   * Reads a scenario from a file, or from `source` itself if that is a JSON object.
   *
   * @throws ScenarioError for the first invalid field; errors of the file system
   */
  static read(systems: readonly System[], source: string): ScenarioFile {
    const [path, text] = source.startsWith('{') ? ['--scenario', source] : [source, readFileSync(source, 'utf8')];
    const content = parse(path, text);
    const lines = linesOfJson(text);
    compiled ??= compileSchema<Scenario>('scenario');
    if (!compiled(content)) {
      const { pointer, problem } = explain(content, compiled.errors ?? []);
      throw new ScenarioError(path, lineOf(lines, pointer), fieldOf(pointer), problem);
    }
    const file = new ScenarioFile(path, lines, content);
    file.#checkNames(systems);
    return file;
  }

  /** Adds the line and field of the scenario to an error from drawing a plan. Returns unrelated errors unchanged. */
  locate(error: unknown): unknown {
    if (error instanceof StepError) return this.errorAt(`/steps/${error.step}/${error.field}`, error.problem);
    const isAboutSetting =
      error instanceof TypeError ||
      error instanceof UnsupportedClusterError ||
      (error instanceof UnknownNameError && error.what.endsWith(' setting'));
    return isAboutSetting ? this.errorAt('/workload/settings', error.message) : error;
  }

  #checkNames(systems: readonly System[]): void {
    const { system, variant, steps } = this.scenario;
    const kinds = [...FAULTS, ...systems.flatMap(({ faults = [] }) => faults)].map(({ kind }) => kind);
    const names = [...new Set(kinds.map(nameOfKind))];
    for (const [i, { fault }] of steps.entries())
      if (!isCustomKind(fault) && !kinds.includes(kindNamed(fault, kinds)))
        throw this.errorAt(`/steps/${i}/fault`, new UnknownNameError('fault', fault, names).message);
    if (variant !== undefined && system === undefined)
      throw this.errorAt('/variant', 'a variant requires the field "system".');
    try {
      if (system !== undefined) systemNamed(systems, system);
    } catch (error) {
      throw error instanceof UnknownNameError ? this.errorAt('/system', error.message) : error;
    }
    try {
      if (system !== undefined && variant !== undefined) variantNamed(systemNamed(systems, system), variant);
    } catch (error) {
      throw error instanceof UnknownNameError ? this.errorAt('/variant', error.message) : error;
    }
  }

  /** An error about the field at a JSON pointer, with its line. */
  errorAt(pointer: string, problem: string): ScenarioError {
    return new ScenarioError(this.#path, lineOf(this.#lines, pointer), fieldOf(pointer), problem);
  }
}

function parse(path: string, text: string): unknown {
  const line = brokenJsonLine(text);
  if (line === undefined) return JSON.parse(text);
  throw new ScenarioError(path, line, undefined, `invalid JSON: ${show((text.split('\n')[line - 1] ?? '').trim())}.`);
}

/** The field that violates the schema, and the problem in one sentence. */
function explain(content: unknown, errors: readonly ErrorObject[]): { pointer: string; problem: string } {
  const inTarget = errors.find(({ keyword, instancePath }) => keyword === 'anyOf' && instancePath.endsWith('/target'));
  if (inTarget !== undefined) return { pointer: inTarget.instancePath, problem: explainTarget(inTarget.data) };
  const [error] = errors;
  const {
    instancePath: pointer = '',
    keyword,
    data,
    parentSchema,
    params = {},
    message = 'does not match the schema',
  } = error ?? {};
  const name = pointer.split('/').at(-1) ?? '';
  if (keyword === 'additionalProperties') {
    const { additionalProperty }: { additionalProperty?: string } = params;
    const known = Object.keys((parentSchema as { properties?: object }).properties ?? {});
    const given = additionalProperty ?? '';
    return { pointer: `${pointer}/${given}`, problem: new UnknownNameError('field', given, known).message };
  }
  if (keyword === 'enum' && typeof data === 'string')
    return {
      pointer,
      problem: new UnknownNameError(name, data, (params as { allowedValues: string[] }).allowedValues).message,
    };
  if (keyword === 'required') return { pointer, problem: `${message}.` };
  if (keyword === 'const')
    return {
      pointer,
      problem: `expected ${show((params as { allowedValue: unknown }).allowedValue)}, found ${show(data)}.`,
    };
  if (keyword === 'pattern' && name !== 'name')
    return {
      pointer,
      problem: `invalid duration ${show(data)}: expected a number followed by us, ms, s or min, such as "1.5s".`,
    };
  return { pointer, problem: `invalid value ${show(content === undefined ? content : data)}: ${message}.` };
}

function explainTarget(given: unknown): string {
  if (typeof given === 'string') return new UnknownNameError('target', given, SCOPES).message;
  return `invalid scope ${show(given)}: expected one of ${SCOPES.join(', ')}, or { "servers": ["n1"] }, { "rack": … }, { "zone": … } or { "region": … }.`;
}

function fieldOf(pointer: string): string {
  return pointer.split('/').slice(1).join('.');
}

/** The line of a value or, if unknown, of the nearest enclosing one. */
function lineOf(lines: ReadonlyMap<string, number>, pointer: string): number | undefined {
  for (let at = pointer; ; at = at.slice(0, at.lastIndexOf('/'))) {
    const line = lines.get(at);
    if (line !== undefined || at === '') return line;
  }
}

/**
 * A scenario file that cannot be read or used. The message has the file, the line, the field, the value found and the
 * allowed values.
 */
export class ScenarioError extends Error {
  override readonly name = 'ScenarioError';

  constructor(path: string, line: number | undefined, field: string | undefined, problem: string) {
    const where = [
      path,
      ...(line === undefined ? [] : [`line ${line}`]),
      ...(field === undefined || field === '' ? [] : [`field "${field}"`]),
    ];
    super(`${where.join(', ')}: ${problem}`);
  }
}

const TOKEN = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+|\n/g;

interface Frame {
  readonly pointer: string;
  /** The current index in an array; undefined for an object. */
  index: number | undefined;
  /** The name of the current property; undefined while a name is expected. */
  key: string | undefined;
}

/**
 * The line, from 1, of each value in a JSON text, by its JSON pointer, such as `/steps/0/at`. The pointer of the whole
 * text is empty.
 */
export function linesOfJson(text: string): ReadonlyMap<string, number> {
  const lines = new Map<string, number>();
  const frames: Frame[] = [];
  let line = 1;
  for (const [token] of text.matchAll(TOKEN)) {
    const frame = frames.at(-1);
    if (token === '\n') line++;
    else if (token === '}' || token === ']') frames.pop();
    else if (token === ',' && frame?.index !== undefined) frame.index++;
    else if (token === ',' && frame !== undefined) frame.key = undefined;
    else if (token !== ':') {
      const isName = frame !== undefined && frame.index === undefined && frame.key === undefined;
      if (isName) frame.key = JSON.parse(token) as string;
      const pointer = frame === undefined ? '' : `${frame.pointer}/${frame.index ?? frame.key}`;
      lines.set(pointer, line);
      if (token === '{') frames.push({ pointer, index: undefined, key: undefined });
      if (token === '[') frames.push({ pointer, index: 0, key: undefined });
    }
  }
  return lines;
}

/**
 * The first line, from 1, with a syntax error; undefined for valid JSON. Parses growing prefixes of the text, since the
 * error messages of `JSON.parse` differ between versions: the first prefix with an error before its end has the line.
 */
export function brokenJsonLine(text: string): number | undefined {
  const lines = text.split('\n');
  // With the line feed, since no JSON token continues in the next line.
  const found = lines.findIndex((_, i) => isBrokenBeforeEnd(`${lines.slice(0, i + 1).join('\n')}\n`));
  if (found >= 0) return found + 1;
  return isJson(text) ? undefined : lines.length;
}

function isBrokenBeforeEnd(prefix: string): boolean {
  try {
    JSON.parse(prefix);
    return false;
  } catch (error) {
    const { message } = error as SyntaxError;
    const position = /position (\d+)/.exec(message)?.[1];
    if (position !== undefined) return Number(position) < prefix.length;
    return !message.includes('end of JSON');
  }
}
