// Translates the flags that name, change or define a test into the modules of a catalogue.
import { resolve } from 'node:path';
import type { Catalogue } from '../../definition/catalogue.ts';
import { variantName } from '../../definition/export-names.ts';
import type { Plan, RecordedOptions } from '../../definition/plan.ts';
import { findSecrets } from '../../definition/secrets/known-secrets.ts';
import { Redactor } from '../../definition/secrets/redactor.ts';
import { maelstromNode } from '../../services/definition/nodes/maelstrom-node.ts';
import type { TestOverrides } from '../../services/definition/tests/test.ts';
import type { TestDefinition } from '../../services/definition/tests/test-definition.ts';
import type { TestModule } from '../../services/load-catalogue.ts';
import { SIMULATED_STORES, STORE_NAMES } from '../../services/stores/catalogue.ts';
import { UsageError } from '../../support/errors.ts';
import { readText } from '../../support/read-text.ts';
import { parseName } from '../../support/unknown-name-error.ts';
import { holdingPrints } from '../output/redact-prints.ts';
import type { WithEngines } from './choose-engines.ts';
import { findModules, isSourceFile, type WantedCode } from './find-modules.ts';
import { optionNames } from './option.ts';
import { type Flags, type OptionName, parseFlags, refuseFlags, type TypedFlags } from './table.ts';
import { LIVE_NAMES, PROGRAM_OPTIONS, TEST_OPTIONS } from './test-options.ts';

/**
 * Loads a command's systems. This is done lazily, because loading takes longer than some entire commands.
 * @param changes overrides the test flags or the file. For a case, the flags come from its plan.
 */
export type LoadCatalogue = (
  changes?: { readonly flags?: TypedFlags; readonly file?: string } | CaseToLoad,
) => Promise<Catalogue>;

type CaseToLoad = { readonly path: string; readonly plan: Plan } & Pick<TestModule, 'engines'>;

/** The program of `--bin`, with its arguments and the variables of `--env`. */
interface Program {
  readonly path: string;
  readonly args: readonly string[];
  readonly env: readonly Variable[];
}

type Variable = NonNullable<Flags['env']>[number];

/** The code that a command line names. */
export interface NamedCode {
  /** The module that exports the bundled systems. */
  readonly bundled: URL;
  /** The arguments that name systems. */
  readonly names: readonly string[];
  /** The arguments after `--`. */
  readonly programArgs: readonly string[];
}

const PROGRAM_NAMES = optionNames(PROGRAM_OPTIONS);
/** `--nodes-file` is recorded as `--nodes`, since a case never names a file. */
const RECORDED_NAMES: readonly OptionName[] = [...optionNames(TEST_OPTIONS), ...PROGRAM_NAMES];
const DEFAULT_IDS: readonly string[] = ['n1', 'n2', 'n3', 'n4', 'n5'];

/**
 * Returns the loader of a command.
 *
 * @throws UsageError if the command line names more than one of files, stores and a program
 */
export function createLoader(typed: TypedFlags, code: NamedCode, withEngines: WithEngines): LoadCatalogue {
  const { module: option = [], bin, env = [] } = parseFlags(typed);
  const program = bin === undefined ? undefined : { path: bin, args: code.programArgs, env };
  // A file among the arguments goes last, so that `--variant` selects among its exports.
  const named = [...new Set([...option, ...code.names.filter(isSourceFile)])];
  if (bin !== undefined && named.length > 0)
    throw new UsageError(`--bin and ${named[0]} both specify a system; remove one.`);
  const store = named.filter((name) => SIMULATED_STORES.has(name));
  const otherFiles = named.filter((name) => !SIMULATED_STORES.has(name));
  const file = named.length > 0 ? otherFiles.pop() : process.env['CAPCHECK_MODULE'];
  if (file !== undefined && store.length > 0)
    throw new UsageError(`--module takes files or stores, but found ${file} and ${store[0]}.`);
  const modulesOfCase = ({ path, plan, engines }: CaseToLoad): readonly (string | TestModule)[] => {
    const options = readRecorded(path, plan);
    const [name = ''] = plan.system.split('/');
    const isStore = STORE_NAMES.includes(name) || SIMULATED_STORES.has(name);
    // If the user didn't pass the case's code, load nothing. `validateCase` will then explain which flag is missing.
    if ((options['workload'] !== undefined) !== (bin !== undefined)) return [];
    if (options['live'] === true && !file && bin === undefined && !isStore) return [];
    return chooseModules(options, program, { ...code, file, otherFiles, names: [plan.system], engines });
  };
  const catalogues = new Map<string, Catalogue>();
  return async (changes = {}) => {
    if (bin === undefined) refuseFlags(typed, ['env'], 'requires --bin; in a test file, give each node its "env"');
    const modules =
      'plan' in changes
        ? modulesOfCase(changes)
        : withEngines(
            chooseModules(recordFlags(changes.flags ?? typed), program, {
              ...code,
              ...(changes.file === undefined ? { file, otherFiles } : { file: changes.file }),
              names: [...code.names, ...store],
              needsAll: (typed.scenario ?? typed.guarantee ?? typed.canary) !== undefined,
            }),
          );
    const key = JSON.stringify(modules);
    const { loadCatalogue } = await import('../../services/load-catalogue.ts');
    const catalogue = catalogues.get(key) ?? (await holdingPrints(() => loadCatalogue(modules)));
    catalogues.set(key, catalogue);
    return catalogue;
  };
}

