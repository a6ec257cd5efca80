// If the Debian package's configuration file changes, dpkg stops an upgrade or a rollback with a question on every host that has edited it.
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

it("the Debian package's config.yaml is that of the earlier releases, byte for byte", () => {
  const bytes = readFileSync(new URL('../../scripts/package/files/config.yaml', import.meta.url));
  expect(hash('sha256', bytes)).toBe(
    '7ebda6d0e56c9a400cab67db06a1ae87574c99a638a9f159d1a78f0a2df41f65',
  );
});
