import type { Bug } from './bug.ts';

export const DYNAMO: readonly Bug[] = [
  {
    bug: 'a restarted server reuses version identifiers',
    variant: 'actor-reused',
  },
  {
    bug: 'owners acknowledge before the sync',
    file: 'dynamo/servers/replica.ts',
    right: 'yield* this.#host.sync(hintFor === null ? STORE : HINTS);',
    wrong:
      "if (hintFor !== null) yield* this.#host.sync(HINTS); else this.#host.spawn('sync', (function* (host) { yield* host.sync(STORE); })(this.#host));",
  },
  {
    bug: 'a register returns only its latest sibling',
    file: 'dynamo/servers/coordinator.ts',
    right: 'liveValues(merged)',
    wrong:
      "liveValues(!key.startsWith('register') ? merged : merged.toSorted((a, b) => a.writtenMicros - b.writtenMicros).slice(-1))",
  },
  {
    bug: 'replicas are not spread over zones',
    file: 'parts/hash-ring.ts',
    right: ' && isNewPlace',
    wrong: '',
  },
  {
    bug: 'a key has one owner too few',
    file: 'dynamo/servers/membership.ts',
    right: '.slice(0, this.#config.replicas)',
    wrong: '.slice(0, this.#config.replicas - 1)',
  },
  {
    bug: 'a wiped server rejoins with its initial role',
    file: 'dynamo/servers/membership.ts',
    right: 'this.#restate(own)',
    wrong: 'this.#restate({ ...own, status: this.status, changes: own.changes + 1 })',
  },
  {
    bug: 'a former owner drops a key without handing it over',
    file: 'dynamo/servers/hand-off.ts',
    right: 'if ((yield* this.#send(owner, [entry])) === true)',
    wrong: '',
  },
  {
    bug: 'a former owner hands a key to one owner only',
    file: 'dynamo/servers/hand-off.ts',
    right: 'if ((yield* this.#send(owner, [entry])) === true)',
    wrong: 'if (takers.size > 0 || (yield* this.#send(owner, [entry])) === true)',
  },
  {
    bug: 'a delivered hint is deleted together with later additions',
    file: 'parts/hint-store.ts',
    right: 'if (this.#hints.get(target)?.get(key) !== delivered) return;',
    wrong: '',
  },
  {
    bug: 'a server that missed one request is suspected forever',
    file: 'parts/gossip.ts',
    right: 'this.#silent.delete(name);',
    wrong: '',
  },
  {
    bug: 'a read waits for one replica only',
    file: 'dynamo/servers/coordinator.ts',
    right: 'Math.min(readQuorum, contacted.length)',
    wrong: 'Math.min(1, contacted.length)',
  },
  {
    bug: 'a server is a member before it has its data',
    file: 'dynamo/servers/ring-change.ts',
    right: 'const transfer:',
    wrong: "this.membership.become('member'); const transfer:",
    invisible: 'Reads may be stale while the ring changes, and the data follows.',
  },
  {
    bug: 'anti-entropy only pulls',
    file: 'dynamo/servers/anti-entropy.ts',
    right: 'this.replica.store.absorb(entries);',
    wrong: '',
    invisible: 'The peer pulls in its turn.',
  },
  {
    bug: 'a hint is acknowledged after a sync of the wrong file',
    set: 'recovery',
    file: 'dynamo/servers/replica.ts',
    right: 'hintFor === null ? STORE : HINTS',
    wrong: 'STORE',
  },
  {
    bug: 'a foreign key is deleted although it was written during its handover',
    set: 'recovery',
    file: 'dynamo/servers/hand-off.ts',
    right: ' || store.get(entry.key) !== entry.siblings',
    wrong: '',
  },
];
