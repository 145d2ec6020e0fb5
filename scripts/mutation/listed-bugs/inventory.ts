import type { Bug } from './bug.ts';

export const INVENTORY: readonly Bug[] = [
  {
    bug: 'the store ignores the error of its clock',
    variant: 'trusts-its-clock',
  },
  {
    bug: 'the store accepts any fencing token',
    file: 'inventory/servers/stock-table.ts',
    right: 'token === state.token && ',
    wrong: '',
  },
  {
    bug: 'the store accepts changes out of order',
    file: 'inventory/servers/stock-table.ts',
    right: ' && sequence === state.sequence + 1',
    wrong: '',
  },
  {
    bug: 'a repeated response computes the expiry from its own time',
    file: 'inventory/servers/shop-server.ts',
    right: 'replyOf(decision.answer, 0)',
    wrong:
      "replyOf(order.kind === 'reserve' && isRepeated ? { value: (at) => ({ ...decision.answer.value(at), until: at + this.catalogue.lifeOf(order.item) }) } : decision.answer, reply.at)",
  },
  {
    bug: 'a sold reservation is cancelled',
    file: 'inventory/servers/decide.ts',
    right: '!isHolding(row)) return reply({',
    wrong: "!isHolding(row) && row.status !== 'sold') return reply({",
  },
  {
    bug: 'a repeated confirmation is refused',
    file: 'inventory/servers/decide.ts',
    right: "row.status === 'sold' && row.endedBy === request",
    wrong: 'false',
  },
  {
    bug: 'a repeated request reserves again',
    file: 'inventory/servers/decide.ts',
    right: 'row === undefined ? this.reserve',
    wrong: 'true ? this.reserve',
  },
  {
    bug: 'a reservation is confirmed while its expiry is uncertain',
    file: 'inventory/servers/stock-replica.ts',
    right: 'latest >= before',
    wrong: 'earliest > before + 1',
  },
  {
    bug: 'an item is sold out when one of its counters is',
    file: 'inventory/servers/shop-server.ts',
    right: 'isSoldOut = false',
    wrong: 'isSoldOut = true',
  },
  {
    bug: "a shop releases another's lock",
    file: 'inventory/servers/lock-replica.ts',
    right: '?.token === change.token',
    wrong: '',
    invisible: 'The store refuses the older token.',
  },
  {
    bug: 'a shop never gathers units from other counters',
    file: 'inventory/servers/shop-server.ts',
    right: 'yield* this.#gatherAndReserve(order)',
    wrong: 'UNSURE',
  },
  {
    bug: 'the lock service ignores releases',
    file: 'inventory/servers/lock-replica.ts',
    right: 'this.#locks.delete(change.stripe);',
    wrong: 'return;',
  },
  {
    bug: 'every acquired lock starts another renewal task',
    file: 'inventory/servers/stripes.ts',
    right: 'this.#isRenewing = true;',
    wrong: '',
  },
  {
    bug: 'a retried reservation reports an expiry counted from the retry',
    set: 'recovery',
    file: 'inventory/servers/decide.ts',
    right: '() => ({ request: row.reservation, item: row.item, units, until: endOf(row) })',
    wrong: '(at) => ({ request: row.reservation, item: row.item, units, until: at + row.lifeMicros })',
  },
  {
    bug: 'a repeated open resets the sequence number of a stripe',
    set: 'recovery',
    file: 'inventory/servers/stock-table.ts',
    right: 'token <= state.token',
    wrong: 'token < state.token',
  },
  {
    bug: 'commands go only to the first followers that answer heartbeats',
    preset: 'gray-failure',
    file: 'parts/replicated-log/leadership.ts',
    right: `    return this.#followers.map((follower) => [follower, this.#log.host.ask(follower, message)]);
  }`,
    wrong: `    const { host, options, majority } = this.#log;
    const since = host.now() - 2 * options.heartbeatMicros;
    const live = this.#followers.filter((name) => (this.#heardAt.get(name) ?? -Infinity) > since);
    const isThrifty = message.kind === 'accept' && live.length >= majority - 1;
    return (isThrifty ? live.slice(0, majority - 1) : this.#followers).map((follower) => {
      const answer = host.ask(follower, message);
      if (message.kind === 'heartbeat') answer.onResolved(() => void this.#heardAt.set(follower, host.now()));
      return [follower, answer];
    });
  }

  readonly #heardAt = new Map<string, number>();`,
  },
];
