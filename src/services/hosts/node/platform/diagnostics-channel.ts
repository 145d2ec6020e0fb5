import { channel, type ChannelListener } from 'node:diagnostics_channel';
import { currentProcess, outside } from '../process/context.ts';
import { type Patch, patchMethod } from './patch.ts';

const subscribed = new WeakMap<ChannelListener, ChannelListener>();

/**
 * Node's diagnostics channels are shared by all simulated processes. These patches deliver only a process's own
 * messages to its subscribers, and unsubscribe them when the process ends.
 */
export function diagnosticsChannelPatches(): readonly Patch[] {
  const sample = channel(Symbol('sample'));
  // A channel's prototype changes while it has subscribers.
  sample.subscribe(() => undefined);
  const active = Object.getPrototypeOf(sample) as typeof sample;
  return [
    patchMethod(active, 'subscribe', function (process, real, [given]) {
      const listener = given as ChannelListener;
      const own: ChannelListener =
        subscribed.get(listener) ?? ((message, name) => void (currentProcess() === process && listener(message, name)));
      subscribed.set(listener, own);
      process.onEnd(() => outside(() => this.unsubscribe(own)));
      return real.call(this, own);
    }),
    patchMethod(active, 'unsubscribe', function (_process, real, [listener]) {
      return real.call(this, subscribed.get(listener as ChannelListener));
    }),
  ];
}
