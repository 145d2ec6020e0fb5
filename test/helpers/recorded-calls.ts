import * as fc from 'fast-check';
import { expect } from 'vitest';
import type { CallReply, ServiceCall } from '../../src/services/definition/calls/call.ts';
import { CallLayer } from '../../src/services/definition/calls/call-layer.ts';
import type { HeldCall } from '../../src/services/definition/calls/interceptor.ts';
import type { Protocol } from '../../src/services/definition/calls/protocol.ts';

export type Decision = 'forward' | 'loseReply' | 'lose' | 'hold';

/** A layer between the hosts `app` and `db` that records its calls. */
export class RecordedCalls {
  readonly layer: CallLayer;
  /** `reply` is null if the call has ended without one. */
  readonly calls: (ServiceCall & { reply?: CallReply | null })[] = [];
  readonly #held: (() => void)[] = [];

  constructor(protocol: Protocol, decide: (call: ServiceCall) => Decision = () => 'forward') {
    this.layer = new CallLayer({ nodes: { app: { count: 1 }, db: { count: 1, protocol } } });
    this.layer.intercept((held: HeldCall) => {
      const record = this.calls[this.calls.push({ ...held.call }) - 1]!;
      const onEnd = (reply: CallReply | undefined): void => void (record.reply = reply ?? null);
      const decision = decide(held.call);
      if (decision === 'hold') this.#held.push(() => held.forward(onEnd));
      else held[decision](onEnd);
    });
  }

  get lines(): readonly string[] {
    return this.calls.map(({ text, reply }) => `${text} → ${reply === null ? 'lost' : (reply?.text ?? 'pending')}`);
  }

  release(): void {
    for (const forward of this.#held.splice(0)) forward();
  }
}

export type Traffic = readonly (readonly ['fromClient' | 'fromServer', Buffer])[];

/** Passes traffic through a layer, in pieces whose sizes repeat. Returns the connection, and what comes out as Latin-1. */
export function replay(
  { layer }: Pick<RecordedCalls, 'layer'>,
  traffic: Traffic,
  sizes: readonly number[] = [Infinity],
): {
  readonly connection: ReturnType<CallLayer['open']>;
  readonly output: Readonly<Record<Traffic[number][0], string>>;
} {
  const output = { fromClient: '', fromServer: '' };
  const connection = layer.open(
    { from: 'app', to: 'db' },
    {
      toServer: (bytes) => (output.fromClient += bytes.toString('latin1')),
      toClient: (bytes) => (output.fromServer += bytes.toString('latin1')),
      endToServer: () => (output.fromClient += '<end>'),
      endToClient: () => (output.fromServer += '<end>'),
      reset: () => (output.fromServer += '<reset>'),
    },
  );
  let count = 0;
  for (const [direction, bytes] of traffic)
    for (let offset = 0; offset < bytes.length;)
      connection[direction](bytes.subarray(offset, (offset += sizes[count++ % sizes.length]!)));
  return { connection, output };
}

/** Checks that traffic passes unchanged, and gives the same calls however it is split. Returns these. */
export async function expectSameInPieces(protocol: Protocol, traffic: Traffic): Promise<RecordedCalls> {
  const whole = new RecordedCalls(protocol);
  replay(whole, traffic);
  const sent = { fromClient: '', fromServer: '' };
  for (const [direction, bytes] of traffic) sent[direction] += bytes.toString('latin1');
  const property = fc.property(fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 }), (sizes) => {
    const split = new RecordedCalls(protocol);
    expect(replay(split, traffic, sizes).output).toEqual(sent);
    expect(split.calls).toEqual(whole.calls);
  });
  await fc.assert(property, { numRuns: 20, examples: [[[1]]] });
  return whole;
}
