/** Adds up the counts that have the same name. Names keep the order of their first appearance. */
export function addCounts<Name extends string | number>(
  all: readonly Readonly<Record<Name, number>>[],
): Record<Name, number> {
  const sum: Record<string, number> = {};
  for (const counts of all)
    for (const [name, count] of Object.entries<number>(counts)) sum[name] = (sum[name] ?? 0) + count;
  return sum as Record<Name, number>;
}
