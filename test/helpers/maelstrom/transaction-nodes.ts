import type { Body } from '../../../src/services/maelstrom/protocol/envelope.ts';
import type { FakeNode } from './run-nodes.ts';

export type Step = readonly [f: string, key: number, value: unknown];

/** Executes the steps of a `txn` request on a state, and returns the reply. */
export function execute(state: Record<number, unknown>, { txn }: Body): Body {
  const completed = (txn as readonly Step[]).map(([f, key, value]) => {
    if (f === 'r') return [f, key, state[key] ?? null];
    state[key] = f === 'w' ? value : [...((state[key] ?? []) as unknown[]), value];
    return [f, key, value];
  });
  return { txn: completed };
}

/** Keeps the whole database under one key of a service, and commits with `cas`. Read-only transactions only read. */
export function rootIn(service: string): FakeNode {
  return (node) => ({
    *txn(request) {
      const from = (yield* node.call(service, { type: 'read', key: 'root' }))['value'] ?? {};
      const to = structuredClone(from) as Record<number, unknown>;
      const reply = execute(to, request);
      if ((request['txn'] as readonly Step[]).every(([f]) => f === 'r')) return reply;
      const { type } = yield* node.call(service, { type: 'cas', key: 'root', from, to, create_if_not_exists: true });
      return type === 'cas_ok' ? reply : { type: 'error', code: 30 };
    },
  });
}
