import type { Stall, StatementStall } from '../../definition/nodes/capabilities.ts';
import { ENABLED, GATES, stallWith } from '../sql/stall.ts';
import { aggregate, ERROR, type Session, unlessRefused } from './session.ts';

const MAX_STALL_SECONDS = 60;

const lockName = ({ own }: Session, id: number): string => `'${own}.${id}'`;
const getLock = (session: Session, id: number): string => `get_lock(${lockName(session, id)}, ${MAX_STALL_SECONDS})`;

/** The statement that makes a trigger wait during a stall. */
export function passGate(session: Session): string {
  const ownerOf = (id: number): string => `is_used_lock(${lockName(session, id)})`;
  const branches = GATES.map(
    (id) =>
      `${ownerOf(id)} = ${ownerOf(ENABLED)} then do ${getLock(session, id)}, release_lock(${lockName(session, id)});`,
  );
  return `if ${branches.join(' elseif ')} end if`;
}

/** A condition on the table `processlist`, which shows the current statement of a trigger. */
export function waitsAtGate({ own }: Session, id?: number): string {
  return `(state = 'User lock' and locate('do get_lock(''${own}.${id ?? ''}', info) > 0)`;
}

export function stallInTriggers(session: Session): Promise<StatementStall> {
  const release = (...ids: readonly number[]): Promise<unknown> =>
    session.query(`do ${ids.map((id) => `release_lock(${lockName(session, id)})`).join()}`);
  return stallWith({
    lock: (id) => session.query(`do ${getLock(session, id)}`),
    unlock: release,
    unlockAll: () => release(ENABLED, ...GATES),
    hasWaiter: async (id) =>
      (await aggregate(session, 'count(*)', `information_schema.processlist where ${waitsAtGate(session, id)}`)) > 0,
  });
}

/**
 * The fallback when triggers are unavailable: table locks pause each write before it begins, which is still after any
 * reads by earlier statements.
 */
export async function stallAtTables({ query }: Session, paths: readonly string[]): Promise<Stall> {
  const lock = `lock tables ${paths.map((path) => `${path} read`).join()}`;
  await unlessRefused(query(lock), ERROR.lockWaitTimeout);
  return {
    step: () => unlessRefused(query(`unlock tables; ${lock}`), ERROR.lockWaitTimeout),
    end: () => query('unlock tables'),
  };
}
