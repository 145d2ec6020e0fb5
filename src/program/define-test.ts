import { dirname, resolve } from 'node:path';
import type { Guarantee } from '../checkers/guarantee.ts';
import { type SystemSource, systemNameOf } from '../search/catalog.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import type { Workload } from '../workloads/workload.ts';
import { type NamedProgram, openProgram } from './open-program.ts';
import { type ProgramOptions, readOptions } from './options.ts';
import { programSystem } from './program-system.ts';
import { refuseUnreadOptions, workloadOf } from './workload-of.ts';
import {
  type OperationMessages,
  type ProgramWorkload,
  programWorkload,
  singleRequests,
} from './workloads/program-workload.ts';

/** An entry of a test file's `nodes`: the result of `program()`. */
export interface ProgramNodes {
  readonly program: NamedProgram;
  readonly count: number;
}

/**
 * Nodes that run a program which speaks Maelstrom's protocol. `count` defaults to 1.
 *
 * @param path an executable, a script, a `.wasm` file or the folder of a Go package, relative to the test file; or a
 *   command on the `PATH`
 * @throws TypeError for an invalid argument; UnknownNameError for an unknown option
 */
export function program(
  path: string,
  options: { readonly count?: number; readonly args?: readonly string[] } = {},
): ProgramNodes {
  const { count = 1, args = [], ...others } = options;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw new UnknownNameError('program() option', unknown, ['count', 'args']);
  if (typeof path !== 'string')
    throw new TypeError(`program() expects a path, as in program('python3', { args: ['node.py'] }).`);
  if (!Number.isInteger(count) || count < 1) throw new TypeError(`"count" must be a positive integer, not ${count}.`);
  return { program: { path, args }, count };
}

/** The argument of `defineTest`. Options that are not listed here are the flags of `capcheck maelstrom`, in camel case. */
export interface ProgramTestDefinition extends Partial<
  Omit<ProgramOptions, 'workload' | 'nodes' | 'nemesis' | 'concurrency'>
> {
  /** Appears in results and names of case files. Default: the file's name. */
  readonly name?: string;
  /** The programs by role. A role with one node is also its id; several are numbered: `n1`, `n2`. */
  readonly nodes: Readonly<Record<string, ProgramNodes>>;
  /** The name of one of Maelstrom's workloads, or any workload together with `messages`. */
  readonly workload: string | Workload;
  /** The request of each of the workload's operations, and the result in its reply. */
  readonly messages?: Readonly<Record<string, OperationMessages>>;
  /** Checked in addition to the workload's guarantees. */
  readonly guarantees?: readonly Guarantee[];
  /** The names that `--nemesis` accepts. Default: none. */
  readonly faults?: readonly string[];
  /** Number of clients. Default: two for each node. */
  readonly clients?: number;
}

/** The result of `defineTest`. */
export interface DefinedProgramTest extends SystemSource {
  /** The argument of `defineTest`. Spread it into another definition to test a variation. */
  readonly definition: ProgramTestDefinition;
}

const RENAMED: Readonly<Record<string, string>> = { nemesis: 'faults', concurrency: 'clients' };
const label = (option: string): string => RENAMED[option] ?? option;

/**
 * Defines a test of programs. Make it the default export of a file, and pass that file to `capcheck run`. See
 * docs/reference/maelstrom-command.md.
 *
 * @throws UnknownNameError for an unknown option, workload or fault; another Error for any other invalid option
 */
export function defineTest(definition: ProgramTestDefinition): DefinedProgramTest {
  const { name, nodes, workload: given, messages, guarantees, faults, clients, ...flags } = definition;
  const roles = rolesOf(nodes);
  const misnamed = Object.keys(RENAMED).find((option) => option in flags);
  if (misnamed !== undefined) throw new TypeError(`in a test file, "${misnamed}" is called "${label(misnamed)}".`);
  if (typeof given !== 'string' && typeof given?.generator !== 'function')
    throw new TypeError(`"workload" must be a name, such as 'lin-kv', or a workload, such as lock().`);
  const options = readOptions(
    {
      ...flags,
      workload: typeof given === 'string' ? given : given.name,
      nodes: roles.flatMap((role) => role.nodes),
      nemesis: faults,
      concurrency: clients,
    },
    label,
  );
  if (typeof given === 'string' && messages !== undefined)
    throw new TypeError(`the workload ${given} has Maelstrom's messages; remove "messages".`);
  const workload =
    typeof given === 'string' ? workloadOf(options, label) : withMessages(given, messages ?? {}, options);
  return {
    definition,
    toSystem(file) {
      const programs = roles.map(({ role, nodes: ids }) => {
        return { role, nodes: ids, ...openProgram(nodes[role]!.program, dirname(resolve(file)), options.engine) };
      });
      return programSystem({ name: name ?? systemNameOf(file), options, workload, guarantees, programs });
    },
  };
}

function rolesOf(nodes: ProgramTestDefinition['nodes']): readonly { role: string; nodes: readonly string[] }[] {
  const entries = Object.entries<Partial<ProgramNodes> | undefined>(Object(nodes));
  if (entries.length === 0)
    throw new TypeError(`"nodes" must have a role, as in { n: program('./kv', { count: 3 }) }.`);
  return entries.map(([role, entry]) => {
    if (entry?.program === undefined)
      throw new TypeError(
        `"nodes.${role}" must be the result of program(). Programs have no TCP network, so they cannot share a test with node(), command(), redis() or postgres().`,
      );
    return {
      role,
      nodes: entry.count === 1 ? [role] : Array.from({ length: entry.count! }, (_, i) => `${role}${i + 1}`),
    };
  });
}

function withMessages(
  workload: Workload,
  messages: Readonly<Record<string, OperationMessages>>,
  options: ProgramOptions,
): ProgramWorkload {
  const operations = Object.keys(workload.operations);
  const unknown = Object.keys(messages).find((f) => !operations.includes(f));
  if (unknown !== undefined) throw new UnknownNameError(`${workload.name} operation`, unknown, operations);
  const missing = operations.find((f) => typeof messages[f]?.request !== 'function');
  if (missing !== undefined)
    throw new TypeError(
      `"messages" needs each operation, as in '${missing}': { request: (value) => ({ type: '${missing}', value }) }.`,
    );
  refuseUnreadOptions(options, ['availability'], label);
  return programWorkload({ workload, sessions: singleRequests(messages), availability: options.availability });
}
