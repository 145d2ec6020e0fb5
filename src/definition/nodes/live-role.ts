import type { Random } from '../../workloads/random.ts';
import type { ExpectedExit } from '../servers/server-options.ts';

/** The default size of a host's disk. */
export const DISK_MEBIBYTES = 1_024;

/** A host that runs real processes, live or under the supervisor. */
export interface LiveHost {
  /** Such as `db` or `api1`. It resolves to `address`, for nodes and clients. */
  readonly name: string;
  /** IPv4 address for connections from other hosts and clients. */
  readonly address: string;
  /** Address on which its servers listen. It differs from `address` only with proxies. */
  readonly bind: string;
  /** Absolute path of a folder on its disk, empty at the start of a run. */
  readonly data: string;
  /** The port on which its server must listen, so that others reach it under the given one. They differ only with proxies. */
  readonly port: (port: number) => number;
  /** Where its programs must connect to reach a port of another host. It differs from the arguments only with proxies. */
  readonly route: (host: string, port: number) => { readonly host: string; readonly port: number };
}

/** The part of a `LiveHost` that has a network of its own. */
export const OWN_PORTS: Pick<LiveHost, 'port' | 'route'> = {
  port: (port) => port,
  route: (host, port) => ({ host, port }),
};

/** The argument of the functions that concern a whole role. They run where the clients do, and reach every host. */
export interface RoleContext {
  /** The hosts of this role, except those that a `fail-over` has removed. */
  readonly hosts: readonly LiveHost[];
  /** The hosts of any role. @throws UnknownNameError for an unknown role */
  readonly hostsOf: (role: string) => readonly LiveHost[];
  /** The folder of the test file. */
  readonly directory: string;
}

/** The argument of the functions that concern one host. */
export interface HostContext extends RoleContext {
  readonly host: LiveHost;
}

/** The argument of the functions that are called at each start of a host. */
export interface StartContext extends HostContext {
  /** False after a crash, a power loss or an exit. */
  readonly isFirstStart: boolean;
  /** 1, or 2 once the fault `rolling-upgrade` has reached the host. */
  readonly version: number;
  /** The latest mode with which a fault has called `restart` for the host. */
  readonly mode?: string | undefined;
}

/**
 * The argument of a fault's functions. `host` is its target.
 *
 * @experimental
 */
export interface FaultContext extends HostContext {
  /** Depends only on the seed and the fault, so a replay makes the same choices. */
  readonly random: Random;
  /** Kills the processes of a host. It stays down until `restart`, or the end of the fault. */
  readonly kill: (host: LiveHost) => Promise<void>;
  /** Kills a host that runs as a command, and resets its disk to the state after `prepare`. */
  readonly wipe: (host: LiveHost) => Promise<void>;
  /** Starts a host again, after killing it if it runs. From then on, the `argv` and `env` of its command get `mode`. */
  readonly restart: (host: LiveHost, mode?: string) => Promise<void>;
  /**
   * Runs a program in a host's data folder, on its machine, and returns the standard output. It rejects with the error
   * output if the program fails. Only live runs support it.
   */
  readonly exec: (host: LiveHost, argv: Argv) => Promise<string>;
}

/**
 * The argument of `defineFault`.
 *
 * @experimental
 */
export interface FaultOptions<Started = unknown> {
  /** A noun such as `cache-flush`, for `--faults`, scenarios and reports. */
  readonly name: string;
  /** The roles of which it hits one host, or always the leader. Default: the `targets` of the test. */
  readonly targets?: readonly string[] | 'leader';
  /** For a fault without `stop`: calls `start` repeatedly while the fault lasts, with pauses of this mean length. */
  readonly repeatMillis?: number;
  /** Timeout for one call of `start` or `stop`. Default: 30,000. */
  readonly timeoutMillis?: number;
  /** For a fault that makes its host exit: the exits that do not fail the run while it lasts, as for `command()`. */
  readonly expectedExits?: true | readonly ExpectedExit[];
  /** Begins the fault. If it throws, times out or returns `false`, the fault does not count as tested. */
  readonly start: (context: FaultContext) => Promise<Started | false> | Started | false;
  /**
   * Ends the fault, unless `start` returned `false`. Called until it neither throws nor returns `false`, at most until
   * two minutes after the heal. `started` is undefined if `start` failed, which may have been halfway.
   */
  readonly stop?: (context: FaultContext, started: Started | undefined) => unknown;
}

/**
 * The result of `defineFault`.
 *
 * @experimental
 */
export interface DefinedFault extends FaultOptions {
  readonly format: 'capcheck-fault/1';
}

/** A required program, by name or by its path from the test file, or a required npm package. */
export type Requirement = ({ readonly program: string } | { readonly package: string }) & {
  /** Command that installs it. */
  readonly install: string;
};

/** A program, by name or path, and its arguments. */
export type Argv = readonly (string | number)[];

