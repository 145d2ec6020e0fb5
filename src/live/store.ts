/** A node of the cluster, for the store's servers and clients. */
export interface LiveNode {
  /** Such as `n1`. */
  readonly name: string;
  /** Address for connections from other nodes and clients. */
  readonly address: string;
  /** Address on which its servers listen. It differs from `address` if there is a proxy. */
  readonly bind: string;
  /** Data folder of its servers, empty at the start of a run. */
  readonly data: string;
}

/** The command that starts one server process of a node. */
export interface ServerCommand {
  /** Name of a program on the PATH, or its path. */
  readonly run: string;
  readonly args: readonly (string | number)[];
  readonly env?: Readonly<Record<string, string>>;
  /** Files to write into the node's data folder before the first start, by name. */
  readonly files?: Readonly<Record<string, string>>;
  /** Whether the program refuses to run as root, which live runs often have in their namespaces. */
  readonly refusesRoot?: true;
}

/** A required program, by name or path, or a required npm package. */
export type Requirement = ({ readonly program: string } | { readonly package: string }) & {
  /** Command that installs it. */
  readonly install: string;
};

/** A client for single values under keys. Values are unique integers; a key without a value reads as null. */
export interface RegisterClient {
  read(key: string): Promise<number | null>;
  write(key: string, value: number): Promise<unknown>;
  /** Compare-and-set: writes `to` if the key has the value `from`. Returns whether it did. */
  cas?(key: string, from: number, to: number): Promise<boolean>;
}

/** A client for one set or log of integers. */
export interface SetClient {
  add(value: number): Promise<unknown>;
  readAll(): Promise<readonly number[]>;
}

/** A record of a log, with its offset. */
export type PlacedRecord = readonly [offset: number, value: number];

/** A client for logs that are appended to and read from the start, like the partitions of a Kafka topic. */
export interface LogClient {
  /** Number of logs. Their numbers start at 0. */
  readonly partitions: number;
  /** Appends a record and returns its offset. */
  append(partition: number, value: number): Promise<number>;
  /** All records of each log, in order. */
  readLogs(): Promise<readonly (readonly PlacedRecord[])[]>;
}

/** An append of an integer to the list of a key, or a read of the list: `['append', 'x', 1]`, `['r', 'x', null]`. */
export type MicroOperation =
  readonly ['append', key: string, value: number] | readonly ['r', key: string, value: readonly number[] | null];

/** A client for transactions on lists. */
export interface TransactionClient {
  /**
   * Executes a transaction. Returns the same operations, with the lists that its reads saw. Throws `Refused` after a
   * rollback.
   */
  transact(operations: readonly MicroOperation[]): Promise<readonly MicroOperation[]>;
}

/** A client of the store. Its methods determine the workload and the checker. */
export type StoreClient = (RegisterClient | SetClient | LogClient | TransactionClient) & {
  close?(): unknown;
};

/** A configuration of the store, with the verdict that its documentation implies. */
export interface StoreSetting {
  readonly description: string;
  readonly expect: 'holds' | 'violated';
  /** Default kinds of faults; without them, partitions, pauses and crashes. */
  readonly faults?: readonly string[];
  /** Isolation level that transactions must satisfy; default `strict-serializable`. */
  readonly isolation?: string;
}

/** A store for `capcheck live`: its servers, its leader and its clients. */
export interface Store {
  readonly name: string;
  /** Number of nodes; default 3. */
  readonly nodes?: number;
  /** Maximum time in which the cluster replaces a leader, in milliseconds. Faults last twice as long. */
  readonly electionMillis: number;
  /** The system of `capcheck run` that models this store. Default: the system with the store's name, if any. */
  readonly counterpart?: string;
  /** Timeout of client operations, in milliseconds; default 1,500. */
  readonly timeoutMillis?: number;
  readonly requires?: readonly Requirement[];
  /** Configurations by name. The first one is the default. */
  readonly settings?: Readonly<Record<string, StoreSetting>>;
  /** Prepares the data folders before the first start, for stores that need more than files. */
  prepare?(nodes: readonly LiveNode[], setting: string): Promise<void>;
  /** The server processes of a node. */
  command(node: LiveNode, nodes: readonly LiveNode[], setting: string): ServerCommand | readonly ServerCommand[];
  /** Called when all servers accept connections, for example to create tables, topics or buckets. */
  setUp?(nodes: readonly LiveNode[], setting: string): Promise<void>;
  /** Name of the current leader; undefined if there is none. Without this method, faults don't target leaders. */
  leader?(nodes: readonly LiveNode[], setting: string): Promise<string | undefined>;
  /** Promotes one of these standbys, for stores that don't elect leaders themselves. */
  promote?(standbys: readonly LiveNode[], setting: string): Promise<void>;
  /** Connects a client to a node. After an error, the client is closed and a new one is connected. */
  connect(node: LiveNode, nodes: readonly LiveNode[], setting: string): Promise<StoreClient>;
}

/** A store that cannot run. The message has the reason. */
export class StoreError extends Error {
  override readonly name = 'StoreError';
}

/** Adds the type to a user's store: `export default defineStore({ … })` in the file for `capcheck live FILE`. */
export function defineStore(store: Store): Store {
  return store;
}
