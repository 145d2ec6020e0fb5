import type { ExpectedVerdict } from '../../checkers/core/claims/expected-verdict.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import type { IsolationLevel } from '../../checkers/isolation/level.ts';
import type { FaultName } from '../../nemesis/fault-names.ts';
import type { TestFaultLimits } from '../../nemesis/fault-model.ts';
import type { FileSystemName } from '../../simulation/files/disk-files.ts';
import type { UntypedCalls, Workload } from '../../workloads/workload.ts';
import type { InvariantContext, InvariantOptions } from '../invariants/invariant-context.ts';
import type { ModelDefinition } from '../model/linearizable-model.ts';
import type { DefinedFault } from '../nodes/live-role.ts';
import type { LibraryNode } from '../nodes/node-definition.ts';
import type { Secrets } from '../secrets/secrets.ts';
import type { ClientCalls, TestGuarantee } from './call-types.ts';

/** The argument of a test's `client`. */
export interface ClientContext<Role extends string = string, Setup = unknown> {
  /**
   * The host name of a random node of a role, as a load balancer would choose it. The node may be down or unreachable.
   * Simulated clients avoid a node for a while after it has failed them; live runs prefer the nodes with the fewest operations in progress.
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
  /** A copy of the result of the test's `setup`; undefined without one. */
  readonly setup: Setup;
}

/** The argument of a test's `setup`. */
export interface SetupContext<Role extends string = string> extends Pick<ClientContext<Role>, 'pick' | 'hosts'> {
  /** The number of clients in this run. */
  readonly clients: number;
}

/**
 * One function for each operation of a workload, by the operation's name in camel case. A client that also has `close`
 * is closed and created again after a timeout or an error, except for a `Refused` without a cause.
 */
export type ClientFunctions<Calls> = keyof Calls extends never
  ? UntypedFunctions
  : Expanded<TypedFunctions<Calls> & { close?(): unknown }>;

/** The same type, but messages of the compiler list its fields. */
type Expanded<Type> = Type extends unknown ? { [Name in keyof Type]: Type[Name] } : never;

/** Parameters of methods are bivariant, so each function may declare the type of its argument. */
type UntypedFunctions = Readonly<Record<string, { perform(value: unknown): unknown }['perform']>>;

type TypedFunctions<Calls> = {
  readonly [Name in keyof Calls]: Calls[Name] extends (value: infer Value) => infer Result
    ? (value: Value) => Promise<Result> | Result
    : never;
};

/**
 * The argument of `defineTest`. It describes what to test, not where it runs. Types flow from top to bottom, so write
 * `setup`, `client` and `guarantees` in this order.
 */
export interface TestDefinition<
  Role extends string = string,
  Calls = UntypedCalls,
  Setup = unknown,
  Client = ClientFunctions<Calls>,
  Library = unknown,
> {
  /** Appears in results and names of case files. Default: the file's name. */
  readonly name?: string;
  /** One line about this test, for a file that exports several. */
  readonly description?: string;
  /** The verdict that the documentation of the system implies. With the opposite one, no command exits with 0. */
  readonly expect?: ExpectedVerdict;
  /** The servers by role. A role with one node is also its host name; several are numbered: `api1`, `api2`. */
  readonly nodes: Readonly<Record<Role, LibraryNode<Library>>>;
  /** A workload such as `workloads.payments()`, or the name of one in the catalogue. Programs have Maelstrom's messages for a name. */
  readonly workload: Workload<Calls> | string;
  /**
   * Creates accounts, logs in or loads fixtures. Called once in each run, when the services are ready and before any
   * operation or fault. Its result must be JSON data; clients get it as `setup`. An error, or a minute without a result,
   * ends the test.
   */
  setup?(context: SetupContext<NoInfer<Role>>): Setup | Promise<Setup>;
  /**
   * Creates the functions that perform the workload's operations. Called once for each client. A function's
   * result must be JSON data; a write may return nothing. If it throws `Refused`, the operation definitely had no
   * effect. After any other error, or the timeout, its outcome is unknown. Required, except for programs and a `library()`.
   */
  client?(context: ClientContext<NoInfer<Role>, NoInfer<Setup>>): Client | Promise<Client>;
  /** For programs, instead of `client`: the request of each of the workload's operations, and the result in its reply. */
  readonly messages?: Readonly<Record<string, OperationMessages>>;
  /**
   * Whether each client function has no effect but one request. If so, one that cannot connect and has written nothing
   * to any socket is recorded as `fail`. Default: not known, so a verdict that depends on it is `unknown`.
   */
  readonly singleRequests?: boolean;
  /**
   * Checked in addition to the workload's guarantees. Write it as a function to give invariants and models the types that
   * the client functions return:
   *
   * ```ts
   * guarantees: ({ invariant }) => [invariant('no balance is negative', ({ final }) => final('balance') >= 0)],
   * ```
   */
  readonly guarantees?:
    | readonly (Guarantee | TestGuarantee<NoInfer<Calls>, NoInfer<Setup>>)[]
    | ((
        factories: GuaranteeFactories<NoInfer<Role>, NoInfer<ClientCalls<Calls, Client, Library>>, NoInfer<Setup>>,
      ) => readonly Guarantee[]);
  /**
   * The faults to inject, as for `--faults`: one preset, or kinds, partition shapes and aliases. Default: crash,
   * power-loss, pause, partition, reset, lost-reply, delay, broken-reply and, if some node can have them, shutdown,
   * terminated-session, rolling-upgrade and (simulated) lost-call and stalled-call. Results name the kinds that did not occur.
   * The list may also have results of `defineFault`, and the names of faults that the test's stores define.
   */
  readonly faults?: readonly (FaultName | 'compaction' | 'defragmentation' | 'peer-removal' | DefinedFault)[];
  /** The limits of random faults, such as `{ powerLossHosts: 1 }`. */
  readonly faultLimits?: TestFaultLimits;
  /** The roles that faults may hit, except those of the network and of a store's sessions. Default: all but stores and fakes. */
  readonly targets?: readonly NoInfer<Role>[];
  /** Number of clients. Each performs one operation at a time. Default: 2 to 30, by the seed; 4 in live runs; for programs, two for each node. */
  readonly clients?: number;
  /** Number of operations in a simulated run, without the final ones. Default: 120; for programs, see `rate`. */
  readonly operations?: number;
  /** Duration of the operations and faults. Default: 15,000, or more for slow starts; 60,000 for programs; 45,000 or more in live runs. */
  readonly timeLimitMillis?: number;
  /**
   * Makes faults take turns, each for this long; the pause after it is half as long. Choose twice the time of an
   * election. Default: 2,000 in live runs; 5,000 in the simulation of a cluster; otherwise simulated faults vary and overlap.
   */
  readonly faultMillis?: number;
  /**
   * The promises of the simulated disks at a power loss; see docs/reference/disk.md. `posix`, the default, keeps only what
   * was synced. With `ordered`, as on ext4, the sync of a new file also saves its name. With `safe-append`, appends
   * also leave no zeros, which ext4 does not promise.
   */
  readonly fileSystem?: FileSystemName;
  /** Time after which a client gives up on an operation. Default: 2,000. Programs have Maelstrom's timeouts. */
  readonly timeoutMillis?: number;
  /** Timeout for each host to become ready, and for the hooks of its start. Default: 120,000; 60,000 for a simulated `node()`. */
  readonly startTimeoutMillis?: number;
  /** Time between the last fault and the final operations, to reconnect and finish queued work. Default: 10,000. */
  readonly recoveryMillis?: number;
  /** Further secrets to redact in all results, or false to show even those with common names. */
  readonly secrets?: Secrets | false;
  readonly live?: LiveSettings<NoInfer<Role>>;
  /** The settings that only programs use. */
  readonly maelstrom?: MaelstromSettings;
}

