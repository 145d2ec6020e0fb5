import type { Units } from '../../../history/text/values.ts';
import type { StateChange } from '../../../simulation/server-states.ts';

/** One thing that happened in a run. Plain data. */
export interface RunStep {
  readonly type: 'message' | 'write' | 'note' | 'invocation' | 'completion' | 'election' | 'fault';
  /** For a message, when it arrived or was lost. */
  readonly nanos: number;
  /** Where it happened: for a message, the receiver. Empty for a fault. */
  readonly node: string;
  /** A few words, such as the kind of a message. */
  readonly text: string;
  /** The content of a message or a write, from which its label takes some values. */
  readonly json?: string | undefined;
  /** For an HTTP request: those of its headers that other chosen requests to its receiver don't share. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** All that there is to say, if that is more than `text` and `json`. */
  readonly wholeText?: string | undefined;
  /** The index of the invocation that caused it, or -1. */
  readonly operation: number;
  /** The line of code that did it. */
  readonly source?: string | undefined;
  /** Its name on the rest of the page, such as a letter or the number of a fault. */
  readonly link?: { readonly text: string; readonly href: string } | undefined;
  readonly isViolation?: boolean;
  /** For a note: whether it says where the way of a missing value ended. */
  readonly isFinding?: boolean;
  /** Such as `n2 runs Replica.merge`, if a method that a variant replaces ran in this step. */
  readonly changedCode?: string | undefined;
  /** Sentences for its details, such as why the failure needs it. */
  readonly notes?: readonly string[];
  /** A `chosen` step is always drawn, and a `folded` one is counted. */
  readonly role?: 'chosen' | 'folded' | undefined;

  /** The id of the last message that its handler or task had received. */
  readonly trigger?: number | undefined;

  readonly from?: string;
  readonly sentNanos?: number;
  readonly id?: number | undefined;
  readonly replyTo?: number | undefined;
  readonly fate?: 'lost' | 'late' | 'copy' | undefined;
  /** Whether it repeats an earlier request for the same operation. */
  readonly isRetry?: boolean;
  /** Whether it takes an operation from its client to the system, and so can have the operation's label. */
  readonly isCarrier?: boolean;
  /** Whether it shares a packet with the previous message. */
  readonly isJoined?: boolean;
  /** For a write: whether it removes records. */
  readonly isLoss?: boolean;
  /** For a loss: whether a power loss is its cause. */
  readonly isPowerLoss?: true | undefined;
}

/** The links that a fault has cut. */
export interface PartitionCut {
  /** Whether the fault has a row. */
  readonly isShown: boolean;
  readonly fromNanos: number;
  readonly toNanos: number;
  /** For each node, those that its messages don't reach. */
  readonly blocked: Readonly<Record<string, readonly string[]>>;
  /** A server that has lost no link, and so reaches all sides. */
  readonly bridge?: string | undefined;
}

/** A time during which a server does not run, or is cut off from most others. */
export interface Downtime {
  readonly node: string;
  readonly state: 'down' | 'paused' | 'cut off';
  readonly fromNanos: number;
  readonly toNanos: number;
}

/** What the diagram of a failure shows, and what it can be widened to. Plain data. */
export interface StepSequence {
  /** In the order of time. */
  readonly steps: readonly RunStep[];
  /** The number of messages until the last step. A long run has more than `steps`. */
  readonly messages: number;
  readonly clients: readonly string[];
  /** The number of elections in the time and the groups of the chosen steps. */
  readonly elections: number;
  /** The servers that lead a group throughout. */
  readonly leaders: readonly string[];
  readonly outages: readonly Downtime[];
  readonly cuts: readonly PartitionCut[];
  /** For the price of CP: the servers of which its client needs a quorum. */
  readonly voters?: readonly string[] | undefined;
  /** The servers through which a missing value should have passed, in that order. */
  readonly route?: readonly string[] | undefined;
  /** The keys, ids and values of the violation. Labels prefer them. */
  readonly names: readonly string[];
  /** The fields of timestamps that a variant's code reads. Labels always have them. */
  readonly stamps?: readonly string[];
  /** The units that the system declares for its fields, if its clocks are simulated. */
  readonly units?: Units | undefined;
  readonly isTimed: boolean;
  /** The line of real code at which the way of a missing value ends, and what it did. */
  readonly where?: { readonly place: string; readonly text: string } | undefined;
  /** The times at which `states` is exact, in microseconds. */
  readonly watched?: readonly number[];
  readonly states?: readonly StateChange[];
}

/** The nodes that a step touches. */
export function nodesIn({ from, node }: RunStep): readonly string[] {
  return [from ?? '', node].filter((name) => name !== '');
}

/** Orders nodes by name, with n2 before n10. */
export function compareNodes(a: string, b: string): number {
  const [one, other] = [a, b].map((name) => name.replaceAll(/\d+/g, (digits) => digits.padStart(9, '0')));
  return Number(one! > other!) - Number(one! < other!);
}
