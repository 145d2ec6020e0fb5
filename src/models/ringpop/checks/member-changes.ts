import { type History, oneOf, type Operation, readFields } from 'capcheck/unstable/checkers';

const SHAPE = {
  member: 'string',
  status: oneOf('alive', 'suspect', 'faulty', 'leave'),
  incarnation: 'number',
} as const;

/** A new entry in a node's member list. */
export interface MemberChange {
  readonly by: string;
  readonly member: string;
  readonly status: 'alive' | 'suspect' | 'faulty' | 'leave';
  readonly incarnation: number;
  readonly report: Operation;
}

/** All changes, in history order. */
export function readMemberChanges(history: History): readonly MemberChange[] {
  return history
    .observations('member')
    .map((report) => ({ ...readFields(report, SHAPE), by: String(report.process), report }));
}

/** Returns the changes in which a node marks a member as dead. */
export function readDeaths(history: History): readonly MemberChange[] {
  return history.view(readMemberChanges).filter(({ status }) => status === 'faulty');
}
