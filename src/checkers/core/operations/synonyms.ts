/** Other names for the same operation. Similar spelling proves nothing: `decrement` is close to `increment`. */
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

/** Advice for an unknown operation. Suggests `--rename` only for synonyms, since other renames change the verdict. */
export function adviceOnName(f: string, known: readonly string[]): string | undefined {
  const synonym = known.find((name) => meaningOf(name) === meaningOf(f));
  // Where values are also generated, a `get` may well fetch a fresh one.
  if (synonym === 'read' && known.includes('generate')) return undefined;
  return synonym === undefined ? undefined : `To read ${f} as ${synonym}, use --rename ${f}=${synonym} (\`names\`).`;
}

function meaningOf(f: string): string {
  const [, verb = '', suffix = ''] = /^(.*?)(andget)?$/s.exec(f.toLowerCase().replaceAll(/[-_ ]/g, ''))!;
  return (SYNONYMS[verb] ?? verb) + suffix;
}
