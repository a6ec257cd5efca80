import { expect, it } from 'vitest';
import { oldAllocatorPattern } from './runtimeCache.ts';

it("the import recognizes an old allocator by a network's type, and not by its name", () => {
  const old = JSON.stringify({ ipam: { type: 'host-local' } }, undefined, 2);
  for (const text of [old, JSON.stringify({ config: old }), 'type: whereabouts'])
    expect(text).toMatch(oldAllocatorPattern);
  const ours = JSON.stringify({ name: 'prototype-flannel', ipam: { type: 'hedgerow-ipam' } });
  expect(ours).not.toMatch(oldAllocatorPattern);
});
