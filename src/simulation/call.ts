import { Future } from './future.ts';
import type { Node } from './node.ts';
import type { TaskScheduler } from './task.ts';

/** A request to another node and its future reply. A crash of the caller drops it. */
export class PendingCall extends Future<unknown> {
  readonly caller: Node;
  readonly callee: Node;
  readonly epoch: number;
  /** The kind of the request, and the number of its copies that have arrived. */
  kind = '';
  deliveries = 0;
  /** Assertions of the callee that run when it replies. */
  replyChecks: (() => void)[] | undefined = undefined;
  /** See `Host.assertNextWriteDurable`. */
  checksNextWrite = false;

  constructor(kernel: TaskScheduler, caller: Node, callee: Node) {
    super(kernel);
    this.caller = caller;
    this.callee = callee;
    this.epoch = caller.epoch;
  }
}