/** The flags that a plan records, in the order of the table. */
function recordFlags(typed: TypedFlags): RecordedOptions {
  const { nodesFile, ...others } = typed;
  for (const name of ['select', 'touching'] as const)
    if (typed[name] === '') throw new UsageError(`--${name} needs the name of an operation.`);
  if (typed.bin === undefined) refuseFlags(typed, PROGRAM_NAMES, 'requires --bin; a test file has its own settings');
  if ([typed.node, typed.nodes, nodesFile, typed.nodeCount].filter((given) => given !== undefined).length > 1)
    throw new UsageError('--node, --nodes, --nodes-file and --node-count are mutually exclusive.');
  const flags: TypedFlags = {
    ...(typed.bin !== undefined && { workload: 'lin-kv' }),
    ...others,
    ...(nodesFile !== undefined && { nodes: splitList(readText(String(nodesFile))).join() }),
  };
  return Object.fromEntries(RECORDED_NAMES.flatMap((name) => (flags[name] ? [[name, flags[name]]] : [])));
}

function readRecorded(path: string, { options = {} }: Plan): RecordedOptions {
  try {
    const known = RECORDED_NAMES.filter((name) => name !== 'nodesFile');
    for (const name of Object.keys(options)) parseName('option', name, known);
    parseFlags(options);
    return options;
  } catch (error) {
    throw new UsageError(`${path}: field "plan.options": ${(error as Error).message}`);
  }
}

function chooseModules(
  options: RecordedOptions,
  program: Program | undefined,
  code: NamedCode & WantedCode & Pick<TestModule, 'engines'>,
): readonly (string | TestModule)[] {
  const flags = parseFlags(options);
  const { live: isLive = false, timeLimit, recovery, clients, pace, proxies, archiveData, select, exhaustive } = flags;
  if (!isLive) refuseFlags(options, LIVE_NAMES, 'requires --live');
  else refuseFlags(options, ['supervise'], 'applies only to simulated runs');
  const overrides: TestOverrides = {
    ...(timeLimit !== undefined && { timeLimitMillis: timeLimit }),
    ...(recovery !== undefined && { recoveryMillis: recovery }),
    ...(clients !== undefined && { clients }),
    ...(flags.supervise !== undefined && { supervised: flags.supervise.split(',') }),
    ...(pace !== undefined && { paceMillis: pace }),
    ...(proxies !== undefined && { proxies }),
    ...(select !== undefined && { operations: [...new Set(select.split(','))] }),
    ...(flags.touching !== undefined && { touching: [...new Set(flags.touching.split(','))] }),
    ...(exhaustive === true && { isExhaustive: true }),
    ...(archiveData !== undefined && { archivesData: archiveData }),
  };
  const changes = { isLive, overrides, options, engines: code.engines };
  if (program === undefined) return findModules(code, changes);
  const definition = defineProgramTest(flags, program);
  const bin = { ...program, env: program.env.map(printedVariable) };
  return [{ ...changes, file: resolve(definition.name!), definition, bin }];
}

function withValue([name, value = process.env[name]]: Variable): readonly [name: string, value: string] {
  if (value === undefined)
    throw new UsageError(`--env ${name}: this variable is not set. Export it, or add its value.`);
  return [name, value];
}

/** The word of `--env` in a printed command. Pages show it too, so a secret then has to come from the shell. */
function printedVariable([name, value]: Variable): string {
  const variables = { [name]: value };
  const isSecret = new Redactor({ values: findSecrets({}, [variables]) }).redact(variables) !== variables;
  return value === undefined || isSecret ? name : `${name}=${value}`;
}

/** Builds a test from `maelstrom test` flags. As in Maelstrom, it has no faults unless they are requested. */
function defineProgramTest(flags: Flags, { path, args, env }: Program): TestDefinition {
  const { workload = '', node, nodes, nodeCount } = flags;
  const counted = nodeCount === undefined ? DEFAULT_IDS : Array.from({ length: nodeCount }, (_, i) => `n${i}`);
  const ids = node ?? (nodes === undefined ? counted : splitList(nodes));
  if (ids.length === 0) throw new UsageError('the list of nodes is empty.');
  const settings = PROGRAM_NAMES.filter((name) => name !== 'workload' && !name.startsWith('node') && name in flags);
  return {
    name: `maelstrom-${variantName(workload)}`,
    nodes: { program: maelstromNode(path, { ids, args, env: Object.fromEntries(env.map(withValue)) }) },
    workload,
    faults: [],
    maelstrom: Object.fromEntries(settings.map((name) => [name, flags[name]])),
  };
}

function splitList(text: string): readonly string[] {
  return text.match(/[^\s,]+/g) ?? [];
}
