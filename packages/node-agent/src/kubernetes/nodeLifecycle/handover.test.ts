import { expect, it } from 'vitest';
import type { Status } from '../../contract/status.ts';
import { isHandoverPending } from './handover.ts';

const holdings = ['10.0.0.0/26', '10.0.0.64/26'].map((prefix) => ({ prefix, size: 64 }));
const status = { pools: [{ holdings }], tunnel: { addresses: ['10.0.0.2'] } } as unknown as Status;

it.each([
  [{ guards: 0, owned: 0 }, false],
  [{ guards: 0, owned: 64 }, true],
  [{ guards: 0, owned: 64, isCordoned: true }, false],
  [{ guards: 0, owned: 128, isCordoned: true }, true],
  [{ guards: 1, owned: 64, isCordoned: true }, true],
] as const)("a drain waits for all but a cordoned node's tunnel block: %j", (drain, isPending) => {
  const member = { member: 'a', name: 'a', isConnected: true, ...drain };
  expect(isHandoverPending(member, status)).toBe(isPending);
});
