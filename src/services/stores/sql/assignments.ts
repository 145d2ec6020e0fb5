import { identifierOf } from './tables.ts';
import { closingOf, type Dialect, keywords, type Token } from './tokens.ts';

const LIST_ENDS = keywords('where from returning order limit when ) ;');

/** The columns that the updates and upserts among some statements set. */
export function assignedColumns(tokens: readonly Token[], dialect: Dialect): string[] {
  const columns: Token[] = [];
  let awaitsSet = false;
  for (const [i, { key }] of tokens.entries()) {
    if ((key === 'SET' && awaitsSet) || (key === 'UPDATE' && tokens[i - 2]?.key === 'DUPLICATE')) {
      columns.push(...targetsFrom(tokens, i + 1, dialect));
      awaitsSet = false;
    } else if (key === 'UPDATE') awaitsSet = true;
  }
  return columns.map((token) => identifierOf(token, dialect));
}

function* targetsFrom(tokens: readonly Token[], start: number, dialect: Dialect): Generator<Token> {
  let openCases = 0;
  for (let i = start; i < tokens.length; i++) {
    if (i === start || tokens[i - 1]!.key === ',') {
      // `a.b` means table.column in MySQL, but column.field in PostgreSQL.
      if (dialect === 'mysql') while (tokens[i + 1]?.key === '.' && i + 2 < tokens.length) i += 2;
      const end = tokens[i]!.key === '(' ? closingOf(tokens, i) : i;
      yield* tokens.slice(i, end + 1).filter(({ type }) => type !== 'symbol');
      i = end;
      continue;
    }
    const { key } = tokens[i]!;
    if (key === '(' || key === '[') i = closingOf(tokens, i);
    else if (key === 'CASE') openCases++;
    else if (key === 'END' && openCases > 0) openCases--;
    else if (openCases === 0 && LIST_ENDS.has(key) && tokens[i - 1]!.key !== 'DISTINCT') return;
  }
}
