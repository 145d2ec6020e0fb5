/** Thrown for an unknown name. The message lists the known names and suggests the closest one. */
export class UnknownNameError extends Error {
  readonly what: string;
  readonly given: string;
  readonly known: readonly string[];

  constructor(what: string, given: string, known: readonly string[]) {
    const nearest = known.find((name) => name.endsWith(`.${given}`)) ?? nearestName(given, known);
    const hint = nearest === undefined ? '' : ` Did you mean "${nearest}"?`;
    super(`unknown ${what} "${given}".${hint} Available: ${known.join(', ') || 'none'}.`);
    this.name = 'UnknownNameError';
    this.what = what;
    this.given = given;
    this.known = known;
  }
}

/** The known name with the fewest edits, or undefined if none is similar. */
function nearestName(given: string, known: readonly string[]): string | undefined {
  let best: string | undefined;
  let min = Math.max(2, Math.floor(given.length / 2)) + 1;
  for (const name of known) {
    const edits = editDistance(given.toLowerCase(), name.toLowerCase());
    if (edits >= min) continue;
    min = edits;
    best = name;
  }
  return best;
}

/** The Levenshtein distance, computed row by row. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const substituted = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(substituted, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}

/** @throws UnknownNameError for an option that is not in `known` */
export function checkOptionNames(subject: string, options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UnknownNameError(`option of ${subject}`, unknown, known);
}

/** @throws UnknownNameError for a name that is not in `known` */
export function parseName<Name extends string>(what: string, given: string, known: readonly Name[]): Name {
  const name = known.find((candidate) => candidate === given);
  if (name === undefined) throw new UnknownNameError(what, given, known);
  return name;
}
