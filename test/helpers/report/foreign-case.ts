import type { FailureCase } from '../../../src/report/html/report-view.ts';
import { prose } from '../anomalies.ts';
import { HistoryBuilder } from './history-builder.ts';
import { caseOf } from './sample-cases.ts';
import { sampleResult } from './sample-results.ts';

const UNKNOWN_EVERY = 25;

/** A history without a topology, in which a process retires with each unknown outcome, as Jepsen's do. */
export function foreignCase(clients: number, operationsEach: number): FailureCase {
  const builder = new HistoryBuilder();
  for (let client = 0; client < clients; client++) {
    let process = client;
    for (let i = 0; i < operationsEach; i++) {
      const type = i % UNKNOWN_EVERY === UNKNOWN_EVERY - 1 ? 'info' : i % 9 === 8 ? 'fail' : 'ok';
      builder.operation(i * 10 + client / clients, 8, process, 'write', [`key-${client}`, i], type);
      if (type === 'info') process += clients;
    }
  }
  const anomaly = { kind: 'other', ...prose('the first write came to nothing', [0]) };
  return caseOf(sampleResult(), builder.build(), 'linearizable-registers', [anomaly], 'foreign.case.json');
}
