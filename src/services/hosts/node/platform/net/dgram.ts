import type * as Dgram from 'node:dgram';
import type { Datagram, SocketAddress } from '../../../../../simulation/operating-system.ts';
import { isGroup, isIpv6 } from '../../../tcp/addresses.ts';
import type { UdpSocket } from '../../../tcp/udp.ts';
import { sources } from '../../process/call-stack.ts';
import { outside, type ProcessContext } from '../../process/context.ts';
import { stepForWrite } from '../../process/steps.ts';
import { copyModule } from '../patch.ts';
import { canonical, Handle, hiddenField, libuvStatus } from './internals.ts';

/** Flags of `uv_udp_bind`. */
const IPV6_ONLY = 1;
const REUSE_ADDRESS = 4;
const REUSE_PORT = 256;

const MAX_BYTES = { ipv4: 65_507, ipv6: 65_527 };
/** The default size of both buffers in Linux, and the most that a program may ask for. */
const BUFFER_BYTES = 212_992;
const MIN_BUFFER_BYTES = { receive: 2304, send: 4608 };
/** The approximate per-datagram overhead that Linux counts against the receive buffer. */
const OVERHEAD_BYTES = 768;

/** The handle of a `dgram.Socket`; see internals.ts. */
class DatagramHandle extends Handle {
  /** Set by Node. */
  declare onmessage: (countOrStatus: number, handle: this, bytes: Buffer, sender: object) => void;
  #socket: UdpSocket | undefined = undefined;
  #unreadBytes = 0;
  #isRefused = false;
  #unregister: (() => void) | undefined = undefined;
  readonly #bufferBytes = { receive: BUFFER_BYTES, send: BUFFER_BYTES };

  constructor(process: ProcessContext, type: string) {
    super(process);
    this.isIpv6 = type === 'udp6';
  }

  open(): never {
    return this.process.abort('binding to a file descriptor cannot be simulated. Use a UDP port');
  }

