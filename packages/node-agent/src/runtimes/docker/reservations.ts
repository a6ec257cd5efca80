/**
 * Addresses that Docker networks reserve with `--gateway` and `--aux-address`. Docker requests the same ones on every
 * host, so they cannot be claims. It requests them only once, so they are stored in a file that survives a reboot.
 */

import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { parseAddress } from '@hedgerow/core/address';
import { mkdirDurably, writeDurably } from '../../support/disk.ts';

/**
 * The gateways and auxiliary addresses that Docker networks reserve. An entry is a canonical address, a space and the
 * id of the network. Where the network is unknown, the entry is the address alone.
 */
export interface Reservations {
  /** The addresses of all entries. */
  all(): ReadonlySet<string>;
  entries(): readonly string[];
  /** Adds a reservation, which is on disk when the call returns. Code: `kept-io`. */
  add(entry: string): Result<undefined>;
  /** Removes reservations. The change is on disk when the call returns. Code: `kept-io`. */
  remove(entries: readonly string[]): Result<undefined>;
}

/** Returns the address in an entry of `Reservations`, without the network id. */
export function addressOf(entry: string): string {
  return entry.split(' ')[0] ?? '';
}

/**
 * Opens the list of reserved addresses at `path`, which need not exist. A second file adds their network ids, so that
 * the list stays readable after a downgrade. Only the list decides what is reserved. Codes: `kept-io`, `kept-file`.
 */
export function openReservations(path: string): Result<Reservations> {
  const entriesPath = `${path}-by`;
  const [listed, stored] = [readAddresses(path), readLines(entriesPath)];
  if (!listed.ok) return listed;
  if (!stored.ok) return stored;
  let entries = listed.value.flatMap((address) => {
    const known = stored.value.filter((entry) => addressOf(entry) === address);
    return known.length > 0 ? known : [address];
  });
  function replace(next: string[]): Result<undefined> {
    const entriesWritten = writeLines(entriesPath, new Set(next));
    const written = entriesWritten.ok
      ? writeLines(path, new Set(next.map(addressOf)))
      : entriesWritten;
    if (written.ok) entries = next;
    return written;
  }
  return ok({
    all: () => new Set(entries.map(addressOf)),
    entries: () => entries,
    add: (entry) => (entries.includes(entry) ? ok(undefined) : replace([...entries, entry])),
    remove(removed) {
      const next = entries.filter((entry) => !removed.includes(entry));
      return next.length === entries.length ? ok(undefined) : replace(next);
    },
  });
}

function readLines(path: string): Result<readonly string[]> {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return ok([]);
    return refuse('kept-io', `${path} cannot be read: ${(error as Error).message}`);
  }
  return ok(text.split('\n').filter((line) => line !== ''));
}

function readAddresses(path: string): Result<readonly string[]> {
  const lines = readLines(path);
  const invalidLine = lines.ok ? lines.value.find((line) => !parseAddress(line).ok) : undefined;
  if (invalidLine === undefined) return lines;
  return refuse(
    'kept-file',
    `${path} has a line that is not an address: ${JSON.stringify(invalidLine.slice(0, 60))}. The file lists the --gateway and --aux-address ` +
      'values of Docker networks, one per line. Correct it: until then, the driver cannot tell which ' +
      'addresses are reserved.',
  );
}

/** Replaces the file atomically and durably. */
function writeLines(path: string, lines: ReadonlySet<string>): Result<undefined> {
  try {
    mkdirDurably(dirname(path), 0o700);
    const text = [...lines].map((address) => `${address}\n`).join('');
    writeDurably(path, text, 0o600);
    return ok(undefined);
  } catch (error) {
    const why = (error as Error).message;
    return refuse('kept-io', `${path} cannot be written: ${why}. Nothing was changed.`);
  }
}
