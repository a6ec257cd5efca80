// Trees as tar archives: the same files give the same bytes, whenever and by whom they are packed.

import { spawn } from 'node:child_process';
import { createHash, type Hash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { PassThrough, type Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { Failure } from '../../setup/progress.mjs';

/** What an archive is made of, and how. */
export interface ArchiveOptions {
  /** `name` in `folder` becomes the archive's top; `.`: all that is in it. */
  readonly folder: string;
  readonly name: string;
  /** Seconds since 1970: every file is of then. */
  readonly date: number;
  /** 0 (none, and never quite the same bytes) to 9. Absent: not packed at all. */
  readonly compression?: number;
}

/** SHA-256 of an archive before and after it was packed, in hex. */
export interface Checksums {
  readonly plain: string;
  readonly packed: string;
}

/** Writes the archive. */
export async function writeArchive(
  file: string,
  { folder, name, date, compression }: ArchiveOptions,
): Promise<Checksums> {
  const owner = ['--owner=0', '--group=0', '--numeric-owner'];
  const order = ['--sort=name', `--mtime=@${date}`, '--format=gnu'];
  const tar = spawn('tar', [...order, ...owner, '-C', folder, '-cf', '-', name], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exitCode = new Promise<number | null>((resolve, reject) => {
    tar.on('error', reject);
    tar.on('close', resolve);
  });
  const plain = createHash('sha256');
  const packed = createHash('sha256');
  // Each chunk is a round trip to another thread: the default of 16 KiB makes thousands of them.
  const gzip = { level: compression, chunkSize: 1024 * 1024 };
  const pack = compression === undefined ? new PassThrough() : createGzip(gzip);
  await pipeline(
    tar.stdout,
    hashingStream(plain),
    pack,
    hashingStream(packed),
    createWriteStream(file),
  );
  if ((await exitCode) !== 0)
    throw new Failure(`tar could not pack ${folder}; its output is above.`);
  return { plain: plain.digest('hex'), packed: packed.digest('hex') };
}

function hashingStream(hash: Hash): Transform {
  const through = new PassThrough();
  through.on('data', (chunk: Uint8Array) => hash.update(chunk));
  return through;
}
