// Checks that hold for each version alike.

import type { AddResult, Harness } from '../harness.ts';
import { checkEach } from '../violation.ts';

/** Checks what an ADD of each tested version gives; deletes it again. */
export function checkAddPerVersion(
  harness: Harness,
  check: (added: AddResult, version: string) => void,
  versions: readonly string[] = harness.versions,
): Promise<void> {
  return checkEach(
    versions,
    (version) => version,
    async (version) => {
      const options = { version, id: `v${version.replaceAll('.', '-')}` };
      const added = await harness.add(options);
      await harness.succeed('DEL', options);
      check(added, version);
    },
  );
}

/** Tested versions from `since` to `before`, which is not among them. */
export function versionsInRange(
  harness: Harness,
  since: string,
  before = '99.0.0',
): readonly string[] {
  return harness.versions.filter((version) => version >= since && version < before);
}
