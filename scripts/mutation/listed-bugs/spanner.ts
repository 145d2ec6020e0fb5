import type { Bug } from './bug.ts';

export const SPANNER: readonly Bug[] = [
  {
    bug: 'a commit of unknown outcome counts as aborted',
    file: 'spanner/clients/transaction.ts',
    right: "return { type: 'unknown' };",
    wrong: "return { type: 'aborted', why: 'no answer' };",
  },
  {
    bug: 'a new leader serves before its log is complete',
    file: 'parts/replicated-log/leadership.ts',
    right: 'for (const result of pending)',
    wrong:
      'this.#log.owner.elected(); return void (yield* this.propose({ barrier: this.ballot })); for (const result of pending)',
  },
  {
    bug: 'a closed timestamp counts before the commands below it are applied',
    file: 'parts/replicated-log/replicated-log.ts',
    right: ' || this.chosenUpTo < pending.slot',
    wrong: '',
  },
  {
    bug: 'the delay to a time master counts as symmetric',
    file: 'parts/true-time.ts',
    right: 'answeredAt, latest: time + error - sentAt',
    wrong: 'Math.round((sentAt + answeredAt) / 2), latest: time + error - Math.round((sentAt + answeredAt) / 2)',
  },
  {
    bug: 'a wounded transaction commits',
    file: 'spanner/servers/transaction-manager.ts',
    right: 'this.locks.holds(id, key)',
    wrong: 'true',
  },
  {
    bug: 'a replica learns what it accepted under another ballot',
    file: 'parts/replicated-log/replicated-log.ts',
    right: 'accepted?.ballot !== ballot',
    wrong: 'accepted === undefined',
  },
  {
    bug: 'a snapshot lacks the commit at its own timestamp',
    file: 'spanner/servers/tablet.ts',
    right: 'version.timestamp <= timestamp',
    wrong: 'version.timestamp < timestamp',
  },
  {
    bug: 'a new leader does not restore read locks',
    file: 'spanner/servers/transaction-manager.ts',
    right: "for (const key of reads) this.locks.restore(transaction, key, 'shared');",
    wrong: '',
  },
  {
    bug: 'a presumed abort is not logged',
    file: 'spanner/servers/coordinator.ts',
    right: "!tablet.outcomes.has(id) && !(yield* this.manager.replica.propose({ type: 'abort', id }))",
    wrong: 'false',
  },
  {
    bug: 'moved keys lose their timestamp floor',
    file: 'spanner/servers/tablet.ts',
    right: 'floor: Math.max(floor, this.floor)',
    wrong: 'floor: 0',
  },
  {
    bug: 'a new leader does not wait out the timestamps in its log',
    file: 'spanner/servers/tablet-replica.ts',
    right: 'yield* this.commitWait(floor);',
    wrong: '',
  },
  {
    bug: 'a commit is applied although its transaction has ended',
    file: 'spanner/servers/tablet.ts',
    right: 'if (this.outcomes.has(command.id)) return undefined;',
    wrong: '',
  },
  {
    bug: 'the timestamps of prepares are never collected',
    file: 'spanner/servers/coordinator.ts',
    right: 'timestamps.push(reply.timestamp);',
    wrong: '',
  },
  {
    bug: 'replica moves are refused',
    file: 'spanner/servers/resharder.ts',
    right: 'to === undefined',
    wrong: 'to !== undefined',
  },
  {
    bug: 'a younger transaction wounds an older one',
    file: 'spanner/servers/lock-table.ts',
    right: ' || !isOlder(owner, { id, priority: holder.priority })',
    wrong: '',
  },
  {
    bug: 'the lowest tablet accepts a merge',
    file: 'spanner/servers/resharder.ts',
    right: "at === '' || ",
    wrong: '',
  },
  {
    bug: 'installing a snapshot keeps the old prepared transactions',
    set: 'recovery',
    file: 'spanner/servers/tablet.ts',
    right: 'this.prepared.clear();',
    wrong: '',
  },
  {
    bug: 'compaction drops accepted entries above the snapshot from disk',
    set: 'recovery',
    file: 'parts/replicated-log/acceptor.ts',
    right: ', ...kept]',
    wrong: ']',
  },
];
