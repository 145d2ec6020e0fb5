/** A number of clients with the same role. */
export type Reservation<T> = readonly [clients: number, role: T];

/**
 * Assigns a role to each client: the reserved roles to the first clients, `others` to the rest (Jepsen's `reserve`).
 *
 * @throws RangeError if there are more reservations than clients
 */
export function reserve<T>(
  clients: readonly string[],
  reservations: readonly Reservation<T>[],
  others: T,
): ReadonlyMap<string, T> {
  const roles = reservations.flatMap(([count, role]) => Array.from({ length: count }, () => role));
  if (roles.length > clients.length)
    throw new RangeError(`cannot reserve ${roles.length} clients: only ${clients.length} exist`);
  return new Map(clients.map((client, i) => [client, i < roles.length ? (roles[i] as T) : others]));
}
