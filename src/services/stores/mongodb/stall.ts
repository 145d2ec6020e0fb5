// Pauses a MongoDB command partway through. Outside a transaction, only single-document changes are atomic, so other
// commands can run in between. We use fail points, the hooks that MongoDB has for its own tests.
import type * as Mongo from 'mongodb';
import type { ServiceCall } from '../../definition/calls/call.ts';
import type { StatementStall } from '../../definition/nodes/capabilities.ts';
import { collectionsIn, type Statement } from './statements.ts';

const BEFORE_STATEMENT: Readonly<Record<string, string>> = {
  update: 'hangDuringBatchUpdate',
  delete: 'hangDuringBatchRemove',
  bulkWrite: 'hangBetweenProcessingBulkWriteOps',
};
const BEFORE_OUTPUT = {
  $merge: 'hangWhileBuildingDocumentSourceMergeBatch',
  $out: 'hangWhileBuildingDocumentSourceOutBatch',
};
const BEFORE_UPSERT_INSERTS = 'hangBeforeUpsertPerformsInsert';
/**
 * Unlike the other fail points, this one can't select a command by its `comment`. Instead, we force new scans to yield
 * at every step, so only scans that start during that time are paused.
 */
const AT_YIELD = 'setYieldAllLocksHang';
const NEVER = 2 ** 31 - 1;

/**
 * A series of places at which a command can be paused: `count` hits of a fail point, after skipping the first `skip`.
 */
interface Stretch {
  readonly failPoint: string;
  readonly data: { readonly comment: string } | { readonly namespace: string };
  readonly skip: number;
  readonly count: number;
}

/** Returns the `ServiceCall` fields that describe where the command can be paused. */
export function stallFieldsOf(
  command: string,
  statements: readonly Statement[],
  comment: string,
): Partial<ServiceCall> {
  const stretches: Stretch[] = [];
  const add = (failPoint: string | undefined, skip: number, count: number): void => {
    if (failPoint !== undefined && count > 0) stretches.push({ failPoint, data: { comment }, skip, count });
  };
  add(BEFORE_STATEMENT[command], 1, statements.length - 1);
  add(BEFORE_UPSERT_INSERTS, 0, statements.filter(({ upsert }) => upsert).length);
  for (const [stage, failPoint] of Object.entries(BEFORE_OUTPUT))
    add(failPoint, 0, collectionsIn(statements[0]?.pipeline, [stage]).length);
  const isCompound = stretches.length > 0;
  const scan = statements.find(({ verb }) => verb === 'updateMany');
  if (scan !== undefined) {
    const data = { namespace: `${scan.database}.${scan.collection}` };
    stretches.push({ failPoint: AT_YIELD, data, skip: 1, count: NEVER });
  }
  if (stretches.length === 0) return {};
  return { stallPoints: stretches, ...(isCompound ? { isCompound } : { commitsEachRow: true }) };
}

export async function stallCommand(
  admin: Mongo.Db,
  call: ServiceCall,
  point: number,
): Promise<StatementStall | undefined> {
  let rest = point - 1;
  for (const stretch of (call.stallPoints ?? []) as readonly Stretch[]) {
    if (rest < stretch.count) return stallAt(admin, { ...stretch, skip: stretch.skip + rest });
    rest -= stretch.count;
  }
  return undefined;
}

async function stallAt(admin: Mongo.Db, { failPoint, data, skip }: Stretch): Promise<StatementStall> {
  const yieldEvery = async (steps: number): Promise<unknown> =>
    failPoint === AT_YIELD &&
    admin.command({ setParameter: 1, internalQueryExecYieldIterations: steps, internalQueryExecYieldPeriodMS: NEVER });
  const parameter = `failpoint.${failPoint}`;
  await yieldEvery(1);
  const { count } = await admin.command({ configureFailPoint: failPoint, mode: { skip }, data });
  return {
    // Nothing to do: the command reaches its stall point without being stepped.
    step: () => Promise.resolve(),
    async hasWaiter() {
      const reply = await admin.command({ getParameter: 1, [parameter]: 1 });
      return (reply[parameter] as { timesEntered: number }).timesEntered > count;
    },
    admitOthers: () => yieldEvery(NEVER),
    async end() {
      await yieldEvery(NEVER);
      await admin.command({ configureFailPoint: failPoint, mode: 'off' });
    },
  };
}
