// Outside a transaction, only the change to one document is atomic. Fail points, the hooks of MongoDB's own tests, hold a
// command between its steps.
import type * as Mongo from 'mongodb';
import type { StatementStall } from '../../definition/nodes/capabilities.ts';
import type { Call } from '../../history/call.ts';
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
/** This fail point ignores comments. It holds only scans that began while every step was forced to yield. */
const AT_YIELD = 'setYieldAllLocksHang';
const NEVER = 2 ** 31 - 1;

/** Consecutive stall points: the passes of a fail point after the first `skip`, up to `count` of them. */
interface Stretch {
  readonly failPoint: string;
  readonly data: { readonly comment: string } | { readonly namespace: string };
  readonly skip: number;
  readonly count: number;
}

/** The fields of a call that say where its command can be held. */
export function stepsOf(command: string, statements: readonly Statement[], comment: string): Partial<Call> {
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

export async function stallCommand(admin: Mongo.Db, call: Call, point: number): Promise<StatementStall | undefined> {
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
    // The command runs straight to its stall point.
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
