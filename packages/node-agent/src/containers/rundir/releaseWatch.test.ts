import { mkdirSync, mkdtempSync, rmdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { prefixOf } from '@hedgerow/core/address';
import { blockPath, type RunPlace, runPlace } from '@hedgerow/core/internal/claims';
import { expect, onTestFinished, test, vi } from 'vitest';
import { watchReleases } from './releaseWatch.ts';

test("the release watch reports each release, even after the block's directory was removed and recreated", async () => {
  const root = mkdtempSync(`${tmpdir()}/hedgerow-test-`);
  const place = runPlace(root, '11111111-1111-1111-1111-111111111111') as RunPlace;
  const name = { pool: 'lan', prefix: '10.0.0.5/32', key: 'ab' };
  const block = blockPath(place, name.pool, 'blocks', prefixOf(name.prefix));
  const changed = vi.fn();
  const watch = watchReleases(place, changed);
  onTestFinished(() => {
    watch([]);
    rmSync(root, { recursive: true });
  });
  watch([{ ...name, sinceMs: 0 }]);
  for (const sinceMs of [1, 2]) {
    mkdirSync(`${block}/entry`, { recursive: true });
    watch([{ ...name, sinceMs }]);
    rmdirSync(`${block}/entry`);
    await vi.waitFor(() => expect(changed).toHaveBeenCalledTimes(sinceMs), 10_000);
    rmdirSync(block);
  }
});
