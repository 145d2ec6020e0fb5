// The simulation runs Node's own `net` and `dgram` modules, and replaces only their handles (the objects that wrap
// libuv). This file implements the internal conventions that Node expects of a handle.
import { AsyncResource } from 'node:async_hooks';
import { SocketAddress as ParsedAddress } from 'node:net';
import realProcess from 'node:process';
import { getSystemErrorMap } from 'node:util';
import type { SocketAddress } from '../../../../../simulation/operating-system.ts';
import { isIpv6 } from '../../../tcp/addresses.ts';
import type { ProcessContext } from '../../process/context.ts';
import { checkPileUp } from '../../process/steps.ts';

const MAPPED = '::ffff:';
const STATUSES = new Map([...getSystemErrorMap()].map(([status, [code]]) => [code, status]));

/** The negative number of an error in libuv, or 0 for none. */
export function libuvStatus(code: string | undefined): number {
  return code === undefined ? 0 : STATUSES.get(code)!;
}

interface StreamBinding {
  readonly streamBaseState: Int32Array;
  readonly kReadBytesOrError: number;
  readonly kArrayBufferOffset: number;
}

let streams: StreamBinding | undefined;

/**
 * Stores the result of a read where `onread` looks for it. `process.binding` is deprecated in the documentation only
 * (DEP0111).
 */
export function setReadResult(countOrStatus: number): void {
  streams ??= (Reflect.get(realProcess, 'binding') as (name: string) => StreamBinding)('stream_wrap');
  streams.streamBaseState[streams.kReadBytesOrError] = countOrStatus;
  streams.streamBaseState[streams.kArrayBufferOffset] = 0;
}

/** Finds a symbol property key that Node doesn't export. */
export function hiddenKey(owner: object, description: string): symbol | undefined {
  return Object.getOwnPropertySymbols(owner).find((symbol) => symbol.description === description);
}

export function hiddenField(owner: object, description: string): unknown {
  const key = hiddenKey(owner, description);
  return key && Reflect.get(owner, key);
}

/** Normalizes an address for comparison: uses the shortest form, and unwraps IPv4-mapped IPv6 addresses. */
export function canonical(address: string): string {
  if (!isIpv6(address)) return address;
  const shortest = new ParsedAddress({ address, family: 'ipv6' }).address;
  return shortest.startsWith(MAPPED) && shortest.includes('.') ? shortest.slice(MAPPED.length) : shortest;
}

const activeHandles = new WeakMap<ProcessContext, Set<object>>();

/** The common part of the handles for TCP and UDP. */
export abstract class Handle {
  protected readonly process: ProcessContext;
  protected isIpv6 = false;
  readonly #context = new AsyncResource('SimulatedSocket');
  #hasRef = true;

  constructor(process: ProcessContext) {
    this.process = process;
  }

  getAsyncId(): number {
    return this.#context.asyncId();
  }

  ref(): void {
    this.#hasRef = true;
    this.updateActivity();
  }

  unref(): void {
    this.#hasRef = false;
    this.updateActivity();
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  protected abstract keepsProcessAlive(): boolean;

  protected updateActivity(): void {
    const active = activeHandles.getOrInsertComputed(this.process, () => new Set());
    const isActive = this.keepsProcessAlive();
    for (const handles of [active, this.process.handles])
      if (isActive) handles.add(this);
      else handles.delete(this);
    checkPileUp('sockets', active.size);
  }

  /** Runs a callback from a simulation event, inside this handle's process and async context. */
  protected enter(action: () => void): void {
    this.process.enter(() => this.#context.runInAsyncScope(action));
  }

  /** Writes an address, family and port to `result`. An IPv6 socket reports IPv4 addresses in mapped form. */
  protected describe(name: SocketAddress | undefined, result: object): number {
    if (name === undefined) return libuvStatus('ENOTCONN');
    const address = this.isIpv6 && !isIpv6(name.address) ? MAPPED + name.address : name.address;
    Object.assign(result, { address, family: this.isIpv6 ? 'IPv6' : 'IPv4', port: name.port });
    return 0;
  }
}
