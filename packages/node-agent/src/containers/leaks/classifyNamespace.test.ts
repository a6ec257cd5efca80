import { expect, it } from 'vitest';
import { namespaceState } from './classifyNamespace.ts';
import type { Namespaces } from './types.ts';

/** An empty directory. */
const namespaces = {
  directory: () => ({ id: '1:7', names: new Set<string>() }),
  isAbsent: () => true,
} as Partial<Namespaces> as Namespaces;

it('a missing namespace does not count as gone if its directory differs from the one where it was seen', () => {
  const stateIn = (seenIn?: string) => namespaceState(namespaces, '/run/netns/web', seenIn);
  expect([stateIn(), stateIn('1:7'), stateIn('1:8')]).toEqual(['gone', 'gone', 'unknown']);
});
