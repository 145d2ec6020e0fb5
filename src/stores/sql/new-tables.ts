/** A table that was created after the snapshot is neither compared nor restored, so it is a gap. */
export function describeNewTable(table: string): string {
  return `the table ${table} was created during the experiments; make sure that it is created during "setup"`;
}
