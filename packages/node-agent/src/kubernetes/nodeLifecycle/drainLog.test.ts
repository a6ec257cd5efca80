import { expect, test, vi } from 'vitest';
import { createDrainLog } from './drainLog.ts';
import { member, silent } from './testCluster.ts';

test('the manager logs each stage once while a member drains, loses its Node and is forgotten', () => {
  const info = vi.fn();
  const note = createDrainLog({ info });
  const b = { member: 'b', name: 'b', isConnected: true, guards: 0, owned: 0 };
  for (const owned of [128, 64, 0])
    note({ draining: [{ ...b, owned }], deleted: [] }, [member('a'), member('b')]);
  note({ draining: [], deleted: [{ ...b, isConnected: false }] }, [silent('b')]);
  note({ draining: [], deleted: [] }, [silent('b', { isGone: true })]);
  expect(info.mock.calls.map(([, line]) => line)).toEqual([
    'b drains',
    'b has handed over its guardian seats and addresses',
    'b has lost its Node, and waits for its guardians to forget it',
    'b is no longer a member',
  ]);
});
