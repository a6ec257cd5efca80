import { expect, it } from 'vitest';
import { checkpointTakeText } from '../commands/checkpoints.ts';
import { checkpointText } from './statusText.ts';

const waitsFor = [
  { member: '12D3c', name: 'cedar' },
  { member: '12D3b', name: 'birch' },
];
const first = { generation: 0, entries: 1026, dueAt: 1027, isOverdue: false, waitsFor };

it('status names the members whose upgrade the first checkpoint waits for, only once it is due', () => {
  const due = { ...first, entries: 1027 };
  for (const silent of [undefined, first, { ...due, waitsFor: [] }])
    expect(checkpointText(silent)).toEqual([]);
  expect(checkpointText(due)).toEqual([
    'checkpoint  the first one waits for 2 hosts to be upgraded: birch, cedar',
  ]);
});

it("status says that the node's checkpoint is out of date, instead of waiting for members' upgrades", () => {
  const offered = { generation: 27, id: 'cd'.repeat(32), members: [] };
  const [text] = checkpointText({ ...first, entries: 2000, offered });
  expect(text).toMatch(/^checkpoint {2}none\n {2}Other hosts offer generation 27.*out of date/);
  expect(checkpointTakeText({ ...first, generation: 14, id: 'ab'.repeat(32), offered })).toContain(
    'still offer generation 27',
  );
});

it('status shows the whole checkpoint id, which `checkpoint take` needs', () => {
  const id = 'ab'.repeat(32);
  expect(checkpointText({ ...first, generation: 4, id })).toEqual([
    `checkpoint  generation 4, id ${id}`,
  ]);
});
