import type { Guarantee } from '../../checkers/guarantee.ts';
import type { FaultKind } from '../../nemesis/faults/catalogue.ts';
import type { UntypedCalls, Workload } from '../../workloads/workload.ts';
import type { NodeDefinition } from '../node-definition.ts';

/** The argument of a test's `client`. */
export interface ClientContext<Role extends string = string> {
  /**
   * The host name of a random node of a role, as a load balancer would choose it. The node may be down or unreachable.
   *
   * @throws UnknownNameError for an unknown role, which also ends the test
   */
  readonly pick: (role: Role) => string;
}

/** One function for each operation of a workload, by the operation's name in camel case. */
export type ClientFunctions<Calls> = keyof Calls extends never ? UntypedFunctions : TypedFunctions<Calls>;

/** Parameters of methods are bivariant, so each function may declare the type of its argument. */
type UntypedFunctions = Readonly<Record<string, { perform(value: unknown): unknown }['perform']>>;

type TypedFunctions<Calls> = {
  readonly [Name in keyof Calls]: Calls[Name] extends (value: infer Value) => infer Result
    ? (value: Value) => Promise<Result> | Result
    : never;
};

/** The argument of `defineTest`. It describes what to test, not where it runs. */
export interface TestDefinition<Role extends string = string, Calls = UntypedCalls> {
  /** Appears in results and names of case files. Default: the file's name. */
  readonly name?: string;
  /** The servers by role. A role with one node is also its host name; several are numbered: `api1`, `api2`. */
  readonly nodes: Readonly<Record<Role, NodeDefinition>>;
  readonly workload: Workload<Calls>;
  /**
   * Creates the functions that perform the workload's operations. Called once in each client process. A function's
   * result must be JSON data; a write may return nothing. If it throws `Refused`, the operation definitely had no
   * effect. After any other error, or the timeout, its outcome is unknown.
   */
  client(
    context: ClientContext<NoInfer<Role>>,
  ): ClientFunctions<NoInfer<Calls>> | Promise<ClientFunctions<NoInfer<Calls>>>;
  /** Checked in addition to the workload's guarantees. */
  readonly guarantees?: readonly Guarantee[];
  /** The kinds of faults to inject. Default: `DEFAULT_FAULTS`. */
  readonly faults?: readonly FaultKind[];
  /** The roles that faults other than network faults may hit. Default: all but stores. */
  readonly targets?: readonly NoInfer<Role>[];
  /** Number of client processes. Each performs one operation at a time. Default: 4. */
  readonly clients?: number;
  /** Number of operations in a run, without the final ones. Default: 80. */
  readonly operations?: number;
  /** Time after which a client gives up on an operation. Default: 2,000. */
  readonly timeoutMillis?: number;
  /** Time between the last fault and the final operations, to reconnect and finish queued work. Default: 10,000. */
  readonly recoveryMillis?: number;
}

/** Faults that every deployed service meets. */
export const DEFAULT_FAULTS: readonly FaultKind[] = [
  'crash',
  'power-loss',
  'pause',
  'partition',
  'reset',
  'lost-reply',
  'delay',
];

/** A definition with all defaults, and the absolute path of its file. */
export interface Test extends Required<TestDefinition> {
  readonly file: string;
}

/** The name of the client function for an operation: `listCharges` for `list-charges`. */
export function functionNameOf(operation: string): string {
  return operation.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

/** The host names of a role's nodes. */
export function hostsOf({ nodes }: Pick<Test, 'nodes'>, role: string): readonly string[] {
  const { count } = nodes[role]!;
  return count === 1 ? [role] : Array.from({ length: count }, (_, i) => `${role}${i + 1}`);
}