/** The functions `invariant` and `linearizableModel`, with the types of one test. */
export interface GuaranteeFactories<Role extends string, Calls, Setup> {
  readonly invariant: (
    name: string,
    check: (context: InvariantContext<Calls, Setup>) => boolean | void,
    options?: InvariantOptions<Role>,
  ) => Guarantee;
  readonly linearizableModel: <State extends object>(definition: ModelDefinition<State, Calls, Setup>) => Guarantee;
}

/**
 * An operation of a program that is one request.
 *
 * @experimental
 */
export interface OperationMessages {
  /** The body of the request, from the value of the invocation. */
  request(value: unknown): { readonly type: string; readonly [field: string]: unknown };
  /** The value of the completion, from the reply of type `<type>_ok`. Default: the value of the invocation. */
  result?(reply: Readonly<Record<string, unknown>>, value: unknown): unknown;
}

/**
 * The flags of `maelstrom test` that a test of programs can set, in camel case and with Maelstrom's units.
 *
 * @experimental
 */
export interface MaelstromSettings {
  /** Operations per second, of all clients together. Default: 5. */
  readonly rate?: number;
  /** Mean latency between nodes, in milliseconds. Default: 0. */
  readonly latency?: number;
  /** Default: `constant`. */
  readonly latencyDist?: 'constant' | 'uniform' | 'exponential';
  /** Mean seconds for which a fault lasts, and between two faults of one kind. Default: 10, at most half of the time limit. */
  readonly nemesisInterval?: number;
  /** Maximum milliseconds for which a request waits, to reach its node together with other input. Default: 20. */
  readonly burst?: number;
  /** Default: the first that can run the program here. */
  readonly engine?: 'wasi' | 'supervisor' | 'real-time';
  /** For `broadcast`: the neighbors that are suggested to each node. */
  readonly topology?: 'grid' | 'line' | 'total' | 'tree' | 'tree2' | 'tree3' | 'tree4';
  /** For transactions: the isolation levels to check. */
  readonly consistencyModels?: readonly IsolationLevel[];
  /** The fraction of operations that must succeed, from 0 to 1. */
  readonly availability?: number;
  readonly keyCount?: number;
  readonly maxTxnLength?: number;
  readonly maxWritesPerKey?: number;
}

/** The settings that only `capcheck live` uses. */
export interface LiveSettings<Role extends string = string> {
  /** Replaces the test's `timeLimitMillis`. Default: 45,000, or as long as the scenario or one fault of each kind takes. */
  readonly timeLimitMillis?: number;
  /** Replaces the test's `faultMillis`. */
  readonly faultMillis?: number;
  /** Mean pause of a client between two operations; 0 for none. Default: 20. */
  readonly paceMillis?: number;
  /**
   * The links that partitions cut, as `[caller, callee]`, such as `['clients', 'api']`. Other network faults then hit
   * only the callees. Default: all links.
   */
  readonly links?: readonly (readonly [from: Role | 'clients', to: Role])[];
  /** Connects hosts by loopback proxies. Default: in a test of atomicity, or if network namespaces are not available. */
  readonly proxies?: boolean;
  /** Runs the servers on other machines, one for each host name. The clients stay here. See docs/reference/machines.md. */
  readonly machines?: Readonly<Record<string, MachineSettings>>;
}

/**
 * A Linux machine that runs one host of a live test.
 *
 * @experimental
 */
export interface MachineSettings {
  /** One of the machine's own IPv4 addresses, which the clients and the other machines can reach. */
  readonly address: string;
  /** A command prefix that runs a program there as root and passes input to it, such as `['ssh', 'root@10.0.0.1']`. */
  readonly via: readonly string[];
}
