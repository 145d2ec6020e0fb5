import { mergeErrors, type OperationErrors } from '../../checkers/core/claims/claim-result.ts';
import { beforeFaults } from '../../checkers/core/cluster/first-disruption.ts';
import { isAnswer } from '../../checkers/recovery/recovery.ts';
import { statusOf } from '../../definition/clients/http/http-error.ts';
import { declarationsOf } from '../../history/declarations.ts';
import type { History } from '../../history/history.ts';

/** Counts the errors that no fault explains. Checks treat them as unknown outcomes, which violate nothing. */
export function countErrorsWithoutFaults(history: History): readonly OperationErrors[] {
  const declarations = declarationsOf(history);
  return mergeErrors(
    beforeFaults(history).flatMap(({ invoke: { f }, completion, outcome }) => {
      const { error, sent } = completion!;
      if (typeof error !== 'string' || (sent !== false && isAnswer(outcome, declarations?.[f] ?? {}))) return [];
      const status = statusOf(error);
      return [{ f, error: status === undefined ? error : `status ${status}`, count: 1 }];
    }),
  );
}