  bind(address: string, port: unknown, flags: number): number {
    if (isIpv6(address) !== this.isIpv6) return libuvStatus('EINVAL');
    const { ports } = this.process.machine.tcp.udp;
    const socket = {
      address: canonical(address),
      port: Number(port) & 0xffff || ports.allocate(),
      isIpv6Only: (flags & IPV6_ONLY) !== 0,
      isShared: (flags & (REUSE_ADDRESS | REUSE_PORT)) !== 0,
      receive: (datagram: Datagram) => this.#receive(datagram),
    };
    const error = isGroup(socket.address) ? undefined : ports.check(socket);
    if (error !== undefined) return libuvStatus(error);
    if (flags & REUSE_PORT) this.process.machine.noteLimit('udp-shared-port');
    ports.sockets.add((this.#socket = socket));
    this.#unregister = this.process.onEnd(() => this.close());
    return 0;
  }

  connect(address: string, port: number): number {
    if (isIpv6(address) !== this.isIpv6) return libuvStatus('EINVAL');
    const { tcp } = this.process.machine;
    const peer = { address: canonical(address), port };
    const error = tcp.checkRoute(this.#socket!, peer);
    if (error === undefined) this.#socket!.peer = tcp.route(this.#socket!, peer).to;
    return libuvStatus(error);
  }

  disconnect(): number {
    this.#socket!.peer = undefined;
    return 0;
  }

  /** Returns the length plus one, which tells Node that the request is already complete. */
  send(_request: object, parts: Buffer[], _count: number, port: number, address?: string): number {
    const { machine } = this.process;
    const socket = this.#socket;
    if (socket === undefined) return libuvStatus('EBADF');
    if (address !== undefined && isIpv6(address) !== this.isIpv6) return libuvStatus('EINVAL');
    const to: SocketAddress = address === undefined ? socket.peer! : { address: canonical(address), port };
    const data = Buffer.concat(parts).toString('latin1');
    stepForWrite(data.length);
    if (data.length > MAX_BYTES[isIpv6(to.address) ? 'ipv6' : 'ipv4']) return libuvStatus('EMSGSIZE');
    if (isGroup(to.address)) return (machine.noteLimit('multicast'), data.length + 1);
    const error = machine.tcp.checkRoute(socket, to);
    if (error !== undefined) return libuvStatus(error);
    this.process.sockets.writes++;
    const source = machine.findsSources() ? sources.current() : undefined;
    machine.tcp.udp.send({ kind: 'datagram', ...machine.tcp.route(socket, to), data, ...(source && { source }) });
    return data.length + 1;
  }

  getsockname(result: object): number {
    const socket = this.#socket;
    if (socket === undefined) return libuvStatus('EBADF');
    return this.describe(socket.peer ? this.process.machine.tcp.route(socket, socket.peer).from : socket, result);
  }

  getpeername(result: object): number {
    return this.describe(this.#socket?.peer, result);
  }

  /** Sets the size of a buffer unless `bytes` is 0, and returns the size. Linux doubles the requested value. */
  bufferSize(bytes: number, isForReceiving: boolean): number {
    const kind = isForReceiving ? 'receive' : 'send';
    if (bytes > 0) this.#bufferBytes[kind] = Math.max(2 * Math.min(bytes, BUFFER_BYTES), MIN_BUFFER_BYTES[kind]);
    return this.#bufferBytes[kind];
  }

  /** There are no routers between the hosts, so any valid hop count works. */
  setTTL(hops: number): number {
    return hops >= 1 && hops <= 255 ? 0 : libuvStatus('EINVAL');
  }

  getSendQueueSize(): number {
    return 0;
  }

  getSendQueueCount(): number {
    return 0;
  }

  recvStart(): void {
    this.updateActivity();
  }

  /** Does nothing, since Node only calls this method just before closing the socket. */
  recvStop(): void {}

  close(): void {
    if (this.#socket !== undefined) this.process.machine.tcp.udp.ports.sockets.delete(this.#socket);
    this.#socket = undefined;
    this.#unregister?.();
    this.updateActivity();
  }

  protected keepsProcessAlive(): boolean {
    return this.#socket !== undefined && this.hasRef();
  }

  #receive({ kind, from, data }: Datagram): void {
    // Linux drops a datagram if the receive buffer is full, and keeps at most one pending error for a socket.
    if (kind === 'datagram' ? this.#unreadBytes > this.#bufferBytes.receive : this.#isRefused) return;
    this.#isRefused ||= kind === 'unreachable';
    this.#unreadBytes += data.length + OVERHEAD_BYTES;
    this.process.machine.tcp.notify(() => {
      this.#isRefused &&= kind === 'datagram';
      this.#unreadBytes -= data.length + OVERHEAD_BYTES;
      if (this.#socket === undefined) return;
      const sender = {};
      this.describe(from, sender);
      const result = kind === 'datagram' ? data.length : libuvStatus('ECONNREFUSED');
      this.enter(() => this.onmessage(result, this, Buffer.alloc(data.length, data, 'latin1'), sender));
    });
  }
}

const MULTICAST_METHODS = [
  'setBroadcast',
  'setMulticastTTL',
  'setMulticastLoopback',
  'setMulticastInterface',
  'addMembership',
  'dropMembership',
  'addSourceSpecificMembership',
  'dropSourceSpecificMembership',
];

/** The module `dgram` of a process. */
export function createDgram(process: ProcessContext, real: typeof Dgram): object {
  const noteMulticast = (): void => process.machine.noteLimit('multicast');
  function Socket(...args: unknown[]): Dgram.Socket {
    const type = (new.target as typeof Socket | undefined) ?? Socket;
    // Node's constructor creates a real handle. It has no descriptor yet, and is replaced below.
    const socket = outside(() => Reflect.construct(real.Socket, args, type) as Dgram.Socket & { type: string });
    const state = hiddenField(socket, 'state symbol') as { handle: { close(): void } | null };
    const unused = state.handle;
    if (unused === null) return socket;
    state.handle = new DatagramHandle(process, socket.type);
    for (const key of ['lookup', ...Object.getOwnPropertySymbols(unused)])
      Reflect.set(state.handle, key, Reflect.get(unused, key));
    for (const name of MULTICAST_METHODS) Reflect.set(state.handle, name, noteMulticast);
    unused.close();
    process.sockets.connects++;
    return socket;
  }
  Socket.prototype = Object.create(real.Socket.prototype) as object;
  return copyModule(real, { Socket, createSocket: Socket });
}
