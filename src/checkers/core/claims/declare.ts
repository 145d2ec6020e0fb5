import type { Declarations } from '../../../history/declarations.ts';
import type { HistoryClaim } from './vocabulary.ts';

/**
 * Converts a claim's operation declarations to the plain data stored in a history's header. Fills in defaults and drops
 * functions.
 */
export function declarationsFor({ cap, operations }: Pick<HistoryClaim, 'cap' | 'operations'>): Declarations {
  const requires = cap === undefined ? 'dependency' : cap === 'CP' ? 'quorum' : 'any-server';
  return Object.fromEntries(
    Object.entries(operations).map(([f, declaration]) => {
      const data = Object.entries(declaration).filter(
        ([, field]) => field !== undefined && typeof field !== 'function',
      );
      return [f, { requires, access: declaration.access, ...Object.fromEntries(data) }];
    }),
  );
}
