import { expect, it } from 'vitest';
import { checkpointTakeText } from '../commands/checkpoints.ts';
import { checkpointText } from './statusText.ts';

const first = { generation: 0, entries: 1026, dueAt: 1027, isOverdue: false };

it('status says nothing about checkpoints before the first one', () => {
  for (const report of [undefined, first]) expect(checkpointText(report)).toEqual([]);
});

it("status says that the node's checkpoint is out of date", () => {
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
