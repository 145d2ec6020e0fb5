import { dirname } from 'node:path';
import { hostsOf, type Test } from '../tests/test.ts';
import type { ServiceCall } from './call.ts';
import { CallConnection, type Transport } from './call-connection.ts';
import { httpProtocol } from './http-protocol.ts';
import type { CallSource, HeldCall, HeldMessage } from './interceptor.ts';
import { type Transaction, TransactionTracker } from './transactions.ts';

/** Turns the bytes of the connections of one run into calls. It does no I/O, so both runners use it. */
export class CallLayer implements CallSource {
  /** Called when `findsSources` changes. */
  onFindsSources: ((isOn: boolean) => void) | undefined = undefined;
  onEarlierReply?: NonNullable<CallSource['onEarlierReply']>;
  turn = 0;
  #findsSources = false;
  readonly #directory: string;
  readonly #nodes: Test['nodes'];
  /** The role of each host. */
  readonly #roles: ReadonlyMap<string, string>;
  readonly #opaqueHosts = new Set<string>();
  readonly #sharedTransactions = new Map<string, Transaction>();
  #onCall: ((held: HeldCall) => void) | undefined = undefined;
  #onPush: ((message: HeldMessage) => void) | undefined = undefined;
  #connections = 0;
  #transactions = 0;

  constructor(test: Pick<Test, 'nodes'> & Partial<Pick<Test, 'file'>>) {
    this.#directory = dirname(test.file ?? '.');
    this.#nodes = test.nodes;
    this.#roles = new Map(Object.keys(test.nodes).flatMap((role) => hostsOf(test, role).map((host) => [host, role])));
  }

  get findsSources(): boolean {
    return this.#findsSources;
  }

  set findsSources(isOn: boolean) {
    if (isOn !== this.#findsSources) this.onFindsSources?.(isOn);
    this.#findsSources = isOn;
  }

  get opaqueHosts(): readonly string[] {
    return [...this.#opaqueHosts].sort();
  }

  intercept(onCall: (held: HeldCall) => void, onPush?: (message: HeldMessage) => void): void {
    this.#onCall = onCall;
    this.#onPush = onPush;
  }

  roleOf(server: string): string {
    return this.#roles.get(server)!;
  }

  /** Whether traffic between two hosts counts as calls: they must be different servers, and not both stores. */
  covers(from: string, to: string): boolean {
    const sender = this.#roles.get(from);
    const receiver = this.#roles.get(to);
    if (sender === undefined || receiver === undefined || from === to) return false;
    return !this.#nodes[sender]!.isStore || !this.#nodes[receiver]!.isStore;
  }

  /** Call this before a connection's first byte. */
  open({ from, to }: Pick<ServiceCall, 'from' | 'to'>, transport: Transport): CallConnection {
    const { protocol = httpProtocol } = this.#nodes[this.roleOf(to)]!;
    return new CallConnection({ from, to, connection: ++this.#connections }, protocol, transport, {
      directory: this.#directory,
      transactions: new TransactionTracker(() => ++this.#transactions, this.#sharedTransactions),
      onCall: (held) =>
        this.#onCall ? this.#onCall(held) : held.forward((...end) => this.onEarlierReply?.(held.call, ...end)),
      onPush: (message) => (this.#onPush ? this.#onPush(message) : message.deliver()),
      turn: () => this.turn,
      onOpaque: () => void this.#opaqueHosts.add(to),
    });
  }
}
