import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok } from '@hedgerow/core';
import { expect, it, onTestFinished } from 'vitest';
import { createKey, signerOf, writeKey } from '../../../member/identity/keys/index.ts';
import type { CallerContext } from '../types.ts';
import { realNode } from './realNode.ts';

it('a damaged database still yields its member id, and can be archived together with the key', async () => {
  const state = mkdtempSync(join(tmpdir(), 'hg-damaged-'));
  onTestFinished(() => rmSync(state, { recursive: true }));
  const key = createKey();
  writeKey(join(state, 'key'), key);
  writeFileSync(join(state, 'hedgerow.db'), 'garbage'.repeat(1000), { mode: 0o600 });
  const node = realNode(
    { config: { state, run: join(state, 'run') } } as CallerContext,
    '0s',
    () => async () => ok(undefined),
  );
  expect(node.damagedMember()).toEqual({ member: signerOf(key).member, network: '' });
  must(node.archive(join(state, 'down')));
  expect(readdirSync(join(state, 'down'))).toEqual(['hedgerow.db', 'key']);
  expect(await node.lastMember()).toEqual(ok(undefined));
});
