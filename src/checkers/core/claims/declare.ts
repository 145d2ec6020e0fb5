import type { Declarations } from '../../../history/declarations.ts';
import type { HistoryClaim } from './vocabulary.ts';

/** The classes of a claim's operations as a history's header records them: plain data, with the defaults applied. */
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
