/** The values that programs store with names. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { maxValueBytes } from '@hedgerow/core/internal/nameLog';

/** Returns the JSON text of a value. Code: `bad-value`, if it is too long or JSON would lose a part of it. */
export function encodeValue(value: unknown): Result<string> {
  try {
    const text = JSON.stringify(value, requireJson);
    const bytes = Buffer.byteLength(text);
    if (bytes <= maxValueBytes) return ok(text);
    return refuse(
      'bad-value',
      `The value has ${bytes} bytes as JSON; use at most ${maxValueBytes}.`,
    );
  } catch (error) {
    const [reason] = String(error instanceof Error ? error.message : error).split('\n');
    return refuse(
      'bad-value',
      `The value cannot be stored as JSON: ${reason}. Use objects, arrays, strings, finite numbers, booleans and null.`,
    );
  }
}

const jsonTypes = ['Object', 'Array', 'String', 'Number', 'Boolean', 'Null', 'Undefined'];

/** Throws for a part that `JSON.stringify` would silently omit or empty, such as a function or a `Map`. */
function requireJson(_key: string, part: unknown): unknown {
  if (typeof part === 'number' && !Number.isFinite(part)) throw new Error(`it contains ${part}`);
  const type = Object.prototype.toString.call(part).slice('[object '.length, -1);
  if (!jsonTypes.includes(type)) throw new Error(`it contains the type ${type}`);
  return part;
}
