import { type History, type Operation, readFields } from 'capcheck/checkers';

/** A report by a node that it considers another node dead. */
export interface Declaration {
  readonly by: string;
  readonly member: string;
  /** How long a member may be unreachable before it is declared dead. */
  readonly toleratedMicros: number;
  readonly report: Operation;
}

/** All declarations, in history order. */
export function readDeclarations(history: History): readonly Declaration[] {
  return history.observations('declared-dead').map((report) => {
    const { member, toleratedMicros } = readFields(report, { member: 'string', toleratedMicros: 'number' });
    return { by: String(report.process), member, toleratedMicros, report };
  });
}
