import { SESSION_DEMOTED, SESSION_TERMINATED, type StoreSessions } from '../../../simulation/operating-system.ts';
import type { Machine } from '../../definition/nodes/node-implementation.ts';
import type { DemotableSession, Peer, StoreSession } from '../../hosts/tcp/session.ts';

const MILLION = 1_000_000;

/** The open sessions in one boot of a store. Store-side faults act on them. */
export class SessionTable implements StoreSessions {
  readonly #machine: Machine;
  readonly #open = new Map<Peer, DemotableSession>();
  /** The active faults that terminate sessions. */
  readonly #terminations = new Set<{ readonly perMillion: number }>();

  constructor(machine: Machine) {
    this.#machine = machine;
    // Forget the sessions on shutdown, so that a fault that outlasts this boot can't affect the next boot.
    machine.onStop(() => this.#open.clear());
  }

  /** Opens a session for a client. */
  add(peer: Peer, open: (peer: Peer) => DemotableSession): StoreSession {
    let isClosed = false;
    const session = open({
      write: (bytes) => peer.write(bytes),
      close: () => {
        isClosed = true;
        this.#open.delete(peer);
        peer.close();
      },
    });
    if (!isClosed) this.#open.set(peer, session);
    return {
      receive: (bytes) => {
        if (!this.#open.has(peer)) return;
        const isHit = [...this.#terminations].some(({ perMillion }) => this.#chance(perMillion));
        // Terminate either before or after delivering the request, since clients handle disconnects during and between
        // requests with different code.
        if (isHit && this.#chance(MILLION / 2)) return this.#terminate(peer);
        session.receive(bytes);
        if (isHit) this.#machine.after(0, () => this.#terminate(peer));
      },
      close: () => {
        this.#open.delete(peer);
        session.close();
      },
    };
  }

  terminate(perMillion: number): () => void {
    const fault = { perMillion };
    this.#terminations.add(fault);
    this.#machine.after(0, () => {
      for (const peer of this.#open.keys()) if (this.#chance(perMillion)) this.#terminate(peer);
    });
    return () => void this.#terminations.delete(fault);
  }

  demote(): () => void {
    const old = [...this.#open];
    for (const [, session] of old) session.demote();
    if (old.length > 0) this.#machine.host.reachable(SESSION_DEMOTED);
    return () => void this.#machine.after(0, () => old.forEach(([peer]) => this.#end(peer)));
  }

  #terminate(peer: Peer): void {
    if (this.#open.has(peer)) this.#machine.host.reachable(SESSION_TERMINATED);
    this.#end(peer);
  }

  #end(peer: Peer): void {
    const session = this.#open.get(peer);
    if (session === undefined) return;
    this.#open.delete(peer);
    session.terminate?.();
    session.close();
    peer.close();
  }

  #chance(perMillion: number): boolean {
    return this.#machine.host.randomBelow(MILLION) < perMillion;
  }
}
