import { Future } from './future.ts';
import type { Node } from './node.ts';
import type { Scheduler } from './task.ts';

/** A request to another node and its future reply. A crash of the caller drops it. */
export class Call extends Future<unknown> {
  readonly caller: Node;
  readonly callee: Node;
  readonly epoch: number;

  constructor(kernel: Scheduler, caller: Node, callee: Node) {
    super(kernel);
    this.caller = caller;
    this.callee = callee;
    this.epoch = caller.epoch;
  }
}
