import CRC32 from 'crc-32';
import { countOf } from '../../../history/text/plain-text.ts';
import { abbreviate, MAX_LINE_LENGTH } from '../../definition/calls/abbreviate.ts';
import type { CallReply } from '../../definition/calls/call.ts';
import { type Document, textOf } from './documents.ts';

const MAX_SHOWN_DOCUMENTS = 3;

/** The reply fields that we read. Which are present depends on the command. */
interface Body {
  readonly errmsg?: string;
  readonly codeName?: string;
  readonly writeErrors?: readonly Body[];
  readonly writeConcernError?: Body;
  readonly cursor?: { readonly id: number | string; readonly firstBatch?: Body[]; readonly nextBatch?: Body[] };
  readonly values?: readonly unknown[];
  readonly value?: Document | null;
  readonly lastErrorObject?: { readonly n: number; readonly upserted?: unknown };
  readonly upserted?: readonly unknown[];
  readonly n?: number;
  readonly nModified?: number;
  readonly nErrors?: number;
  readonly nInserted?: number;
  readonly nMatched?: number;
  readonly nUpserted?: number;
  readonly nDeleted?: number;
}

export function replyOf(body: Body, isWrite: boolean): CallReply {
  const { cursor, values, value, lastErrorObject, nErrors } = body;
  const batch = cursor?.firstBatch ?? cursor?.nextBatch;
  const results = [body, ...(body.writeErrors ?? []), ...(nErrors ? batch! : []), body.writeConcernError];
  const error = results.find((result) => result?.errmsg !== undefined);
  if (error !== undefined)
    return { text: abbreviate([error.codeName ?? [], error.errmsg].flat().join(': '), MAX_LINE_LENGTH), isError: true };
  if (lastErrorObject?.upserted !== undefined)
    return { ...listing(value ? [value] : [], 'upserted'), rows: 1, hasUpserted: true };
  if (lastErrorObject !== undefined) return listing(value ? [value] : []);
  if (values !== undefined) return listing(values, countOf(values.length, 'value'));
  if (body.n !== undefined || nErrors !== undefined) return counting(body);
  // `$merge` and `$out` return an empty batch, whatever they have written.
  if (batch === undefined || isWrite) return { text: 'OK' };
  // An open cursor may have read more than it returned, so don't report a row count.
  return cursor!.id === 0 ? listing(batch) : { text: listing(batch, `a batch of ${batch.length}`).text };
}

/**
 * Summarises a reply that returns documents. Only the documents are checksummed, because the rest of the reply includes
 * the ever-changing cluster time.
 */
function listing(documents: readonly unknown[], label = countOf(documents.length, 'document')): CallReply {
  if (documents.length === 0) return { text: label, rows: 0 };
  const shown = documents.slice(0, MAX_SHOWN_DOCUMENTS).map(textOf);
  if (documents.length > shown.length) shown.push('…');
  const text = abbreviate(`${label}: ${shown.join(', ')}`, MAX_LINE_LENGTH);
  return { text, rows: documents.length, checksum: CRC32.str(JSON.stringify(documents)) };
}

function counting(body: Body): CallReply {
  const { nModified, nInserted = 0, nMatched = 0, nDeleted = 0, nUpserted = body.upserted?.length ?? 0 } = body;
  const rows = body.n ?? nInserted + nMatched + nDeleted + nUpserted;
  const modified = nModified === undefined || rows === nUpserted ? '' : `, ${nModified} modified`;
  const text = countOf(rows, 'document') + modified + (nUpserted > 0 ? `, ${nUpserted} upserted` : '');
  return { text, rows, checksum: CRC32.str(text), ...(nUpserted > 0 && { hasUpserted: true }) };
}
