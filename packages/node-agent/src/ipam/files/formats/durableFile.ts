/** The files of `addr export` and `addr import`. Every name and value survives a round trip through either format. */
import { isAscii } from 'node:buffer';
import { ok, type Result } from '@hedgerow/core';
import { maxAddressListBytes } from '../../../support/inputFile.ts';
import { eachInTurns, nextTurn, runInTurns } from '../../../support/turns.ts';
import { formatCsv, parseCsv } from './csv.ts';
import { findHeader } from './csvHeader.ts';
import { decodeFile } from './decode.ts';
import { formatJson, notAListRefusal, parseJson } from './json.ts';
import { maxRowBytes, RowList } from './rowList.ts';
import type { Columns, NumberedRow, Row } from './rows.ts';

interface ParseOptions {
  readonly columns?: Columns | undefined;
  /** The most addresses that the file may have. */
  readonly capacity?: number;
}

/** Characters per piece of an export. Joining one piece per row would stall the event loop. */
const chunkLength = 65_536;

/**
 * Returns the text of a file, or undefined if it would be too large to import. Its only control characters are line feeds,
 * so it is safe to print.
 */
export async function formatFile(
  rows: readonly Row[],
  format: 'json' | 'csv',
): Promise<string | undefined> {
  const chunks: Buffer[] = [];
  let pendingText = '';
  await eachInTurns(format === 'csv' ? formatCsv(rows) : formatJson(rows), (text) => {
    pendingText += text;
    if (pendingText.length < chunkLength) return;
    chunks.push(Buffer.from(pendingText));
    pendingText = '';
  });
  chunks.push(Buffer.from(pendingText));
  // Without a byte order mark, Excel does not assume UTF-8.
  if (format === 'csv' && !chunks.every((piece) => isAscii(piece)))
    chunks.unshift(Buffer.from('\ufeff'));
  const size = chunks.reduce((sum, { length }) => sum + length, 0);
  return size > maxAddressListBytes ? undefined : Buffer.concat(chunks).toString();
}

/** Reads a file of either format, without checking its names and addresses. Codes: `bad-file`, `bad-option`, `limit`. */
export async function parseFile(
  data: string | Uint8Array,
  encoding?: string,
  { columns = {}, capacity = Number.POSITIVE_INFINITY }: ParseOptions = {},
): Promise<Result<readonly NumberedRow[]>> {
  const bytes = decodeFile(data, encoding);
  if (!bytes.ok) return bytes;
  await nextTurn();
  const list = new RowList(capacity);
  const parsed = await parseInto(list, bytes.value, columns);
  return parsed.ok ? ok(list.rows) : parsed;
}

async function parseInto(list: RowList, bytes: Buffer, columns: Columns): Promise<Result<void>> {
  const start = bytes.toString('utf8', 0, maxRowBytes);
  if (/^\s*{/.test(start)) return notAListRefusal;
  if (/^\s*\[/.test(start)) return runInTurns(parseJson(bytes, columns, list));
  const header = findHeader(start, columns);
  if (header.ok) return parseCsv(bytes, header.value, list);
  // If the file is not CSV but has a JSON list below other text, report the JSON parser's error instead.
  return /^\[\s*({|$)/m.test(start) ? runInTurns(parseJson(bytes, columns, list)) : header;
}
