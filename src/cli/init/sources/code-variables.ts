import type { Folder } from '../folder.ts';

/** A variable that the application reads. */
export interface UsedVariable {
  readonly source: string;
  /** Its default, if that is a literal. */
  readonly fallback: string | undefined;
  readonly isRequired: boolean;
  /** As the code names it, if it does. */
  readonly type?: string;
}

export type UsedVariables = ReadonlyMap<string, UsedVariable>;

const NAME = '([A-Z][A-Z\\d_]+)';
const QUOTED = `\\s*["']${NAME}["']\\s*`;
const DEFAULT = String.raw`(?:[\])\s]*(?:,|\|\||\?\?|or\b|\{)\s*(?:default\s*=\s*)?(?:f?["'\x60]([^"'\x60\n]*)|(\d+)))?`;

const READS = [
  String.raw`\b(?:\w*(?:env|Env|ENV)\w*|(?<!app\.)config(?:Service)?|viper)(?:\.\w+(?:<\w+>)?)?[[(]${QUOTED}${DEFAULT}`,
  String.raw`\benv\.${NAME}\b${DEFAULT}`,
  String.raw`\b(?:env|envconfig|mapstructure):"${NAME}(?:.*efault:"([^"]*))?`,
  // The keys of a schema or a table of options.
  String.raw`^[ \t]+"?${NAME}"?: +(?:\{$|Joi\.|z\.|(?:str|num|port|url)\((?:.*default: *"?([^" ,]*))?)`,
].map((source) => new RegExp(source, 'm'));

/** These fail without a value. In Python, a read in a block is usually under a condition. */
const REQUIRED_READS = [
  String.raw`^\w.*\b(?:environ\[|(?:env|env\.\w+(?<!get)|config)\((?=[^,\n]*(?:, *cast=[\w()]+)?\)$))${QUOTED}`,
  String.raw`\bint\(os\.(?:getenv|environ\.get)\(${QUOTED}\)\)$`,
  String.raw`\bENV\.fetch\(${QUOTED}\)(?! *(?:\{|do\b))`,
  String.raw`\b(?:env|envconfig):"${NAME}(?!.*efault:).*required`,
  String.raw`^[ \t]+${NAME}: +(?!.*(?:default|optional))(?:Joi\..*required|z\..*,$)`,
].map((source) => new RegExp(source, 'm'));

const SETTINGS_CLASS = /^class \w+\(.*Settings.*\):\n((?:[ \t].*\n|\n)+)/m;
const FIELD = /^ {4}([a-z]\w*): *([^=\n#]+)(= *(?:f?["']([^"'\n]*)|(\d+))?)?/gim;

/** Finds the usual ways to read a variable in Python, Ruby, Go and JavaScript, and in the files of Spring. */
export function findUsedVariables(app: Folder, code: RegExp): UsedVariables {
  const used = new Map<string, UsedVariable>();
  const add = (name: string, variable: UsedVariable): void => {
    const fallback = used.get(name)?.fallback ?? variable.fallback;
    used.set(name, { ...variable, fallback, isRequired: variable.isRequired && fallback === undefined });
  };
  for (const pattern of [...READS, ...REQUIRED_READS])
    for (const {
      source,
      groups: [name = '', text, number],
    } of app.matches(code, pattern))
      add(name, { source, fallback: text ?? number, isRequired: REQUIRED_READS.includes(pattern) });
  for (const { source, groups } of app.matches(code, /\{([\w\s,]+)\} = process\.env\b/))
    for (const name of groups[0]!.match(/\w+/g) ?? []) add(name, { source, fallback: undefined, isRequired: false });
  for (const { source } of app.matches(code, /\bdj_database_url\.config\(|\benv\.db(?:_url)?\((?!\s*["'])/))
    add('DATABASE_URL', { source, fallback: undefined, isRequired: false });
  for (const {
    source,
    groups: [name = '', fallback],
  } of app.matches(/\/application[\w-]*\.\w+$/, new RegExp(`\\$\\{${NAME}(?::([^}]*))?\\}`)))
    add(name, { source, fallback, isRequired: true });
  for (const {
    source,
    groups: [body = ''],
  } of app.matches(/\.py$/, SETTINGS_CLASS)) {
    if (!/BaseSettings|pydantic/.test(app.root.read(source))) continue;
    const prefix = /env_prefix\W+(\w+_)["']/.exec(body)?.[1] ?? '';
    for (const [, field, type = '', assignment, text, number] of body.matchAll(FIELD))
      add(`${prefix}${field}`.toUpperCase(), {
        source,
        type,
        fallback: text ?? number,
        isRequired: assignment === undefined && !/Optional|None|Settings|Config|\[$/.test(type),
      });
  }
  return used;
}
