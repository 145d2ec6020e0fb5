import { fieldsOf, finalInvocations, type Guarantee, invalidValue, resultOf } from 'capcheck/unstable/checkers';
import { indexAgreement } from 'capcheck/unstable/parts';
import { readCellReadings } from './cell-history.ts';

const FOUND_CELLS = '{ driver, cells: [name, …] }';

/**
 * The index must list cells by driver, which is the first element of a cell's body. Only rows that were read from a
 * leader in the final phase are compared.
 */
export const INDEX_AGREEMENT: Guarantee = indexAgreement((history) => {
  const finals = new Set(finalInvocations(history, 'read-row'));
  const readings = history.view(readCellReadings).filter(({ read, isByLeader }) => isByLeader && finals.has(read));
  const rows = new Map(readings.map((reading) => [reading.row, reading]));
  const byDriver = Map.groupBy(
    [...rows.values()].flatMap(({ cells, read }) => cells.map(({ name, content }) => ({ name, content, read }))),
    ({ content }): unknown => (Array.isArray(content) ? content[0] : undefined),
  );
  return finalInvocations(history, 'find-cells')
    .filter(({ outcome }) => outcome === 'ok')
    .map((query) => {
      const { driver, cells } = fieldsOf(resultOf(query), FOUND_CELLS);
      if (typeof driver !== 'string' || !Array.isArray(cells)) throw invalidValue(resultOf(query), FOUND_CELLS);
      return {
        query,
        listed: cells.map(String),
        stored: new Map(byDriver.get(driver)?.map(({ name, read }) => [name, read])),
        readOf: (name) => rows.get(name.slice(0, name.indexOf('/')))?.read,
      };
    });
});
