// Makes what a program's memory holds when it is loaded the memory that it starts with, see packages/cni/native/freeze.c.

import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Failure, runQuietly } from '../setup/progress.mjs';

const PT_LOAD = 1;
const WRITABLE = 2;

/** Replaces the executable, which `runner` (an emulator, or nothing) can run here. */
export async function freeze(executable, runner) {
  const snapshotPath = `${executable}.picture`;
  rmSync(snapshotPath, { force: true });
  const [command, ...args] = [...runner, executable, '--freeze', snapshotPath];
  await runQuietly(command, args, { env: {} });
  const elf = readFileSync(executable);
  const memory = loadedMemory(elf, readFileSync(snapshotPath));
  rmSync(snapshotPath);
  writeFileSync(executable, withMemory(elf, memory));
  chmodSync(executable, 0o755);
}

/**
 * The executable's initial memory plus what loading changed. `snapshots` holds the memory before and after loading. What the C
 * library wrote before main (process id, addresses of the environment) differs between runs, and it writes that at each start.
 */
function loadedMemory(elf, snapshots) {
  const segment = writableSegment(elf);
  const [offset, fileSize, size] = [8, 32, 40].map((at) =>
    Number(elf.readBigUInt64LE(segment + at)),
  );
  if (snapshots.length !== 2 * size) throw new Failure('the memory snapshot is incomplete');
  const memory = Buffer.alloc(size);
  elf.copy(memory, 0, offset, offset + fileSize);
  for (let at = 0; at < size; at++)
    if (snapshots[size + at] !== snapshots[at]) memory[at] = snapshots[size + at];
  return memory;
}

/** The picture goes to the end of the file; the header of the one writable segment leads there. */
function withMemory(elf, memory) {
  const segment = writableSegment(elf);
  const address = Number(elf.readBigUInt64LE(segment + 16));
  // Offset and address must be the same within a page, as large as pages of that processor may be.
  const page = Number(elf.readBigUInt64LE(segment + 48));
  const offset = Math.ceil(elf.length / page) * page + (address % page);
  const output = Buffer.alloc(offset + memory.length);
  elf.copy(output);
  memory.copy(output, offset);
  output.writeBigUInt64LE(BigInt(offset), segment + 8);
  output.writeBigUInt64LE(BigInt(memory.length), segment + 32);
  // The table of sections is for debuggers, and is wrong now.
  output.writeBigUInt64LE(0n, 40);
  output.writeUInt16LE(0, 60);
  output.writeUInt16LE(0, 62);
  return output;
}

/** Where the header of the writable segment stands in a 64-bit little-endian ELF file. */
function writableSegment(elf) {
  const first = Number(elf.readBigUInt64LE(32));
  const size = elf.readUInt16LE(54);
  const headers = Array.from({ length: elf.readUInt16LE(56) }, (_, at) => first + at * size);
  const found = headers.filter(
    (at) => elf.readUInt32LE(at) === PT_LOAD && (elf.readUInt32LE(at + 4) & WRITABLE) !== 0,
  );
  if (found.length !== 1) throw new Failure(`it has ${found.length} writable segments, not one`);
  return found[0];
}
