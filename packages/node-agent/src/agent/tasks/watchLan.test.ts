import { expect, it } from 'vitest';
import { createBlockGate } from './watchLan.ts';

it.each([false, true])(
  'closes a block before the look ends only if it is open already: %s',
  async (isOpen) => {
    const [gate, ran, look] = [createBlockGate(), [] as string[], Promise.resolve()];
    gate.open('a', () => ran.push('open a'), look);
    gate.open('b', () => ran.push('open b'), look);
    gate.close(
      'a',
      () => ran.push('close a'),
      () => isOpen,
    );
    expect(ran).toEqual(isOpen ? ['open a', 'close a'] : []);
    await look;
    expect(ran).toEqual(['open a', 'close a', 'open b']);
  },
);

it('opens no block before its latest look has ended, or after the agent has stopped', async () => {
  const [gate, ran, done] = [createBlockGate(), [] as string[], Promise.resolve()];
  gate.open('a', () => ran.push('a'), done);
  gate.open('a', () => ran.push('a again'), new Promise(() => undefined));
  await done;
  gate.open('b', () => ran.push('b'), done);
  gate.stop();
  await done;
  expect(ran).toEqual([]);
});
