import { expect, test } from 'vitest';
import type { PeerStatus } from '../../contract/status.ts';
import type { ForgetHistory } from '../../member/forgetting/policy.ts';
import type { NodeFacts } from '../client/index.ts';
import { type DepartureDecision, decideDepartures, type NodeObservation } from './decide.ts';

const day = 24 * 3_600_000;
const here: NodeFacts = {
  uid: '',
  machineId: '',
  isDraining: false,
  isOutOfService: false,
  isLeaving: false,
};
const nothing: ForgetHistory = { gone: {}, forgotten: {} };

function peer(name: string, more: Partial<PeerStatus> = {}): PeerStatus {
  return { member: `12D3KooW-id-of-${name}`, name, connected: false, lastHeardMs: null, ...more };
}

/** One controller in a cluster of these members, whose Nodes come and go. */
function controller(...members: readonly PeerStatus[]) {
  const peers = [...members];
  const nodes = new Map<string, NodeFacts>();
  for (const name of ['me', ...peers.map((each) => each.name)]) nodes.set(name, here);
  let memory = nothing;
  const look = (elapsedMs: number, more: Partial<NodeObservation> = {}): DepartureDecision => {
    const status = { name: 'me', peers };
    const decision = decideDepartures(memory, {
      nodes,
      status,
      elapsedMs,
      forgetAfterMs: day,
      ...more,
    });
    memory = decision.memory;
    return decision;
  };
  const forgets = (...given: Parameters<typeof look>): readonly string[] =>
    look(...given).forget.map(({ name }) => name);
  return { peers, nodes, look, forgets };
}

test("the controller orders a forget once a member's Node has been gone for a day, and repeats it unless the Node returns", () => {
  const { nodes, forgets } = controller(peer('a'), peer('b'));
  expect(forgets(0)).toEqual([]);
  nodes.delete('a');
  expect(forgets(day - 1000)).toEqual([]);
  expect(forgets(2000)).toEqual(['a']);
  expect(forgets(2000)).toEqual(['a']);
  nodes.set('a', here);
  expect(forgets(2000)).toEqual([]);
});

test('the controller forgets no member that is reachable, never had a Node, or shares its name', () => {
  const heard = [peer('a', { connected: true }), peer('b', { lastHeardMs: 60_000 })];
  const alike = [peer('c'), peer('c', { member: 'another' })];
  const { nodes, look, forgets } = controller(...heard, ...alike, peer('edge'));
  nodes.delete('edge');
  look(0);
  for (const name of ['a', 'b', 'c']) nodes.delete(name);
  expect(forgets(9 * day)).toEqual([]);
  expect(look(0).problems.join()).toMatch(/^two hosts are named c: .*with the id/);
});

test("the controller's wait before a forget restarts if the member was reachable meanwhile", () => {
  const { peers, nodes, look, forgets } = controller(peer('a'));
  look(0);
  nodes.delete('a');
  look(day - 1000);
  peers[0] = peer('a', { connected: true });
  look(1000);
  peers[0] = peer('a', { lastHeardMs: 200_000 });
  expect(forgets(day - 1000)).toEqual([]);
  expect(forgets(1000)).toEqual(['a']);
});

test('the controller immediately forgets a member whose Node has the out-of-service taint, unless it is reachable', () => {
  const { nodes, forgets } = controller(peer('a'), peer('b', { connected: true }));
  for (const name of ['a', 'b']) nodes.set(name, { ...here, isOutOfService: true });
  expect(forgets(0)).toEqual(['a']);
});

test.each([
  [5, 1],
  [39, 4],
])(
  'of %i members without Nodes, the controller forgets %i in an hour, starting with the one missing longest',
  (count, most) => {
    const peers = Array.from({ length: count }, (_, at) => peer(`n${at}`));
    const { nodes, look, forgets } = controller(...peers);
    look(0);
    nodes.delete('n4');
    look(1000);
    for (const { name } of peers) nodes.delete(name);
    const first = forgets(day);
    expect(first).toHaveLength(most);
    expect(first[0]).toBe('n4');
    expect(forgets(3_500_000)).toEqual(first);
    expect(forgets(200_000)).toHaveLength(most);
  },
);

test('the controller orders a member to leave if its Node requests that and the member is connected', () => {
  const { nodes, look } = controller(peer('a', { connected: true }), peer('b'));
  for (const name of ['a', 'b']) nodes.set(name, { ...here, isLeaving: true });
  expect(look(0).leave.map(({ name }) => name)).toEqual(['a']);
  expect(look(0).shouldSelfLeave).toBe(false);
  nodes.set('me', { ...here, isLeaving: true });
  expect(look(0).shouldSelfLeave).toBe(true);
});

test('the controller forgets no member if its own Node is not listed, as in another Kubernetes cluster', () => {
  const { nodes, look } = controller(peer('a'));
  look(0);
  nodes.clear();
  const { forget, problems } = look(9 * day);
  expect([forget, problems]).toEqual([[], [expect.stringContaining("has this agent's name, me")]]);
});

test('of two members with one name, the replaced one is forgotten', () => {
  const { look } = controller(peer('a'), peer('a', { member: 'replaced' }));
  const deleted = new Set(['replaced']);
  look(0, { deleted });
  expect(look(day, { deleted })).toMatchObject({ forget: [{ member: 'replaced' }], problems: [] });
});
