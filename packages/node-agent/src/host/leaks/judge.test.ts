import { expect, it } from 'vitest';
import { namespaceState } from './judge.ts';
import type { Namespaces } from './types.ts';

/** An empty directory. */
const namespaces = {
  directory: () => ({ id: '1:7', names: new Set<string>() }),
  isAbsent: () => true,
} as Partial<Namespaces> as Namespaces;

it('a name that is missing tells nothing where its directory is another one, as in a mount namespace', () => {
  const stateIn = (seenIn?: string) => namespaceState(namespaces, '/run/netns/web', seenIn);
  expect([stateIn(), stateIn('1:7'), stateIn('1:8')]).toEqual(['gone', 'gone', 'unknown']);
});
