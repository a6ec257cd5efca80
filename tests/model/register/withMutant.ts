// A copy of the register code with a fault patched in.
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { RegisterCode } from './code.ts';
import type { Mutant } from './mutants.ts';

/** The code with the fault in it, run by `use`; the copy is gone afterwards. */
export async function withMutant<T>(mutant: Mutant, use: (code: RegisterCode) => T): Promise<T> {
  const tempDir = mkdtempSync(join(tmpdir(), 'hedgerow-mutant-'));
  const folder = join(tempDir, 'register');
  try {
    const source = new URL('../../../packages/core/src/register', import.meta.url);
    cpSync(source, folder, { recursive: true });
    // The copy imports the rest of core from its original place.
    for (const name of readdirSync(new URL('.', source)))
      if (name !== 'register')
        symlinkSync(fileURLToPath(new URL(name, source)), join(tempDir, name));
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    for (const [file, from, to] of mutant.edits) {
      const path = join(folder, file);
      const parts = readFileSync(path, 'utf8').split(from);
      if (parts.length !== 2) throw new Error(`${mutant.name}: ${file} has not one "${from}"`);
      writeFileSync(path, parts.join(to));
    }
    const load = (file: string): Promise<RegisterCode> =>
      import(/* @vite-ignore */ pathToFileURL(join(folder, file)).href);
    return use({ ...(await load('acceptor.ts')), ...(await load('proposer.ts')) });
  } finally {
    rmSync(tempDir, { recursive: true });
  }
}
