import { expect, it } from 'vitest';
import { createBlockGate } from './blockGate.ts';

it('never opens a block after the effect that closes it', async () => {
  const [gate, ran, look] = [createBlockGate(), [] as string[], Promise.resolve()];
  gate.pass('a', () => ran.push('open a'), look);
  gate.pass('b', () => ran.push('open b'), look);
  gate.pass('a', () => ran.push('close a'));
  await look;
  expect(ran).toEqual(['open a', 'close a', 'open b']);
});

it('opens no block before its latest look has ended, or after the agent has stopped', async () => {
  const [gate, ran, done] = [createBlockGate(), [] as string[], Promise.resolve()];
  gate.pass('a', () => ran.push('a'), done);
  gate.pass('a', () => ran.push('a again'), new Promise(() => undefined));
  await done;
  gate.pass('b', () => ran.push('b'), done);
  gate.stop();
  await done;
  expect(ran).toEqual([]);
});
