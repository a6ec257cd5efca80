/**
 * Implements `Port`, the plugin's interface to the operating system, on Node. It serves tests, and platforms for which
 * no executable could be built.
 */
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { appendBounded } from '@hedgerow/core/internal/claims';
import type { Port } from '../port.ts';
import { nodeFiles } from './files.ts';

const chunkBytes = 65_536;
/** Oversized input is read and discarded up to this limit, so that its writer gets no broken pipe. */
const maxDiscardedBytes = 64 * 1024 * 1024;

function readInput(maxBytes: number): string | undefined {
  const chunks: Buffer[] = [];
  let total = 0;
  while (total < maxDiscardedBytes) {
    const chunk = Buffer.alloc(chunkBytes);
    const count = fs.readSync(0, chunk, 0, chunkBytes, null);
    if (count === 0) break;
    total += count;
    if (total <= maxBytes) chunks.push(chunk.subarray(0, count));
  }
  return total > maxBytes ? undefined : Buffer.concat(chunks).toString('utf8');
}

/** The `Port` for Node: files, environment, standard input and output, and clocks. */
export const nodePort: Port = {
  files: nodeFiles,
  env: (name) => process.env[name],
  readInput,
  answer(text) {
    try {
      let rest = Buffer.from(text);
      while (rest.length > 0) rest = rest.subarray(fs.writeSync(1, rest));
      return true;
    } catch {
      return false;
    }
  },
  log: (line) => fs.writeSync(2, `${line}\n`),
  append: (path, line) => appendBounded(fs, path, line),
  nowMs: () => performance.now(),
  wallMs: () => Date.now(),
  uptimeSeconds: () => Number.parseFloat(fs.readFileSync('/proc/uptime', 'utf8')),
  sleepMs(ms) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  },
  readText(path) {
    try {
      return fs.readFileSync(path, 'utf8');
    } catch {
      return '';
    }
  },
  randomId: () => randomBytes(16).toString('hex'),
  uid: () => process.geteuid?.() ?? -1,
  bootId: () => fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim(),
};
