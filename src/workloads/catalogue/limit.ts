import { Findings } from '../../checkers/core/findings.ts';
import type { Guarantee } from '../../checkers/core/guarantee.ts';
import { validated } from '../../checkers/core/operations/validated.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { Invocation } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { isFields, phrase } from '../../history/text/values.ts';
import type { Workload } from '../workload.ts';
import { checkWorkloadOptions } from './options.ts';

export interface LimitOptions {
  /** The number of successes that each key allows. Default: 1. */
  readonly max?: number;
}

/** The value of a `take`. */
export interface Take {
  /** The coupon, event or user being limited. Each key is used only briefly, so most are new to the service. */
  readonly key: string;
  /** Identifies the request. Requests with the same id count once. */
  readonly id: string;
}

const takeOf = ({ invoke }: Invocation): Take => invoke.value as Take;

/**
 * Checks an "at most N" limit, such as coupon uses, seats or a quota. `take` receives a {@link Take}. It may succeed at
 * most `max` times per key, and otherwise fails with `limit reached`.
 *
 * @throws RangeError if `max` is not a positive integer
 *
 * @example
 * ```ts
 * import { defineTest, http, node, workloads } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { api: node('./server.js', { env: { PORT: '80' } }) },
 *   workload: workloads.limit({ max: 3 }),
 *   client: () => ({
 *     take: ({ key, id }) => http.post(`http://api/coupons/${key}`, { id }, { refusals: { 409: 'limit reached' } }),
 *   }),
 * });
 * ```
 */
export function limit(options: LimitOptions = {}): Workload<{ take(request: Take): unknown }> {
  checkWorkloadOptions('limit()', options, ['max']);
  const { max = 1 } = options;
  const argument = {
    expected: '{"key": any value, "id": any value}, without other fields',
    fits: (value: unknown) => isFields(value) && 'key' in value && 'id' in value && Object.keys(value).length === 2,
  };
  // Enough takes for several clients to race at the limit, even if some requests are lost.
  const takesPerKey = 2 * max + 4;
  return {
    name: 'limit',
    operations: {
      take: {
        access: 'write',
        rejections: ['limit reached'],
        keyFields: ['key'],
        describe: ({ key, id }: Take) => phrase`take ${id} of ${key}`,
      },
    },
    guarantees: [
      validated(atMost(max), {
        insteadOfKey: 'a take specifies its key in the value',
        shapes: { take: { argument } },
        returnsNothing: ['take'],
      }),
    ],
    generator: () => ({
      next: (id) => ['take', { key: `key-${Math.floor(id / takesPerKey)}`, id: `take-${id}` }],
      final: (client) => [['take', { key: 'key-0', id: `final-${client}` }]],
    }),
  };
}

function atMost(max: number): Guarantee {
  const distinct = (takes: readonly Invocation[]): readonly Invocation[] =>
    [...Map.groupBy(takes, (take) => canonicalText(takeOf(take).id)).values()].map(([first]) => first!);
  return {
    name: 'within-limit',
    property: { name: 'consistency', of: 'the limit' },
    promise: `At most ${max} of the requests for one key succeed.`,
    evidence: 'black-box',
    parameters: { max },
    fields: ['final?'],
    isPrefixClosed: true,
    anomalies: { 'limit-exceeded': 'More requests succeeded than the limit allows.' },
    check(history) {
      const findings = new Findings();
      let keysAtLimit = 0;
      const byKey = Map.groupBy(history.of('take'), (take) => canonicalText(takeOf(take).key));
      for (const takes of byKey.values()) {
        const granted = distinct(takes.filter(({ outcome }) => outcome === 'ok'));
        if (granted.length >= max && distinct(takes).length > max) keysAtLimit++;
        if (granted.length > max)
          findings.add(
            'limit-exceeded',
            () =>
              sentence`${cite.count(granted.length, 'request')} for ${cite.key(takeOf(takes[0]!).key)} succeeded, but the limit is ${max}: ${cite.list(granted)}.`,
          );
      }
      return findings.verdict(
        { keys: byKey.size, keysAtLimit },
        keysAtLimit > 0 ? undefined : 'no key received more requests than the limit',
      );
    },
  };
}
