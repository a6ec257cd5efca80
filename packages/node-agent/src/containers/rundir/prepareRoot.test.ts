import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Files } from '@hedgerow/core/internal/claims';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { nodeFiles } from './nodeFiles.ts';
import { prepareRoot, readBootId } from './prepareRoot.ts';

let base: string;
let runDir: string;
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), 'hg-root-'));
  runDir = join(base, 'run');
});
afterEach(() => rmSync(base, { recursive: true, force: true }));

describe('the root of the run directory', () => {
  function refusal(files: Files = nodeFiles): string {
    const result = prepareRoot(files, runDir);
    return result.ok ? 'accepted' : result.error.message;
  }
  test('is made with its parents, and not writable by others', () => {
    runDir = join(base, 'a/b/run');
    expect(refusal()).toBe('accepted');
  });
  test('is refused as a symbolic link', () => {
    mkdirSync(join(base, 'real'));
    symlinkSync(join(base, 'real'), runDir);
    expect(refusal()).toMatch(/is a symbolic link/);
  });
  test('is refused when others may write', () => {
    mkdirSync(runDir);
    chmodSync(runDir, 0o775);
    expect(refusal()).toMatch(/is writable by other users \(mode 775\).*chmod 0755/);
  });
  test('is refused as a file', () => {
    writeFileSync(runDir, '');
    expect(refusal()).toMatch(/is not a directory/);
  });
  test('is refused when it belongs to someone else', () => {
    const foreign: Files = {
      ...nodeFiles,
      lstat: (path) => {
        const stat = nodeFiles.lstat(path);
        return typeof stat === 'string' ? stat : { ...stat, uid: stat.uid + 1 };
      },
    };
    expect(refusal(foreign)).toMatch(/belongs to user/);
  });
});

test('the boot id that the systemd unit passes takes precedence over the one that the agent reads from the kernel', () => {
  const kernels = readBootId(undefined);
  expect(kernels).toMatch(/^[0-9a-f-]{36}$/);
  expect(readBootId(base)).toBe(kernels);
  const handed = '10bbded8-63c7-43b5-9f0f-7682eae0e8fe';
  writeFileSync(join(base, 'boot-id'), `${handed}\n`);
  expect(readBootId(base)).toBe(handed);
});
