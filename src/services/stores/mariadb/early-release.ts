// capcheck uses triggers to pause a call, but MariaDB and MySQL run triggers only for rows that are already locked, and
// never at a commit. A call therefore cannot be paused just after it releases a lock. This module detects calls that
// could race at that point, so that their tests are not reported as passing.
import type { ServiceCall } from '../../definition/calls/call.ts';
import { keywords, type Token, tokenize } from '../sql/tokens.ts';
import type { Session } from './session.ts';

const WRITES = keywords('insert replace update delete');

/** A stored procedure, function or trigger. */
export interface Routine {
  /** The routine's name in lower case. For a trigger, this is the name of its table. */
  readonly name: string;
  readonly type: 'PROCEDURE' | 'FUNCTION' | 'TRIGGER';
  readonly body: string;
}

type Action = 'begin' | 'commit' | 'lock-row' | 'unlock' | 'write';

export function readRoutines({ query, isTested }: Session): Promise<readonly Routine[]> {
  return query<Routine>(`
    select lower(routine_name) as name, routine_type as type, coalesce(routine_definition, '') as body
    from information_schema.routines where routine_schema ${isTested}
    union all select lower(event_object_table), 'TRIGGER', action_statement
    from information_schema.triggers where trigger_schema ${isTested}`);
}

/**
 * Whether a call writes after a row lock has been released, or releases a named lock inside a transaction. The SQL is
 * scanned from top to bottom, as if every branch ran.
 */
export function releasesLockEarly(
  call: Pick<ServiceCall, 'name' | 'transaction'>,
  routines: readonly Routine[],
): boolean {
  let isInTransaction = call.transaction !== undefined;
  let hasLockedRow = false;
  let hasReleasedRow = false;
  for (const { action, isInStatement } of actionsOf(call.name, routines, false)) {
    if (action === 'begin' || action === 'commit') isInTransaction = action === 'begin';
    const keepsLocks = isInTransaction || isInStatement;
    hasLockedRow ||= action === 'lock-row';
    hasReleasedRow ||= hasLockedRow && !keepsLocks;
    if ((action === 'write' && hasReleasedRow) || (action === 'unlock' && keepsLocks)) return true;
  }
  return false;
}

/** @param isInStatement true in a function or a trigger, which runs in the transaction of its statement */
function* actionsOf(
  sql: string,
  routines: readonly Routine[],
  isInStatement: boolean,
): Generator<{ action: Action; isInStatement: boolean }> {
  const { tokens } = tokenize(sql, 'mysql');
  for (const [i, { text }] of tokens.entries()) {
    const action = actionAt(tokens, i);
    if (action !== undefined) yield { action, isInStatement };
    const name = text.replaceAll('`', '').toLowerCase();
    for (const { body, type } of routines.filter((routine) => routine.name === name)) {
      const others = routines.filter((routine) => routine.name !== name);
      yield* actionsOf(body, others, isInStatement || type !== 'PROCEDURE');
    }
  }
}

function actionAt(tokens: readonly Token[], i: number): Action | undefined {
  const { key } = tokens[i]!;
  const pair = `${key} ${tokens[i + 1]?.key}`;
  if (/^(?:START TRANSACTION|BEGIN ;|BEGIN WORK)$/.test(pair)) return 'begin';
  if (/^(?:FOR UPDATE|FOR SHARE|SHARE MODE)$/.test(pair)) return 'lock-row';
  if (/^RELEASE_(?:LOCK|ALL_LOCKS) \($/.test(pair)) return 'unlock';
  if (key === 'COMMIT') return 'commit';
  return WRITES.has(key) && !/^(?:FOR|KEY)$/.test(tokens[i - 1]?.key ?? '') && !pair.endsWith('(')
    ? 'write'
    : undefined;
}
