import { ok } from '@hedgerow/core';
import { expect, it } from 'vitest';
import { unmanagedState } from '../desiredState.ts';
import type { FailuresByPart } from '../reconcile.ts';
import { recordCleanedPools, withRemovedPools } from './removedPools.ts';

it("a removed pool's prefix is repaired until one round has cleaned it", () => {
  const notes: Record<string, string> = {};
  const removals = [{ prefix: '10.1.0.0/16' }];
  const store = {
    note: (name: string) => ok(notes[name]),
    putNotes: (more: object) => Object.assign(notes, more),
  };
  const node = { env: { replica: { pools: { removals } } }, state: { store } } as never;
  const round = (failures: FailuresByPart) => {
    const state = withRemovedPools(unmanagedState('cluster', []), node);
    recordCleanedPools(node, state, { written: {}, failures, refusedRoutes: [] });
    return state.removedPools;
  };
  expect(round({ routes: 'ip: not installed' })).toEqual(['10.1.0.0/16']);
  expect(round({})).toEqual(['10.1.0.0/16']);
  expect(round({})).toBe(undefined);
  removals.push({ prefix: '10.2.0.0/16' });
  expect(round({})).toEqual(['10.2.0.0/16']);
});
