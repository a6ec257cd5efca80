/** The files of `addr export` and `addr import`. Every name survives a round trip through either format. */
import type { Result } from '@hedgerow/core';
import { inTurns, nextTurn } from '../turns.ts';
import { formatCsv, parseCsv } from './csv.ts';
import { decodeFile } from './decode.ts';
import { formatJson, parseJson } from './json.ts';
import type { NumberedRow, Row } from './rows.ts';

/** Returns the text of a file. Its only control characters are line feeds, so it is safe to print. */
export function formatFile(rows: readonly Row[], format: 'json' | 'csv'): Promise<string> {
  return inTurns(format === 'csv' ? formatCsv(rows) : formatJson(rows));
}

/** Reads a file of either format, without checking its names and addresses. Codes: `bad-file`, `bad-option`. */
export async function parseFile(
  data: string | Uint8Array,
  encoding?: string,
): Promise<Result<readonly NumberedRow[]>> {
  const text = decodeFile(data, encoding);
  if (!text.ok) return text;
  await nextTurn();
  if (/^\s*[[{]/.test(text.value)) return inTurns(parseJson(text.value));
  const rows = await parseCsv(text.value);
  // If the file is not CSV but has a JSON list below other text, report the JSON parser's error instead.
  return !rows.ok && /^\[\s*({|$)/m.test(text.value) ? inTurns(parseJson(text.value)) : rows;
}
