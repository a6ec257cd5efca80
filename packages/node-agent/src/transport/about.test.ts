// What members tell each other when somebody looks.
import { afterEach, expect, it } from 'vitest';
import { bytes, closeAll, connect, keyOf, type Peer, started } from './testPeers.ts';

afterEach(closeAll);

/** A member that tells this, if anything. */
async function telling(n: number, told: string | undefined, admits = true): Promise<Peer> {
  const handlers = {
    onConnected: () => {},
    onDisconnected: () => {},
    onMessage: () => {},
    whyNot: () => '',
    onKeys: () => {},
    checkGossip: () => 'ignore' as const,
    onJoin: () => ({ kind: 'refused', code: 'no', message: 'no' }) as const,
    onAskedAlarms: () => (told === undefined ? undefined : bytes('no alarms')),
    onAsked: () => (told === undefined ? undefined : bytes(told)),
  };
  return started(n, { handlers, admits: () => admits });
}

it('a connected member answers, one that tells nothing or is not there does not', async () => {
  const asker = await started(1);
  const well = await telling(2, 'I am well');
  const silent = await telling(3, undefined);
  await connect(asker, well);
  await connect(asker, silent);
  expect(await asker.transport.ask(well.member)).toEqual(bytes('I am well'));
  expect(await asker.transport.ask(silent.member)).toBeUndefined();
  expect(await asker.transport.ask(keyOf(9).member)).toBeUndefined();
});

it('a member of a large cluster is connected in order to ask for its alarms', async () => {
  const well = await telling(2, 'I am well');
  const asker = await started(1, { placesOf: () => well.transport.addresses() });
  await expect
    .poll(() => asker.transport.askAlarms(well.member), { timeout: 30_000 })
    .toEqual(bytes('no alarms'));
});

it('who asks too often gets nothing, and others go on being told', async () => {
  const [greedy, modest] = [await started(1), await started(3)];
  const well = await telling(2, 'I am well');
  await connect(greedy, well);
  await connect(modest, well);
  expect(await greedy.transport.ask(well.member)).toEqual(bytes('I am well'));
  let answers: readonly unknown[] = [];
  while (!answers.includes(undefined)) {
    answers = await Promise.all([1, 2, 3].map(() => greedy.transport.ask(well.member)));
  }
  expect(await modest.transport.ask(well.member)).toEqual(bytes('I am well'));
});
