/** Implements `Port`, the plugin's interface to the operating system, on QuickJS, for the static executable. */
import * as os from 'quickjs:os';
import * as std from 'quickjs:std';
import { maxAppendFileBytes } from '@hedgerow/core/internal/claims';
import type { Port, PortTicket } from '../port.ts';
import { quickjsFiles } from './files.ts';

/** Oversized input is read and discarded up to this limit, so that its writer gets no broken pipe. */
const maxDiscardedBytes = 64 * 1024 * 1024;

const maxTextBytes = 16_384;

/** Reads a short file. Returns an empty string if that fails. */
export function readText(path: string): string {
  const text = system.readText(path, maxTextBytes);
  return typeof text === 'string' ? text : '';
}

function drainInput(): void {
  const buffer = new ArrayBuffer(65_536);
  let remainingBytes = maxDiscardedBytes;
  while (remainingBytes > 0) {
    const count = os.read(0, buffer, 0, buffer.byteLength);
    if (count <= 0) return;
    remainingBytes -= count;
  }
}

/**
 * Creates a ticket as a named pipe. It opens the pipe under a temporary name first, because the agent removes a ticket
 * that has no reader.
 */
function openWakeupTicket(path: string): PortTicket | undefined {
  const tempPath = `${path}.new`;
  const fd = system.openFifo(tempPath);
  if (fd >= 0 && os.rename(tempPath, path) === 0) {
    return {
      sleepMs: (ms) => system.awaitInput(fd, Math.ceil(ms)),
      close: () => os.close(fd),
    };
  }
  if (fd >= 0) os.close(fd);
  os.remove(tempPath);
  return undefined;
}

let bootId: string | undefined;

export const quickjsPort: Port = {
  files: quickjsFiles,
  env: (name) => std.getenv(name),
  readInput(maxBytes) {
    const text = std.in.readAsString(maxBytes);
    if (std.in.getByte() < 0) return text;
    drainInput();
    return undefined;
  },
  answer(text) {
    // Ignore SIGPIPE, which would kill the process before it could release the undelivered addresses.
    os.signal(os.SIGPIPE, undefined);
    std.out.puts(text);
    std.out.flush();
    return !std.out.error();
  },
  log: (line) => std.err.puts(`${line}\n`),
  append: (path, line) => system.append(path, line, maxAppendFileBytes, false),
  nowMs: () => os.now(),
  wallMs: () => Date.now(),
  uptimeSeconds: () => Number.parseFloat(readText('/proc/uptime')),
  sleepMs(ms) {
    os.sleep(Math.ceil(ms));
  },
  openTicket: openWakeupTicket,
  isListening: (path) => system.isListening(path),
  randomId: () => system.randomId(),
  readText,
  // Read the effective user id from the owner of the process's directory, because QuickJS has no geteuid.
  uid: () => os.stat('/proc/self/')[0]?.uid ?? -1,
  bootId() {
    bootId ??= readText('/proc/sys/kernel/random/boot_id').trim();
    return bootId;
  },
};
