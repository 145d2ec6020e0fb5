/** Maelstrom's workloads. Each is a name or an alias in the catalogue. */
export const MAELSTROM_WORKLOADS: readonly string[] = [
  'echo',
  'unique-ids',
  'broadcast',
  'g-set',
  'g-counter',
  'pn-counter',
  'lin-kv',
  'txn-list-append',
  'txn-rw-register',
  'kafka',
];
