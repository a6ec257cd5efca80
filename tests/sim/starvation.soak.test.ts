// No starvation (L8): a small range in larger clusters.
import * as testing from '@hedgerow/core/testing';
import { expect, it } from 'vitest';
import { ClaimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { lanSlice } from './mutants/starving.ts';

it.each([12, 20])('serves a LAN slice on %i nodes', (nodes) => {
  expect(lanSlice(testing, nodes)).toBeUndefined();
});

it('serves a LAN slice with the real run directory', () => {
  expect(lanSlice(testing, 4, { runDir: (parts) => new ClaimsRunDir(parts) })).toBeUndefined();
});
