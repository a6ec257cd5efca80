import type { Volume } from '@hedgerow/core/internal/replica';
import { expect, it, vi } from 'vitest';
import { createPublishLimitCheck } from './access.ts';

it('a member may publish until it reaches the entry or byte limit, and the agent then warns once', () => {
  const volumes = new Map<string, Volume>();
  const published = (member: string): Volume => volumes.get(member) ?? { entries: 0, bytes: 0 };
  const warn = vi.fn();
  const mayPublish = createPublishLimitCheck({ replica: { published } }, { warn });
  volumes.set('busy', { entries: 200_000, bytes: 200_000_000 });
  expect(['new', 'busy'].map(mayPublish)).toEqual([true, true]);
  volumes.set('many', { entries: 262_144, bytes: 1 });
  volumes.set('large', { entries: 1, bytes: 2 ** 28 });
  expect(['many', 'large', 'many', 'busy'].map(mayPublish)).toEqual([false, false, false, true]);
  expect(warn.mock.calls.map(([data]) => data)).toEqual([
    { member: 'many', entries: 262_144, bytes: 1 },
    { member: 'large', entries: 1, bytes: 2 ** 28 },
  ]);
});
