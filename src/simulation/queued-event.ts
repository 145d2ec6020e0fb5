import type { Node } from './node.ts';
import type { Message } from './request.ts';
import type { TaskRunner } from './task.ts';

/** The kinds of events. */
export const EventKind = { Deliver: 0, Reply: 1, Resume: 2, Timeout: 3, Action: 4, Timer: 5 } as const;
export type EventKind = (typeof EventKind)[keyof typeof EventKind];

/** The kinds' names, for messages. */
export const EVENT_NAMES = ['deliver', 'reply', 'resume', 'timeout', 'action', 'timer'] as const;

/** One entry of the kernel's queue. All kinds share this shape, which keeps the event loop fast. */
export class QueuedEvent {
  readonly kind: EventKind;
  /** The node of the event; undefined for actions, which concern the simulation. */
  readonly node: Node | undefined;
  /** Identity of the event, which keys the random decisions that follow from it. */
  readonly label: number;
  /** The message, the reply, the task, the action or the timer. */
  readonly subject: unknown;
  /** The sender of a message or reply. */
  readonly from: Node | undefined;
  /** For a message or reply: its call. For a resumed task: the result of its wait. */
  readonly value: unknown;
  /**
   * For a task event, the number of the wait that ended. For a message that a process sent to itself, the process's
   * incarnation.
   */
  readonly waitNumber: number;
  /**
   * For a message that reached a paused or busy process, the incarnation that is holding it in memory. -1 while the
   * message is in flight.
   */
  receivedBy = -1;
  /** For a message: whether its connection was reset while it was in flight. */
  isReset = false;
  /** Whether the event has already been delayed by its processing time on a slowed node. */
  isProcessed = false;

  constructor(
    kind: EventKind,
    node: Node | undefined,
    label: number,
    subject: unknown,
    from?: Node,
    value?: unknown,
    waitNumber = 0,
  ) {
    this.kind = kind;
    this.node = node;
    this.label = label;
    this.subject = subject;
    this.from = from;
    this.value = value;
    this.waitNumber = waitNumber;
  }
}

/** An event as text, with everything that distinguishes it: content, task, label. */
export function describeEvent({ kind, node, from, subject, label }: QueuedEvent): string {
  const what = `${EVENT_NAMES[kind]} ${detailOf(kind, subject)}`.trimEnd();
  const where = from === undefined ? (node?.name ?? '-') : `${from.name} → ${node?.name ?? '-'}`;
  return `${where}  ${what}  #${(label >>> 0).toString(16)}`;
}

function detailOf(kind: EventKind, subject: unknown): string {
  if (kind === EventKind.Deliver) return `${(subject as Message).kind} ${JSON.stringify(subject)}`;
  if (kind === EventKind.Reply) return JSON.stringify(subject);
  if (kind === EventKind.Action || kind === EventKind.Timer) return '';
  const { name, waitNumber } = subject as TaskRunner;
  return `"${name}" at wait ${waitNumber}`;
}
