import { must } from '@hedgerow/core';
import { parseAddress } from '@hedgerow/core/address';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { checkNoPodInPools } from './founding.ts';

test("an old network's pod keeps a pool from being created until its node has rebooted", async () => {
  const pools = [must(parsePoolSpec('default=10.1.0.0/16'))];
  const pod = { address: must(parseAddress('10.1.7.2')), holder: 'kube-system/dns', node: 'b' };
  expect(await checkNoPodInPools([pod], pools)).toMatchObject({
    error: { message: expect.stringMatching(/10.1.7.2 \(kube-system.dns on b\).*reboot/) },
  });
  expect(await checkNoPodInPools([{ ...pod, isStale: true }], pools)).toMatchObject({ ok: true });
});
