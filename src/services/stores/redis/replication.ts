// Asynchronous replication of records. On each connection, the replica first sends all records that it has, as one line
// of JSON. The primary then sends each record that the replica lacks, as one line.
import { MICROS_PER_MILLI, MICROS_PER_SECOND } from '../../../support/units.ts';
import type { Protocol, StreamPart } from '../../definition/calls/protocol.ts';
import type { Machine, TcpConnection } from '../../definition/nodes/node-implementation.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { AppendOnlyFile } from './append-only-file.ts';

const PORT = 16_379;
const RECONNECT_MICROS = 100 * MICROS_PER_MILLI;
const HANDSHAKE_TIMEOUT_MICROS = 5 * MICROS_PER_SECOND;

/** Runs a replica, which keeps the records of its primary on its disk. */
export function bootReplica(machine: Machine): void {
  const file = new AppendOnlyFile(machine, 'everysec');
  let primary: TcpConnection | undefined;
  machine.listen(PORT, (connection) => {
    // In-flight records from the old primary must not arrive after the new primary's records.
    primary?.reset();
    primary = connection;
    writeLine(connection, file.records);
    const read = lineReader<string>();
    return {
      onData: (bytes) => read(bytes).forEach((record) => file.append(record)),
      onEnd: () => connection.close(),
      onError: () => undefined,
    };
  });
}

/** The primary's end of the replication. It reconnects whenever the connection fails. */
export class ReplicaLink {
  readonly #machine: Machine;
  readonly #replica: string;
  #records: string[] = [];
  #connection: TcpConnection | undefined = undefined;
  #takeOver: ((records: readonly string[]) => void) | undefined;

  /**
   * @param takeOver set if the primary has lost its data. Called with the replica's records once the replica is
   *   reachable.
   */
  constructor(machine: Machine, replica: string, takeOver?: (records: readonly string[]) => void) {
    this.#machine = machine;
    this.#replica = replica;
    this.#takeOver = takeOver;
    this.#connect();
  }

  append(record: string): void {
    this.#records.push(record);
    if (this.#connection !== undefined) writeLine(this.#connection, record);
  }

  #connect(): void {
    const read = lineReader<string[]>();
    const reconnect = (): void => {
      timeout.cancel();
      connection.reset();
      this.#connection = undefined;
      this.#machine.after(RECONNECT_MICROS, () => this.#connect());
    };
    const timeout = this.#machine.after(HANDSHAKE_TIMEOUT_MICROS, reconnect);
    const connection = this.#machine.connect(this.#replica, PORT, {
      onData: (bytes) => {
        const [replicated] = read(bytes);
        if (replicated === undefined) return;
        timeout.cancel();
        this.#resume(connection, replicated);
      },
      onEnd: reconnect,
      onError: (code) => {
        if (code !== 'ENOTFOUND') return reconnect();
        throw new ServiceError(`unknown replica "${this.#replica}": add \`${this.#replica}: redisReplica()\` to nodes`);
      },
    });
  }

  #resume(connection: TcpConnection, replicated: string[]): void {
    this.#connection = connection;
    for (const record of this.#records.slice(replicated.length)) writeLine(connection, record);
    const takeOver = this.#takeOver;
    if (takeOver === undefined) return;
    this.#takeOver = undefined;
    this.#records = [...replicated];
    takeOver(replicated);
  }
}

/** Used only to display traffic in reports. This protocol has no calls. */
export const replicationProtocol: Protocol = () => ({
  readClient: (input) => describeLine(input, () => 'replicate write'),
  readServer: (input) => describeLine(input, (line) => `replica has ${(JSON.parse(line) as string[]).length} writes`),
});

function describeLine(input: Buffer, describe: (line: string) => string): StreamPart | undefined {
  const length = input.indexOf('\n') + 1;
  return length === 0 ? undefined : { length, text: describe(input.toString('latin1', 0, length)) };
}

function writeLine(connection: TcpConnection, value: unknown): void {
  connection.write(Buffer.from(`${JSON.stringify(value)}\n`, 'latin1'));
}

function lineReader<T>(): (bytes: Buffer) => T[] {
  let rest = '';
  return (bytes) => {
    const lines = (rest + bytes.toString('latin1')).split('\n');
    rest = lines.pop() ?? '';
    return lines.map((line) => JSON.parse(line) as T);
  };
}
