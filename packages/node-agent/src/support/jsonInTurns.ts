/** Serializes a large report in slices: 10,000 rows take `JSON.stringify` tens of milliseconds. */
import { inTurns, type Steps } from './turns.ts';

/** Rows that take about as long to serialize as another step takes. */
const rowsPerStep = 16;

/** The bytes of `JSON.stringify(value)`. Slices the value if it is a long array, or its fields that are. These must not change meanwhile. */
export function jsonInTurns(value: unknown): Promise<Buffer> {
  return inTurns(serialize(value));
}

function* serialize(value: unknown): Steps<Buffer> {
  const chunks: Buffer[] = [];
  const add = (text: string): void => void chunks.push(Buffer.from(text));
  if (isLong(value)) yield* addRows(value, add);
  else if (typeof value === 'object' && value?.constructor === Object) {
    add('{');
    for (const [key, field] of Object.entries(value)) {
      const text: string | undefined = isLong(field) ? '' : JSON.stringify(field);
      if (text === undefined) continue;
      add(`${chunks.length === 1 ? '' : ','}${JSON.stringify(key)}:${text}`);
      if (isLong(field)) yield* addRows(field, add);
    }
    add('}');
  } else add(JSON.stringify(value) ?? '');
  return Buffer.concat(chunks);
}

function isLong(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.length > rowsPerStep;
}

function* addRows(rows: readonly unknown[], add: (text: string) => void): Steps<void> {
  for (let at = 0; at < rows.length; at += rowsPerStep) {
    const text = JSON.stringify(rows.slice(at, at + rowsPerStep));
    add(`${at === 0 ? '[' : ','}${text.slice(1, -1)}`);
    yield;
  }
  add(']');
}
