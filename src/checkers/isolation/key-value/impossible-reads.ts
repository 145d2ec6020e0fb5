import { cite, sentence } from '../../../history/text/sentence.ts';
import type { Findings } from '../../core/findings.ts';
import { UNUSABLE } from '../dependencies.ts';
import { introduceStep } from '../describe.ts';
import {
  describeAborted,
  describeFuture,
  describeIntermediate,
  describeInternal,
  describeThinAir,
} from '../read-anomalies.ts';
import { laterWrite, READ } from '../transactions.ts';
import { Condition, InvalidRow, isOfAbsentRow } from './values.ts';
import type { Versions } from './versions.ts';

/**
 * Reports reads in acknowledged transactions that are wrong in any transaction order: the value was never written, was
 * never committed, or contradicts the transaction's own write or query.
 */
export function findImpossibleReads(versions: Versions, findings: Findings): void {
  const { transactions } = versions;
  const { opKind, opKey, opValue, opTransaction, outcome } = transactions;
  const open = new Int32Array(opKind.length).fill(UNUSABLE);
  for (let read = 0; read < opKind.length; read++) {
    if (opKind[read] !== READ || outcome[opTransaction[read]!] !== 'ok') continue;
    const result = opValue[read];
    if (result instanceof InvalidRow) {
      findings.add(result.kind, () => introduceStep(transactions, read));
      continue;
    }
    if (versions.candidates(read, 'strict', open, 1).length > 0) continue;
    if (versions.candidates(read, 'loose', open, 1).length > 0) {
      findings.add('internal', () => describeInternal(transactions, [versions.ownWrite(read)], read));
      continue;
    }
    const [version] = versions.candidates(read, 'dirty', open, 1);
    if (version !== undefined) reportDirty(versions, read, version, findings);
    else if (isOfAbsentRow(result) && transactions.initial[opKey[read]!] !== null)
      findings.add(
        'thin-air',
        () =>
          sentence`${introduceStep(transactions, read)}, although its initial value was ${cite.literal(transactions.initial[opKey[read]!])} and no write explains its absence`,
      );
    else if (result instanceof Condition || versions.isIncremented(opKey[read]!))
      findings.add(
        'thin-air',
        () =>
          sentence`${introduceStep(transactions, read)}, but no write or increment could have left the key in that state`,
      );
    else findings.add('thin-air', () => describeThinAir(transactions, read, result));
  }
}

function reportDirty({ transactions }: Versions, read: number, write: number, findings: Findings): void {
  const writer = transactions.opTransaction[write]!;
  if (writer === transactions.opTransaction[read])
    findings.add('future-read', () => describeFuture(transactions, read, write));
  else if (transactions.outcome[writer] === 'fail')
    findings.add('G1a', () => describeAborted(transactions, read, write));
  else findings.add('G1b', () => describeIntermediate(transactions, read, write, laterWrite(transactions, write)));
}
