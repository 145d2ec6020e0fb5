import { expect, test } from 'vitest';
import { keepExample, shippedCase } from '../../../../../src/actions/overview/examples.ts';
import { withPrice } from '../../../../../src/definition/systems/designs.ts';
import { caseViewOf } from '../../../../../src/report/html/case/case-view.ts';
import { statePanels } from '../../../../../src/report/html/states/panels.ts';
import { systemNamed } from '../../../../helpers/bundled.ts';
import { temporaryFolder } from '../../../../helpers/temporary-folder.ts';

test('a server that is cut off is not said to have gained entries since', async () => {
  const kafka = systemNamed('kafka');
  const priced = withPrice(kafka, 'refusal');
  const failure = (await keepExample(priced, shippedCase(kafka, 'prices/kafka'), temporaryFolder()))!;
  const { rows, caption } = statePanels(caseViewOf(failure, priced), failure.sequence!)!.panels.at(-1)!;
  const { server } = rows.find(({ outage }) => outage === 'cut off')!;
  expect(caption).toMatch(new RegExp(`${server}[^;]* gained entries before the cut`));
});
