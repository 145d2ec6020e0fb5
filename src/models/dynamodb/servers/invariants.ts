import { sameValue } from 'capcheck/unstable/checkers';
import type { Host } from 'capcheck/unstable/simulation';
import type { Write, WriteResult } from './messages.ts';
import { indexedKeyOf, isInLedger } from './partition-map.ts';
import { type Command, type ItemState, prepareIdOf, type Table } from './table.ts';

/**
 * Applies a command to a table and returns the changed keys. Also asserts the invariants that transactions, splits and
 * replication depend on.
 */
export function applyChecked(host: Host, table: Table, command: Command): readonly string[] {
  if (command.type === 'write') return applyWrite(host, table, command);
  const { range, leaving } = table;
  const keys = table.apply(command);
  const details = (): object => ({ before: range, after: table.range, leaving: table.leaving });
  if (leaving !== undefined && command.type !== 'handed-over')
    host.always(table.leaving === leaving, 'keys stay with a split until they are handed over', details);
  if (range === undefined || table.range === range) return keys;
  const { low, high, version = 0 } = table.range ?? {};
  const isDivided = low === range.low && high === table.leaving?.low && table.leaving?.high === range.high;
  host.always(isDivided && high !== low, 'a split divides a range in two, without gap or overlap', details);
  host.always(version > range.version && version === table.leaving?.version, 'a split raises the version', details);
  host.always(
    table.preparedKeys.every((key) => table.has(key)),
    'a prepared item stays in its partition',
    details,
  );
  return keys;
}

function applyWrite(host: Host, table: Table, command: Extract<Command, { type: 'write' }>): readonly string[] {
  const { id, write, sent } = command;
  const { key } = write;
  const item = table.get(key);
  const before = table.stateOf(key);
  const streamed = table.stream.length;
  const isRepeated = table.isDecided(id);
  const details = (): object => ({ write, before, after: table.stateOf(key) });
  host.always(
    sent === table.sent ||
      (Object.entries(table.sent).every(([follower, position]) => position <= (sent[follower] ?? 0)) &&
        Object.values(sent).every((position) => position <= streamed)),
    'the position of a follower only advances, and stays within the stream',
    () => ({ sent, tableSent: table.sent, streamed }),
  );
  if (write.type === 'merge' && indexedKeyOf(key) === undefined)
    host.always(write.item.stamp.region !== host.region, 'a region never receives its own writes', details);
  if (write.type === 'finish' && write.isCommitted && table.has(key))
    host.always(table.outcomeOf(prepareIdOf(write)) === 'done', 'a transaction commits only prepared items', details);
  const keys = table.apply(command);
  const after = table.stateOf(key);
  const isChanged = table.get(key) !== item;
  const outcome = isRepeated ? undefined : table.outcomeOf(id);
  const isTouched = isChanged || after.prepared !== before.prepared;
  host.always(
    !isTouched || (outcome === 'done' && table.has(key)),
    'only a new, accepted write changes an item',
    details,
  );
  host.always(after.at >= before.at, 'the stamp of an item never decreases', details);
  host.always(!isChanged || !isInLedger(key) || item === undefined, 'the outcome of a transaction is final', details);
  const isStreamed = table.stream.length > streamed;
  host.always(isStreamed === (isChanged && !isInLedger(key)), 'the stream has exactly the changes of items', details);
  if (before.prepared !== null && isTouched) {
    const isOwn = write.type === 'finish' && write.transaction === before.prepared.transaction;
    host.always(isOwn && isChanged === write.isCommitted, 'a prepared item changes only by its commit', details);
  }
  if (outcome !== undefined && outcome !== 'moved')
    host.always(isJustified(write, outcome, before, isChanged), 'the outcome of a put matches its item', details);
  return keys;
}

function isJustified(write: Write, outcome: WriteResult, before: ItemState, isChanged: boolean): boolean {
  if (write.type !== 'put') return true;
  if (outcome === 'conflict') return before.prepared !== null;
  const isMet = write.condition === null || sameValue(write.condition.value, before.value);
  return outcome === 'done' ? isMet && isChanged : !isMet;
}
