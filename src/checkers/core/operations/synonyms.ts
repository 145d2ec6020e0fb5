/**
 * Known aliases of operation names. We don't guess from similar spelling, which would match `decrement` to `increment`.
 */
const SYNONYMS: Readonly<Record<string, string>> = {
  get: 'read',
  put: 'write',
  compareandset: 'cas',
  compareandswap: 'cas',
  inc: 'increment',
  incr: 'increment',
  dec: 'decrement',
  decr: 'decrement',
  lock: 'acquire',
  unlock: 'release',
};

/**
 * Returns advice for an unknown operation name. `--rename` is suggested only for known synonyms, since a wrong guess
 * would cause a wrong verdict.
 */
export function adviceOnName(f: string, known: readonly string[]): string | undefined {
  const synonym = known.find((name) => meaningOf(name) === meaningOf(f));
  // If the workload has `generate`, `get` is ambiguous: it could mean either `read` or `generate`.
  if (synonym === 'read' && known.includes('generate')) return undefined;
  return synonym === undefined ? undefined : `To read ${f} as ${synonym}, use --rename ${f}=${synonym} (\`names\`).`;
}

function meaningOf(f: string): string {
  const [, verb = '', suffix = ''] = /^(.*?)(andget)?$/s.exec(f.toLowerCase().replaceAll(/[-_ ]/g, ''))!;
  return (SYNONYMS[verb] ?? verb) + suffix;
}
