// `socket.setTimeout` in virtual time.
import { Socket } from 'node:net';
import { MICROS_PER_MILLI } from '../../../../../support/units.ts';
import type { Cancellable, ProcessContext } from '../../process/context.ts';
import { type Patch, patchMethod } from '../patch.ts';

const timers = new WeakMap<Socket, { readonly ms: number; readonly timer: Cancellable }>();

export function stopIdleTimer(socket: Socket): void {
  timers.get(socket)?.timer.cancel();
  timers.delete(socket);
}

function restart(process: ProcessContext, socket: Socket, ms: number): void {
  if (ms === 0) return stopIdleTimer(socket);
  timers.get(socket)?.timer.cancel();
  const timer = process.after(MICROS_PER_MILLI * ms, () => {
    if (!socket.destroyed) (socket as Socket & { _onTimeout(): void })._onTimeout();
  });
  process.handles.delete(timer);
  timers.set(socket, { ms, timer });
}

export const IDLE_TIMER_PATCHES: readonly Patch[] = [
  patchMethod(Socket.prototype, 'setTimeout', function (process, real, [ms, listener]) {
    // Node's own method is called only where it starts no real timer: to reject an argument or to turn the timeout off.
    if (this.destroyed || typeof ms !== 'number' || !Number.isFinite(ms) || ms <= 0) real.call(this, ms, listener);
    else if (listener !== undefined) this.once('timeout', listener as () => void);
    if (!this.destroyed) restart(process, Object.assign(this, { timeout: ms }), ms as number);
    return this;
  }),
  patchMethod(Socket.prototype, '_unrefTimer', function (process) {
    restart(process, this, timers.get(this)?.ms ?? 0);
  }),
];
