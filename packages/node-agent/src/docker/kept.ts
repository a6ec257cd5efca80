/**
 * Addresses that networks name for others: gateways, and what `--aux-address` names. Docker asks for them on every host and
 * says so only once, so they are nobody's claim, and stand in a file that outlives the machine's next start.
 */
import {
  closeSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { parseAddress } from '@hedgerow/core/address';

/** The addresses, as canonical texts. */
export interface Kept {
  all(): ReadonlySet<string>;
  /** Durable once it returns. Code: `kept-io`. */
  add(address: string): Result<undefined>;
  /** The same. */
  remove(addresses: readonly string[]): Result<undefined>;
}

/** Reads the file, which need not be there yet. Codes: `kept-io`, `kept-file`. */
export function openKept(path: string): Result<Kept> {
  const read = readKept(path);
  if (!read.ok) return read;
  let kept = read.value;
  function replace(next: ReadonlySet<string>): Result<undefined> {
    const written = write(path, next);
    if (written.ok) kept = next;
    return written;
  }
  return ok({
    all: () => kept,
    add: (address) => (kept.has(address) ? ok(undefined) : replace(new Set([...kept, address]))),
    remove(addresses) {
      const gone = new Set(addresses);
      if (gone.size === 0) return ok(undefined);
      return replace(new Set([...kept].filter((each) => !gone.has(each))));
    },
  });
}

function readKept(path: string): Result<ReadonlySet<string>> {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return ok(new Set());
    return refuse('kept-io', `${path} cannot be read: ${(error as Error).message}`);
  }
  const lines = text.split('\n').filter((line) => line !== '');
  const wrong = lines.find((line) => !parseAddress(line).ok);
  if (wrong === undefined) return ok(new Set(lines));
  return refuse(
    'kept-file',
    `${path} has a line that is not an address: ${JSON.stringify(wrong.slice(0, 60))}. The file lists the --gateway and --aux-address ` +
      'values of Docker networks, one per line. Correct it: until then, the driver cannot tell which ' +
      'addresses are reserved.',
  );
}

/** The old file or the new one, never a part: the name changes once the bytes are on the disk. */
function write(path: string, kept: ReadonlySet<string>): Result<undefined> {
  const next = `${path}.new`;
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    const file = openSync(next, 'w', 0o600);
    try {
      writeSync(file, [...kept].map((address) => `${address}\n`).join(''));
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    renameSync(next, path);
    const folder = openSync(dirname(path), 'r');
    try {
      fsyncSync(folder);
    } finally {
      closeSync(folder);
    }
    return ok(undefined);
  } catch (error) {
    const why = (error as Error).message;
    return refuse('kept-io', `${path} cannot be written: ${why}. Nothing was changed.`);
  }
}
