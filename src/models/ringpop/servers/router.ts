import { Component } from 'capcheck/unstable/parts';
import type { Task } from 'capcheck/unstable/simulation';
import type { Context } from './context.ts';
import type { CellReply, CellRequest, Diverged, Forward, Locate } from './messages.ts';

const PAUSE_MICROS = 30_000;

interface Position {
  readonly cell: string;
  readonly number: number;
  readonly heardAt: number;
}

/**
 * Forwards requests about a cell to its owner, at most one hop. If the owner does not answer or has a different ring,
 * the node serves the request itself, because incomplete results are better than none.
 */
export class Router extends Component<Context> {
  readonly #positions = new Positions(this);

  /** Forwards a request to its cell's owner, and serves it locally if that fails. */
  *route(request: CellRequest): Task<CellReply | undefined> {
    const reply = yield* this.askOwner(request);
    if (reply !== undefined) return reply;
    this.host.reachable('ringpop: a node served a request that the owner did not answer');
    return this.#serve(request);
  }

  protected *askOwner(request: CellRequest): Task<CellReply | undefined> {
    for (let i = 0; i < this.config.forwardTries; i++) {
      const owner = this.members.ownerOf(request.cell);
      if (owner === this.host.name) return this.#serve(request);
      const message: Forward = { kind: 'forward', request, ringChecksum: this.members.ringChecksum };
      const timeout = this.config.forwardTimeoutMicros;
      const reply = yield* this.host.call(owner, message, timeout);
      if (reply !== undefined && 'drivers' in reply) return reply;
      this.host.sometimes('ringpop: a request was forwarded by a node with a different ring', reply !== undefined);
      yield* this.host.sleep(PAUSE_MICROS);
    }
    return undefined;
  }

  /** Serves a forwarded request if both nodes have the same ring. */
  receive({ request, ringChecksum }: Forward): CellReply | Diverged {
    if (ringChecksum !== this.members.ringChecksum) return { status: 'diverged' };
    this.host.always(
      this.members.ownerOf(request.cell) === this.host.name,
      'equal rings give a cell the same owner',
      () => ({ cell: request.cell, ringChecksum }),
    );
    return this.#serve(request);
  }

  #serve(request: CellRequest): CellReply {
    if (request.kind === 'locate') this.#positions.report(request);
    return { drivers: this.#positions.in(request.cell) };
  }
}

/**
 * The drivers in the cells that this node owns. In memory only: after a restart or a change of ownership, it learns
 * them again from reports.
 */
class Positions extends Component<Context> {
  readonly #drivers = new Map<string, Position>();

  /** Stores a report unless a newer one is known. */
  report({ driver, cell, number }: Locate): void {
    if (number < (this.#drivers.get(driver)?.number ?? 0)) return;
    this.#drivers.set(driver, { cell, number, heardAt: this.host.now() });
  }

  /** Drivers in a cell, newest report first. */
  in(cell: string): readonly string[] {
    const since = this.host.now() - this.config.forgetMicros;
    const near = [...this.#drivers].filter(([, position]) => position.cell === cell && position.heardAt > since);
    return near.sort(([, a], [, b]) => b.number - a.number).map(([driver]) => driver);
  }
}
