/** A client operation. `end` is its position of completion, after all others if it never completed. */
export interface Timed {
  readonly start: number;
  readonly end: number;
  readonly outcome: 'ok' | 'fail' | 'info';
}

export interface Sent extends Timed {
  readonly process: number;
  readonly id: string;
  readonly scope: string;
  readonly amount: number;
}

export interface Received extends Timed {
  readonly scope: string;
  readonly items: readonly { readonly id: string; readonly amount: number }[];
}

export interface Rules {
  /** The first two make `received` reads; the others, deliveries. An empty delivery drains its scope. */
  readonly mode: 'last' | 'every' | 'end' | 'immediately' | 'drained';
  readonly order: 'real-time' | 'per-sender' | undefined;
  readonly atLeastOnce: boolean;
}

/** The kinds of anomaly by their definitions in docs/reference/exactly-once.md: all pairs, and no code of the checker. */
export function effectAnomalies(sent: readonly Sent[], all: readonly Received[], rules: Rules): readonly string[] {
  const isRead = rules.mode === 'last' || rules.mode === 'every';
  const received = all.filter(({ outcome }) => outcome === 'ok');
  const effects = received.flatMap((by) => by.items.map((item, position) => ({ ...item, by, position })));
  type Effect = (typeof effects)[number];
  const attempts = (id: string): Sent[] => sent.filter((attempt) => attempt.id === id);
  const possible = (id: string): Sent[] => attempts(id).filter(({ outcome }) => outcome !== 'fail');
  const succeeded = (id: string): Sent[] => attempts(id).filter(({ outcome }) => outcome === 'ok');
  const candidates = (id: string): Sent[] => [succeeded(id), possible(id)].find(({ length }) => length) ?? attempts(id);
  const first = (id: string): Sent => possible(id)[0] ?? attempts(id)[0]!;
  const acknowledgement = (id: string): Sent | undefined => succeeded(id).toSorted((a, b) => a.end - b.end)[0];
  const acknowledgedAt = (id: string): number => acknowledgement(id)?.end ?? Infinity;
  const isExplained = ({ id, by }: Effect, matches: (attempt: Sent) => boolean): boolean => {
    const causes = possible(id).filter(({ start }) => start < by.end);
    return candidates(id).some(matches) && (causes.length === 0 || causes.some(matches));
  };
  const isInScope = (effect: Effect): boolean => isExplained(effect, ({ scope }) => scope === effect.by.scope);
  const together = (a: Effect, b: Effect): boolean => (isRead ? a.by === b.by : a.by.scope === b.by.scope);
  const seenBefore = (a: Effect, b: Effect): boolean =>
    a.by === b.by ? a.position < b.position : a.by.end < b.by.start;
  const mustPrecede = (a: string, b: string): boolean =>
    rules.order === 'real-time'
      ? acknowledgedAt(a) < first(b).start
      : rules.order === 'per-sender' && first(a).process === first(b).process && first(a).start < first(b).start;
  const copies = (effect: Effect): Effect[] => effects.filter((one) => one.id === effect.id && together(one, effect));
  const begun = ({ id, by }: Effect): Sent[] => attempts(id).filter(({ start }) => start < by.end);

  const ids = [...new Set(sent.map(({ id }) => id))];
  const listings = (id: string): Effect[] =>
    isRead ? effects.filter((effect) => effect.id === id).sort((a, b) => a.by.end - b.by.end) : [];
  const listedScope = (id: string): string | undefined =>
    listings(id).find(({ by }) => candidates(id).some(({ scope }) => scope === by.scope))?.by.scope;
  const scopeOf = (id: string): string => acknowledgement(id)?.scope ?? listedScope(id) ?? first(id).scope;
  const isAltered = (effect: Effect): boolean =>
    possible(effect.id).length > 0 &&
    !isExplained(
      effect,
      ({ amount, scope }) => amount === effect.amount && (scope === effect.by.scope || !isInScope(effect)),
    );
  /** The first listing of a retried request, with each listing that some attempt explains. */
  const relistings = ids
    .filter((id) => !rules.atLeastOnce && attempts(id).length > 1 && possible(id).length > 0)
    .flatMap((id) => listings(id).map((later) => [listings(id)[0]!, later] as const))
    .filter(([, later]) => isInScope(later) && !isAltered(later));
  const inScope = (id: string): Received[] => received.filter(({ scope }) => scope === scopeOf(id));
  const has = (id: string) => (by: Received) => by.items.some((item) => item.id === id);
  const isUnlisted = (id: string): boolean =>
    inScope(id)
      .slice(rules.mode === 'last' ? -1 : 0)
      .filter((read) => !has(id)(read))
      .some(({ start }) => acknowledgedAt(id) < start || received.filter(has(id)).some(({ end }) => end < start));
  const acknowledged = ids.filter((id) => acknowledgement(id) !== undefined);
  const undelivered = acknowledged.filter(
    (id) =>
      !inScope(id).some(has(id)) &&
      (rules.mode !== 'drained' ||
        inScope(id).some(({ items, start }) => items.length === 0 && start > acknowledgedAt(id)) ||
        effects.some((other) => other.by.scope === scopeOf(id) && isInScope(other) && mustPrecede(id, other.id))),
  );
  const isLate = (id: string): boolean => (inScope(id).find(has(id))?.start ?? -1) > acknowledgedAt(id);
  const inDoubt = rules.atLeastOnce ? 0 : all.filter(({ outcome }) => outcome === 'info').length;

  const found = {
    lost: isRead
      ? ids.some(isUnlisted)
      : undelivered.length > inDoubt || (rules.mode === 'immediately' && acknowledged.some(isLate)),
    duplicate:
      (!rules.atLeastOnce && effects.some((effect) => copies(effect).length > 1)) ||
      relistings.some(([a, b]) => a.by.scope !== b.by.scope),
    phantom: effects.some((effect) => begun(effect).length === 0),
    failed: effects.some((effect) => begun(effect).length > 0 && begun(effect).every((one) => one.outcome === 'fail')),
    misplaced: effects.some((effect) => attempts(effect.id).length > 0 && !isInScope(effect)),
    // The copies of a duplicate need not agree with an earlier listing, or with each other.
    altered:
      effects.some(isAltered) ||
      relistings.some(([a, b]) => a.by.scope === b.by.scope && a.amount !== b.amount && copies(b).length === 1),
    reordered: effects
      .filter((a) => isInScope(a) && copies(a)[0] === a)
      .some((a) => effects.some((b) => isInScope(b) && together(a, b) && seenBefore(b, a) && mustPrecede(a.id, b.id))),
  };
  return Object.entries(found).flatMap(([kind, isFound]) => (isFound ? [kind] : []));
}
