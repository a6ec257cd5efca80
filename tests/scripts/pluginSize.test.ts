// Start-up of the plugin grows with the size of its bundle.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { bundleFor } from '../../scripts/plugin/bundle.mjs';
import { createCleanup } from '../support/cleanup.ts';
import { createHome } from '../support/testNode.ts';

test("the plugin's bundle stays within its size limit", async () => {
  const cleanup = createCleanup();
  const entry = fileURLToPath(new URL('../../packages/cni/src/quickjs/entry.ts', import.meta.url));
  const { bytes } = await bundleFor('quickjs', entry, join(createHome(cleanup), 'plugin.js'));
  await cleanup.run();
  expect(bytes).toBeGreaterThan(10_000);
  expect(bytes).toBeLessThanOrEqual(127_000);
});
