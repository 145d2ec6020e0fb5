import type { Guarantee } from '../../checkers/guarantee.ts';
import type { ExpectedVerdict } from '../../claims/expected-verdict.ts';
import type { LiveOnlyKind } from '../../live/fault-kinds.ts';
import type { FaultKind } from '../../nemesis/faults/catalogue.ts';
import type { UntypedCalls, Workload } from '../../workloads/workload.ts';
import type { NodeDefinition } from '../node-definition.ts';

/** The argument of a test's `client`. */
export interface ClientContext<Role extends string = string> {
  /**
   * The host name of a random node of a role, as a load balancer would choose it. The node may be down or unreachable.
   * Live runs prefer the nodes with the fewest operations in progress.
   *
   * @throws UnknownNameError for an unknown role, which also ends the test
   */
  readonly pick: (role: Role) => string;
  /**
   * The node of a role to which this client is assigned; clients are spread evenly. In live runs, its operations are
   * then recorded with that node, so a client that is redirected should use `hosts`.
   */
  readonly home: (role: Role) => string;
  /** The host names of all nodes of a role. */
  readonly hosts: (role: Role) => readonly string[];
  /** The number of this client, from 0. */
  readonly index: number;
}

/**
 * One function for each operation of a workload, by the operation's name in camel case. A client that also has `close`
 * is closed and created again after a timeout or an error, except for a `Refused` without a cause.
 */
export type ClientFunctions<Calls> = keyof Calls extends never
  ? UntypedFunctions
  : TypedFunctions<Calls> & { close?(): unknown };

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
  /** One line about this setting, for a file that exports several. */
  readonly description?: string;
  /** The verdict that the documentation of the system implies. With the opposite one, no command exits with 0. */
  readonly expect?: ExpectedVerdict;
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
  /**
   * Whether each client function has no effect but one request. If so, one that cannot connect and has written nothing
   * to any socket is recorded as `fail`. Default: not known, so a verdict that depends on it is `unknown`.
   */
  readonly singleRequests?: boolean;
  /** Checked in addition to the workload's guarantees. */
  readonly guarantees?: readonly Guarantee[];
  /** The kinds of faults to inject. Default: `DEFAULT_FAULTS`. `sync-error` and `fail-over` occur only in live runs. Results name the kinds that did not occur. */
  readonly faults?: readonly (FaultKind | LiveOnlyKind)[];
  /** The roles that faults other than network faults may hit. Default: all but stores. */
  readonly targets?: readonly NoInfer<Role>[];
  /** Number of client processes. Each performs one operation at a time. Default: 4. */
  readonly clients?: number;
  /** Number of operations in a simulated run, without the final ones. Default: 80. */
  readonly operations?: number;
  /** Time after which a client gives up on an operation. Default: 2,000. */
  readonly timeoutMillis?: number;
  /** Time between the last fault and the final operations, to reconnect and finish queued work. Default: 10,000. */
  readonly recoveryMillis?: number;
  readonly live?: LiveSettings<NoInfer<Role>>;
}

/** The settings that only `capcheck live` uses. */
export interface LiveSettings<Role extends string = string> {
  /** Duration of the workload. Default: 45,000, or as long as one fault of each kind takes. */
  readonly durationMillis?: number;
  /** Duration of a fault; the pause after it is half as long. Choose twice the time of an election. Default: 2,000. */
  readonly faultMillis?: number;
  /** Mean pause of a client between two operations; 0 for none. Default: 20. */
  readonly paceMillis?: number;
  /**
   * The links that partitions cut, as `[caller, callee]`, such as `['clients', 'api']`. Other network faults then hit
   * only the callees. Default: all links.
   */
  readonly links?: readonly (readonly [from: Role | 'clients', to: Role])[];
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

type Optional = 'description' | 'expect' | 'singleRequests';

/** A definition with all defaults, and the absolute path of its file. */
export interface Test extends Required<Omit<TestDefinition, Optional>>, Pick<TestDefinition, Optional> {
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
