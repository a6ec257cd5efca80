import { expect, test } from 'vitest';
import { adoptRoster, deletedMembers, updateRoster } from './roster.ts';
import { member, silent, threeNodes, viewOf } from './testCluster.ts';
import { drainOrderOf } from './view.ts';

test.each([
  ['is off', [silent('b')], ['a', 'b'], []],
  ['has no Node any more', [silent('b')], ['a'], ['b']],
  ['has a new Node that has not joined', [silent('b')], ['a', 'b2'], ['b']],
  ['has registered its Node again', [member('b')], ['a', 'b2'], []],
  ['has returned with an empty disk', [silent('b'), member('b2')], ['a', 'b'], ['b']],
  ['answers beside its namesake', [member('b'), member('b2')], ['a', 'b'], []],
  ['is silent beside an older namesake', [member('b'), silent('b2')], ['a', 'b'], []],
  ['never had a Node', [silent('edge')], ['a'], []],
])(
  'the roster of Nodes decides whether a member counts as deleted when it %s',
  (_, members, uids, deleted) => {
    expect([...viewOf(members, uids, threeNodes).deleted]).toEqual(deleted);
  },
);

test('of two members with one name that were first seen together, the reachable one is matched to the Node', () => {
  expect([...viewOf([silent('b'), member('b2')], ['a', 'b']).deleted]).toEqual(['b']);
  expect([...viewOf([silent('b'), silent('b2')], ['a', 'b']).deleted]).toEqual([]);
});

test.each([
  ['replaces the member of a Node that has its address', '192.0.2.9', ['b'], ['b2']],
  ['at another address neither replaces the member of a Node nor drains', '192.0.2.2', [], ['b']],
])('a new member of the same name %s', (_, address, deleted, draining) => {
  const at = (host: string) => ({ dial: [`/ip4/${host}/tcp/4710`] });
  const before = viewOf([silent('b', at('192.0.2.2')), member('b2', at('192.0.2.9'))], ['a', 'c']);
  const b = {
    uid: 'b',
    machineId: '',
    address,
    isDraining: true,
    isOutOfService: false,
    isLeaving: false,
  };
  const seen = { ...before, nodes: new Map([...before.nodes, ['b', b]]) };
  const roster = updateRoster(threeNodes, seen);
  const view = { ...seen, roster, deleted: deletedMembers(roster, seen) };
  expect(drainOrderOf(view, new Set())).toMatchObject({ deleted, draining });
});

test('a roster with another cluster id marks no member as deleted', () => {
  expect(viewOf([silent('b')], ['a'], { ...threeNodes, network: 'other' }).deleted.size).toBe(0);
});

test('the roster records members without a Node and durable addresses, and is unchanged while the agent is joining', () => {
  expect(threeNodes.remainder).toBeUndefined();
  const { roster } = viewOf([member('b'), member('edge')], ['a', 'b']);
  expect(roster.remainder).toBe('a member without a Node (edge)');
  const alone = viewOf([], ['a']);
  const starting = { ...alone, status: { ...alone.status, state: 'joining' as const } };
  expect(updateRoster(roster, starting)).toEqual(roster);
  const peers = [{ ...member('b'), lastHeardMs: 0, durable: 1 }];
  const durable = { ...alone, status: { ...alone.status, peers } };
  expect(updateRoster(roster, durable).remainder).toBe('durable addresses');
});

test.each([
  ['its Node is deleted', ['a', 'b'], [], ['a'], ['x']],
  ['its Node still exists', ['a', 'b'], [], ['a', 'b'], []],
  ['it may be on a Node that remains', ['a', 'b', 'c'], [], ['a', 'c'], []],
  ['the remaining Node has another member', ['a', 'b', 'c'], [member('c')], ['a', 'c'], ['x']],
  ['it joined from outside Kubernetes', ['a', 'b'], [member('b')], ['a', 'b'], []],
])(
  'a member that never started counts as deleted only if no remaining Node can be its host: %s',
  (_, before, started, after, deleted) => {
    const unstarted = silent('x', { name: '' });
    const { roster } = viewOf([unstarted], before);
    expect([...viewOf([unstarted, ...started], after, roster).deleted]).toEqual(deleted);
  },
);

test.each([
  ['only its name', { machineId: 'other', address: '192.0.2.9' }, undefined, undefined],
  ['its name and machine id', { machineId: 'm', address: '192.0.2.9' }, undefined, undefined],
  ['its name, machine id and address', { machineId: 'm', address: '192.0.2.2' }, undefined, ['b2']],
  ["its name and the manager's agent", { machineId: 'other' }, 'b', ['b2']],
])(
  'a restored roster matches a member to a new Node only if it is the same machine: the Node has %s',
  (_, facts, self, uids) => {
    const machine = { machineId: 'm', address: '192.0.2.2' };
    const bindings = threeNodes.bindings.map((each) => ({ ...each, ...machine }));
    const node = {
      uid: 'b2',
      isDraining: false,
      isOutOfService: false,
      isLeaving: false,
      ...facts,
    };
    const adopted = adoptRoster({ ...threeNodes, bindings }, new Map([['b', node]]), self);
    expect(adopted?.bindings.map(({ uid }) => uid)).toEqual(uids);
  },
);
