import { fieldsOf, type History, resultOf, type Tradeoff } from 'capcheck/unstable/checkers';

export const MATCH_LATENCY: Tradeoff = {
  name: 'match-latency',
  meaning: "milliseconds from a rider's request until a driver is assigned, per match",
  rate: { factor: 1, unit: 'ms on average' },
  measure(history) {
    const all = history.view(readMatchMillis);
    return { observed: Math.round(all.reduce((sum, millis) => sum + millis, 0)), of: all.length, example: undefined };
  },
};

/** The match latency, as cumulative histogram buckets. Unlike percentiles, buckets can be summed across runs. */
export const SLOW_MATCHES: readonly Tradeoff[] = [100, 1000].map((limit) => ({
  name: `matches-over-${limit}-ms`,
  meaning: `riders who waited more than ${limit} ms for their driver, out of all who got one`,
  isAnomaly: false,
  measure(history) {
    const all = history.view(readMatchMillis);
    return { observed: all.filter((millis) => millis > limit).length, of: all.length, example: undefined };
  },
}));

function readMatchMillis(history: History): readonly number[] {
  return history
    .of('dispatch')
    .filter((request) => request.outcome === 'ok' && fieldsOf(resultOf(request), '{ trip, driver }')['driver'] !== null)
    .map((request) => (resultOf(request).time - request.invoke.time) / 1e6);
}
