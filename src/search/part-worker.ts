import { type LinearizabilityResult, judgeColumns } from '../checkers/linearizability/check-linearizability.ts';
import type { PartRequest } from './part-request.ts';

/** Entry point of a worker thread. */
export default function work({ columns, options }: PartRequest): LinearizabilityResult {
  return judgeColumns(columns, options);
}
