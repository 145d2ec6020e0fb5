import { stringifyJson, withoutBigints } from '../../../history/json/exact-json.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import type { Kernel } from '../../../simulation/kernel.ts';
import { purposeOf } from '../../../simulation/keyed-random.ts';
import type { NetworkModel } from '../../../simulation/network.ts';
import { MICROS_PER_MILLI } from '../../../support/units.ts';
import type { ProgramOptions } from '../options.ts';
import { bodyOf, type Envelope } from './envelope.ts';
import { isClientId } from './wire.ts';

/**
 * Every message takes at least this long, which models Maelstrom's pipes and threads. With zero latency, an endless
 * exchange of messages would stop virtual time.
 */
const MIN_LATENCY_MICROS = 250;
const MAX_TRACED_LENGTH = 400;
const LATENCY = purposeOf('latency');

/** Maelstrom's network: `--latency` applies except to clients, and faults hit only the links between two nodes. */
export function maelstromNetwork(kernel: Kernel, { nodes, latency, latencyDist }: ProgramOptions): NetworkModel {
  const meanMicros = Math.round(latency * MICROS_PER_MILLI);
  const draw = (label: number): number => {
    if (latencyDist === 'constant' || meanMicros === 0 || kernel.network.hasSteadyLatency) return meanMicros;
    if (latencyDist === 'uniform') return kernel.random.below(2 * meanMicros + 1, label, LATENCY);
    return kernel.random.exponential(meanMicros, label, LATENCY);
  };
  return {
    latencyMicros: (from, to, label) =>
      Math.max(MIN_LATENCY_MICROS, isClientId(from.name) || isClientId(to.name) ? 0 : draw(label)),
    isReliable: (from, to) => from === to || !nodes.includes(from.name) || !nodes.includes(to.name),
    describe(message) {
      const { src, dest } = message as Envelope;
      const { type, ...fields } = bodyOf(message as Envelope);
      const { msg_id: id, in_reply_to: answered, ...body } = fields;
      const text = typeof type === 'string' ? `${type} ${stringifyJson(fields)}` : stringifyJson({ type, ...fields });
      const isReply = answered !== undefined;
      const call = stringifyJson(isReply ? [dest, answered] : [src, id ?? null]);
      return { text: clipped(text, MAX_TRACED_LENGTH), body: withoutBigints(body), call, isReply };
    },
  };
}
