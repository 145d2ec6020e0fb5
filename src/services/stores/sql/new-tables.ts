/** Describes the coverage gap left by a table created after the snapshot, which is neither compared nor restored. */
export function describeNewTable(table: string): string {
  return `the table ${table} was created during the experiments; make sure that it is created during "setup"`;
}
