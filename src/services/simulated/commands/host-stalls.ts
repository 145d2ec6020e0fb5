import type { StallWindow, Threads, ThreadStall } from '../../../simulation/operating-system.ts';
import { describeCallers, nameOfCall } from '../../hosts/linux/call-sites.ts';
import { encodeNumber, type Message, type Report } from '../../hosts/linux/messages.ts';
import type { Session } from '../../hosts/linux/session.ts';
import type { BootedMachine } from '../../hosts/node/process/machine.ts';

/** As in `c/stalls.c`. */
const FLAGS = ['stallsOnce', 'watchesClock', 'sparesHousekeeping'] as const;

/** The stalled threads of one boot of a supervised host. */
export class HostStalls implements Threads {
  readonly #machine: BootedMachine;
  readonly #session: Session;
  readonly #deliver: (message: Message) => void;
  /** By window. */
  readonly #listeners: ((stall: ThreadStall) => void)[] = [];
  /** By thread. */
  readonly #stalls = new Map<number, ThreadStall>();
  #isStopped = false;

  /** @param deliver sends a message, and runs the host */
  constructor(machine: BootedMachine, session: Session, deliver: (message: Message) => void) {
    this.#machine = machine;
    this.#session = session;
    this.#deliver = deliver;
    machine.exposeThreads(this);
    machine.onStop(() => {
      this.#isStopped = true;
      for (const thread of this.#stalls.keys()) this.#end(thread);
    });
  }

  // These messages wait for the host's next step. A step of their own would change the run even if no thread stalls.
  openWindow(window: StallWindow, onStall: (stall: ThreadStall) => void): () => void {
    const id = this.#listeners.push(onStall) - 1;
    const bytes = encodeNumber(this.#machine.monotonicMicros());
    const flags = FLAGS.reduce((bits, flag, i) => (window[flag] === true ? bits | (1 << i) : bits), 0);
    this.#session.send({ type: 'open-window', id, values: [flags, window.site, window.paceMicros ?? 0], bytes });
    return () => {
      if (!this.#isStopped) this.#session.send({ type: 'close-window', id });
    };
  }

  /** For the reports `stall` and `stall-ended`. */
  handle({ type, id, values: [thread, call, site], bytes }: Report): void {
    if (type === 'stall-ended') return this.#end(id);
    const [threadName, ...callers] = bytes.toString().split('\0').slice(0, -1);
    const stall: ThreadStall = {
      thread,
      threadName: threadName!,
      site: site >>> 0,
      call: nameOfCall(call),
      ...describeCallers(this.#session.root, callers),
      release: () => {
        if (this.#stalls.get(thread) !== stall) return;
        this.#end(thread);
        this.#deliver({ type: 'release-thread', id: thread });
      },
    };
    this.#stalls.set(thread, stall);
    this.#listeners[id]!(stall);
  }

  #end(thread: number): void {
    this.#stalls.get(thread)?.onEnd?.();
    this.#stalls.delete(thread);
  }
}
