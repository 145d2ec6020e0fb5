import type { Task } from '../../../simulation/task.ts';
import { MICROS_PER_SECOND } from '../../../support/units.ts';
import type { Machine } from '../../definition/nodes/node-implementation.ts';
import type { Peer } from '../../hosts/tcp/session.ts';

const LOG = 'appendonly.aof';

/** The records of a Redis server on the simulated disk, synced as its setting `appendfsync` says. */
export class AppendOnlyFile {
  readonly #machine: Machine;
  readonly #syncsBeforeReply: boolean;
  #isDirty = false;
  #isSyncing = false;
  /** Replies that wait for the running sync, and those that wait for the next one. */
  #waiting: (() => void)[] = [];
  #waitingForNext: (() => void)[] = [];

  constructor(machine: Machine, sync: 'everysec' | 'always') {
    this.#machine = machine;
    this.#syncsBeforeReply = sync === 'always';
    // After a process crash, the file may still contain unsynced records.
    if (this.records.length > 0) this.#scheduleSync();
  }

  get records(): readonly string[] {
    return this.#machine.host.read<string>(LOG);
  }

  append(record: string): void {
    this.#machine.host.append(LOG, record);
    this.#scheduleSync();
  }

  /** Wraps a client connection so that, with `appendfsync always`, replies wait until earlier writes are synced. */
  guard(peer: Peer): Peer {
    if (!this.#syncsBeforeReply) return peer;
    return {
      write: (bytes) => this.#whenDurable(() => peer.write(bytes)),
      close: () => this.#whenDurable(() => peer.close()),
    };
  }

  #whenDurable(action: () => void): void {
    if (this.#isDirty) this.#waitingForNext.push(action);
    else if (this.#isSyncing) this.#waiting.push(action);
    else action();
  }

  #scheduleSync(): void {
    this.#isDirty = true;
    if (this.#isSyncing) return;
    this.#isSyncing = true;
    this.#machine.host.spawn('fsync', this.#sync());
  }

  *#sync(): Task<void> {
    const { host } = this.#machine;
    while (this.#isDirty) {
      if (!this.#syncsBeforeReply) yield* host.sleep(MICROS_PER_SECOND);
      this.#isDirty = false;
      this.#waiting = this.#waitingForNext;
      this.#waitingForNext = [];
      yield* host.sync(LOG);
      for (const action of this.#waiting) action();
    }
    this.#isSyncing = false;
  }
}
