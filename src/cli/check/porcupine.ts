import type { Guarantee } from '../../checkers/core/guarantee.ts';
import { requireRealTime } from '../../checkers/linearizability/linearizable.ts';
import { checkWithPorcupine } from '../../checkers/linearizability/second-opinion.ts';

/**
 * A guarantee of linearizability, decided by Porcupine instead.
 *
 * @param onPage receives a function that renders Porcupine's visualization of each result
 */
export function decidedByPorcupine(guarantee: Guarantee, onPage: (render: () => string) => void): Guarantee {
  const { checkFile: _checkFile, online: _online, ...described } = guarantee;
  return {
    ...described,
    name: `${guarantee.name}-by-porcupine`,
    check(history) {
      const opinion = checkWithPorcupine(requireRealTime(history), guarantee.linearizability!);
      onPage(() => opinion.page());
      return opinion.verdict;
    },
  };
}