/** One process of a host. */
export interface ProcessCommand {
  readonly argv: Argv;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Set if `env` is added to the environment of capcheck, or in the simulation to the part of it that locates runtimes. */
  readonly inheritsEnv?: true;
  /** The working directory: the folder of the `test` file, a path from there, or the host's `data`. */
  readonly cwd: string;
  readonly refusesRoot?: boolean;
  /** Sent before the kill at the end of a live run, to a server that would otherwise leave shared memory behind. */
  readonly quitSignal?: NodeJS.Signals;
}

/** Takes the connections to a store, and passes them on to its server. */
export interface Front {
  accept(client: { write(bytes: Uint8Array): void; close(): void }): { receive(bytes: Buffer): void; close(): void };
}

/** A server that runs without capcheck. A process, the gateway, confines the test to a database of its own there. */
export interface RunningServer {
  /** Its name in the catalogue of stores. */
  readonly store: string;
  readonly address: ServerAddress;
}

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
}

/** A message from a gateway: the port of 127.0.0.1 on which it serves, or an error that must end the run. */
export type GatewayReport = { readonly port: number } | { readonly error: string };

/** The steps in the life of a role's hosts. The order is `prepare`, `migrate`, start, `ready`, `afterReady`; then the next role begins. */
export interface RoleHooks {
  /** Programs and packages that must be installed, including those that the clients import. */
  readonly requires?: readonly Requirement[];
  /** Size of each host's disk, in MiB. Disks are in memory, and take only the space in use. Default: 1,024. */
  readonly diskMebibytes?: number;
  /**
   * Ports that the program cannot change. With proxies, they are not translated, and must be free. Without this option,
   * such ports are found through /proc or `lsof`.
   */
  readonly fixedPorts?: readonly number[];
  /** Fills the data folders before the first start. */
  prepare?(context: RoleContext): unknown;
  /**
   * Called repeatedly after the start and after the last fault, until it neither throws nor returns `false`. Default:
   * the host listens on some TCP port.
   */
  ready?(context: HostContext): unknown;
  /** Called once, when all hosts of the role are ready: to form a cluster, await an election, or create tables. */
  afterReady?(context: RoleContext): unknown;
  /** Name of the current leader; undefined if there is none. With it, most faults target the leader. */
  leader?(context: RoleContext): Promise<string | undefined> | string | undefined;
  /** Promotes one of `hosts` after the fault `fail-over` has removed the leader, as an operator would. */
  promote?(context: RoleContext): unknown;
}

/** How a live run caches the migrated data of a store with one host. */
export interface KeptData {
  /** The entries of its data folder that hold all data once SIGTERM has ended the server. */
  readonly entries: readonly string[];
  /** Changes with the data on which the migrations begin, such as the schema. */
  fingerprint(directory: string): string;
  beforeStop?(host: LiveHost): Promise<unknown>;
  /** Called when the server is ready again with the migrated data. */
  afterRestart?(host: LiveHost): Promise<unknown>;
}

/** The live side of a node definition. */
export interface LiveRole extends RoleHooks {
  /** Called at each start of a host. Must always return the same number of processes. */
  processes(context: StartContext): readonly ProcessCommand[];
  /** The commands of the option `migrate`, for the role's first host. */
  readonly migrations?: (context: StartContext) => readonly ProcessCommand[];
  /** Set if the program may never listen, as a queue worker. It then also counts as ready once it is idle. */
  readonly mayNotListen?: true;
  /** For a store that proxies can move to another port: its usual one. Other stores need an address for each host. */
  readonly storePort?: number;
  /** For a store that is reached through a front. That is a process in a host's own network, and else a part of the proxy. */
  readonly front?: { readonly port: number; readonly argv: Argv; open(dataFolder: string): Front };
  /** For a store that has no processes, since its server already runs. */
  readonly server?: RunningServer;
  /** For a store whose migrated data can be cached. */
  readonly keptData?: KeptData;
  /** For a store: the programs that it starts by name, apart from the system's basic ones. */
  readonly tools?: readonly string[];
  /** For a store: further arguments of its first process, in a run in which no disk fails. */
  readonly noSyncFlags?: Argv;
  /** For a store: terminates each session of a client with a probability, from 0 to 1. */
  terminateSessions?(host: LiveHost, probability: number): Promise<unknown>;
  /** For a store: makes it refuse writes as a replica does, or accept them again. */
  demote?(host: LiveHost, isDemoted: boolean): Promise<unknown>;
  /** For a store: the faults that any test of it can name. */
  readonly faults?: readonly DefinedFault[];
  /** For a store that needs an operator after two failures at once. */
  readonly assumesSingleFaults?: boolean;
  /** Limits of a verdict with this role, as sentences. Printed with the verdict. */
  readonly caveats?: readonly string[];
}
