// Calls that reach the leader after their callers have stopped waiting, and callers that compete for one name.
import type { NameCommand } from '@hedgerow/core/internal/nameLog';
import { describe, expect, it } from 'vitest';
import { decodeMessage, encodeMessage } from '../../../packages/core/src/nameLog/wire.ts';
import { cluster } from './cluster.ts';
import type { CallResult, Machine } from './machine.ts';
import { poolsOf, type World } from './world.ts';

const allocateX: NameCommand = { type: 'allocate', requests: [{ name: 'x', pools: ['vpn'] }] };
const releaseX: NameCommand = { type: 'release', pools: ['vpn'], name: 'x' };
const namesOn = ({ log }: Machine) => log?.table.list('vpn').map(({ name }) => name);

/** Lets a call time out in the network. The result delivers it in the leader's present term, as a relay would. */
function abandon(world: World, on: Machine, command: NameCommand): () => void {
  const transmit = world.transmit.bind(world);
  let late: ReturnType<typeof decodeMessage>;
  world.transmit = (from, to, bytes) => {
    const message = decodeMessage(bytes);
    if (message?.type === 'forward') late = message;
    else transmit(from, to, bytes);
  };
  on.call(command, 100, () => {});
  world.run(200);
  world.transmit = transmit;
  return () => {
    const leader = world.leader();
    if (late === undefined || leader === undefined) throw new Error('nothing can be delivered');
    const { term } = JSON.parse(leader.disk.get('head') as string);
    transmit(on, leader.member, encodeMessage({ ...late, term }));
    world.run(3000);
  };
}

describe('a name log call that reaches the leader after its timeout', () => {
  it('takes effect if only other names have changed', () => {
    const { world, a, b, c, allocate } = cluster(3);
    const deliver = abandon(world, c, allocateX);
    allocate(b, 'y');
    deliver();
    expect(namesOn(a)).toEqual(['y', 'x']);
  });

  it('is executed once, however often it arrives', () => {
    const { world, a, c } = cluster(3);
    const deliver = abandon(world, c, { type: 'read' });
    const before = a.status()?.index ?? 0;
    deliver();
    deliver();
    expect(a.status()?.index).toBe(before + 1);
  });

  it.each([{ name: 'x' }, { address: '10.0.0.2' }])(
    'does not release an address that was allocated again since: %j',
    (selector) => {
      const { world, a, b, c, allocate, release } = cluster(3, poolsOf({ range: ['10.0.0.2'] }));
      allocate(c, 'x');
      const deliver = abandon(world, c, { type: 'release', pools: ['vpn'], ...selector });
      release(b, 'x');
      allocate(b, 'x');
      deliver();
      expect(namesOn(a)).toEqual(['x']);
    },
  );

  it('does not release a name that a later allocate() returned at the same revision', () => {
    const { world, a, b, c, allocate } = cluster(3);
    allocate(c, 'x', { value: '1' });
    const conditional = { name: 'x', ifRevision: 1 };
    const deliver = abandon(world, c, { type: 'release', pools: ['vpn'], conditional });
    allocate(b, 'x');
    expect(a.log?.table.byName('vpn', 'x')?.revision).toBe(1);
    deliver();
    expect(namesOn(a)).toEqual(['x']);
  });

  it.each([
    ['that changed nothing', {}],
    ['that the leader no longer remembers', { tailRows: 0 }],
  ])('does not undo a release %s', (_, sizes) => {
    const { world, a, b, c, release } = cluster(3, poolsOf({}), sizes);
    const deliver = abandon(world, c, allocateX);
    expect(release(b, 'x')).toEqual({ ok: true, value: [] });
    deliver();
    expect(namesOn(a)).toEqual([]);
  });

  it.each([
    ['applied', 1000],
    ['inherited', 0],
  ])('does not undo a release that a new leader has %s', (_, pauseMs) => {
    const { world, a, c, release } = cluster(3);
    const deliver = abandon(world, c, allocateX);
    release(a, 'x');
    world.run(pauseMs);
    for (const machine of world.machines) machine.crash();
    world.run(100);
    for (const machine of world.machines) machine.start();
    world.run(3000);
    deliver();
    expect(namesOn(a)).toEqual([]);
  });

  it('is not sent again with the calls of its batch that are still waiting', () => {
    const { world, a, b, c, release } = cluster(3);
    const results: CallResult[] = [];
    const allocateY = { ...allocateX, requests: [{ name: 'y', pools: ['vpn'] }] };
    world.cuts.add(`${c.member} ${a.member}`);
    c.call(allocateX, 100, (result) => results.push(result));
    c.call(allocateY, 5000, (result) => results.push(result));
    world.run(200);
    release(b, 'x');
    world.cuts.clear();
    world.run(2000);
    expect(results).toMatchObject(['unconfirmed', { value: [{ name: 'y' }] }]);
    expect(namesOn(a)).toEqual(['y']);
  });
});

it('a slow member still gets answers to its calls for a name that all other members keep changing', () => {
  const { world, c } = cluster(5);
  const transmit = world.transmit.bind(world);
  world.transmit = (from, to, bytes) =>
    world.after(from === c ? 100 : 1, () => transmit(from, to, bytes));
  const answers = new Map(world.machines.map((machine) => [machine, 0]));
  const keepCalling = (machine: Machine): void =>
    machine.call(world.pick([allocateX, releaseX]), 10_000, () => {
      answers.set(machine, (answers.get(machine) ?? 0) + 1);
      world.after(1, () => keepCalling(machine));
    });
  for (const machine of world.machines) keepCalling(machine);
  world.run(5000);
  expect(Math.min(...answers.values())).toBeGreaterThan(7);
});
