import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { ClockReadings, ProgramDisk, StepResult } from '../engine.ts';
import type { HostOptions } from './wasi-host.ts';

/** One end of a channel. It can be sent to a worker, with `port` in the transfer list. */
export interface ChannelEnd {
  readonly port: MessagePort;
  /** The numbers of unread messages in each direction. */
  readonly incoming: Int32Array;
  readonly outgoing: Int32Array;
}

export interface WorkerData extends Omit<HostOptions, 'disk'> {
  readonly channel: ChannelEnd;
}

export interface StepRequest {
  readonly clocks: ClockReadings;
  readonly input: string;
}

/** During a step, the worker uses the disk through its parent. `isDone` refers to the last sync. */
export type WorkerMessage =
  | { readonly type: 'disk'; readonly method: keyof ProgramDisk | 'isDone'; readonly args: readonly unknown[] }
  | { readonly type: 'step'; readonly step: StepResult }
  | { readonly type: 'failure'; readonly message: string; readonly stderr: string };

/** A channel between two threads, on which the receiver blocks. */
export function openThreadChannel(): [ChannelEnd, ChannelEnd] {
  const { port1, port2 } = new MessageChannel();
  const first = new Int32Array(new SharedArrayBuffer(4));
  const second = new Int32Array(new SharedArrayBuffer(4));
  return [
    { port: port1, incoming: first, outgoing: second },
    { port: port2, incoming: second, outgoing: first },
  ];
}

export function sendToThread({ port, outgoing }: ChannelEnd, message: unknown): void {
  port.postMessage(message, []);
  Atomics.add(outgoing, 0, 1);
  Atomics.notify(outgoing, 0);
}

/** Returns undefined after the timeout. */
export function receive({ port, incoming }: ChannelEnd, timeoutMillis: number = Infinity): unknown {
  // Loop, because a late notification may be for a message that has already been received.
  while (Atomics.load(incoming, 0) === 0)
    if (Atomics.wait(incoming, 0, 0, timeoutMillis) === 'timed-out') return undefined;
  Atomics.sub(incoming, 0, 1);
  return receiveMessageOnPort(port)!.message;
}
