import { describe, expect, it } from 'vitest';
import { setOf } from '../../register/fixtures.ts';
import { bornRecord } from '../../register/index.ts';
import type { Message } from '../contract/index.ts';
import { defaultTuning } from '../contract/index.ts';
import { registerRules } from '../guarding/index.ts';
import { initialCell } from '../proposing/index.ts';
import { alarmsOf, areBlocksConfirmed, waitingOf } from '../reducer/report.ts';
import {
  announcements,
  grantRecord,
  guardiansProof,
  network,
  sealProof,
} from '../reducer/testEntries.ts';
import { TestNode } from '../reducer/testNode.ts';

type About = Extract<Message, { type: 'hello' }>['about'];

/** A `hello` with what its sender knows about the receiver. */
function hello(about: Partial<About> = {}): Message {
  const told = { epoch: 0, taken: 0, given: 0, ...about };
  return { type: 'hello', network, bootNonce: 'n', hash: '', about: told };
}

/** A member that has run before and knows these members. */
function before(...members: readonly string[]): TestNode {
  const node = new TestNode({ past: { bootNonce: 'start0', out: { b: 2 } } });
  node.preload(...announcements('a', ...members));
  return node;
}

describe('a starting node without guardians', () => {
  it('boots at once if it has never run and knows no other member', () => {
    const node = new TestNode();
    expect(node.start()).toEqual(['persist', 'persist', 'publishBlock 10.0.0.0/26']);
    expect(node.isBooted).toBe(true);
  });

  it('first listens for peers for 2 s if it has run before and knows no other member', () => {
    const node = before();
    expect(node.start()).toEqual([]);
    expect(node.advance(1_999)).toEqual([]);
    node.advance(1);
    expect(node.isBooted).toBe(true);
  });

  it('asks to be woken exactly when it should stop listening for peers, whenever its last input came', () => {
    const node = before();
    const endMs = node.clock.nowMs + defaultTuning.listenMs;
    node.start();
    node.advance(defaultTuning.listenMs - 300);
    expect(node.turn().state.wakeAtMs).toBe(endMs);
  });

  it('waits indefinitely for a hello if it knows other members', () => {
    const node = before('b');
    node.start();
    expect(node.advance(3_600_000)).toEqual([]);
    expect(node.isBooted).toBe(false);
    node.receive('b', hello({ taken: 2 }));
    expect(node.isBooted).toBe(true);
  });

  it('asks for a hello at each heartbeat until it gets one', () => {
    const node = before('b', 'c');
    node.start();
    node.connect('b');
    expect(node.advance(defaultTuning.heartbeatMs)).toContain('b: hello');
    expect(node.advance(defaultTuning.heartbeatMs)).toContain('b: hello');
    node.receive('b', hello({ taken: 2 }));
    expect(node.isBooted).toBe(true);
    expect(node.advance(3 * defaultTuning.heartbeatMs)).not.toContain('b: hello');
  });

  it('replies once to a hello that asks for a reply, and not to an ordinary hello', () => {
    const node = new TestNode();
    node.preload(...announcements('b'));
    node.start();
    node.connect('b');
    expect(node.receive('b', hello())).not.toContain('b: hello');
    const asks = { ...hello(), asks: true } as Message;
    expect(node.receive('b', asks).filter((each) => each === 'b: hello')).toHaveLength(1);
  });

  it('closes its blocks when a proof shows that its register has guardians, which means a rollback', () => {
    const node = new TestNode();
    node.start();
    expect(node.blocks).toEqual(['10.0.0.0/26 open']);
    node.receiveGossip(guardiansProof(node.member, setOf(2, 'g', 'h', 'i')));
    expect([node.isBooted, node.blocks]).toEqual([false, ['10.0.0.0/26 closed']]);
    expect(areBlocksConfirmed(node.turn().state)).toBe(true);
  });

  it.each([
    ['more grants accepted from it', { taken: 3 }],
    ['more grants acknowledged by it', { given: 1 }],
  ])('waits, and says why, if a peer reports %s than it knows of', (_what, about) => {
    const node = before('b', 'c');
    node.start();
    node.receive('b', hello(about));
    node.receive('c', hello());
    expect([node.isBooted, node.isQuarantined, node.alarms]).toEqual([false, false, []]);
    const [waiting] = waitingOf(node.turn().state, node.turn().env);
    expect(waiting).toMatchObject({ code: 'start', cause: 'doubted', args: { members: ['b'] } });
    node.receive('b', hello({ taken: 2 }));
    expect(node.isBooted).toBe(false);
    node.advance(2_000);
    expect(node.isBooted).toBe(true);
  });

  it('enters quarantine once the set shows that it granted space that its disk still lists', () => {
    const node = before('b');
    node.start();
    node.receive('b', hello({ taken: 3 }));
    expect(node.receiveGossip(grantRecord('10.0.4.0/26', 'b'))).toContain('alarm rolled-back');
    expect([node.isBooted, node.isQuarantined]).toEqual([false, true]);
  });

  it('raises the clone alarm if a connected member never sends it a hello', () => {
    const node = before('b');
    node.start();
    const told = (): string =>
      [...alarmsOf(node.turn().state), ...waitingOf(node.turn().state, node.turn().env)]
        .map(({ code, cause }) => `${code}: ${cause}`)
        .join();
    expect(told()).toBe('start: confirmation');
    node.applyRaw({ type: 'connected', peer: 'b' });
    expect(told()).not.toMatch(/clone/);
    for (let beats = 0; beats < 5; beats += 1) node.advance(defaultTuning.heartbeatMs * 1.1);
    expect(told()).toBe('clone: no-hello,start: no-hello');
    node.receive('b', hello({ taken: 2 }));
    expect(told()).not.toMatch(/no-hello|confirmation/);
  });

  it('keeps waiting if a peer reports that it has guardians, and reads from them once they are proven', () => {
    const node = before('b');
    node.start();
    node.receive('b', hello({ epoch: 2 }));
    expect(node.isBooted).toBe(false);
    const asked = node.receiveGossip(guardiansProof('a', setOf(2, 'b', 'c', 'd')));
    expect(asked.slice(0, 3)).toEqual(['b: prepare', 'c: prepare', 'd: prepare']);
    expect(node.isBooted).toBe(false);
  });

  it('does not wait for other members with --alone', () => {
    const node = before('b');
    node.start({ isAlone: true });
    expect(node.isBooted).toBe(true);
  });

  it('writes nothing to its register before a peer confirms it, not even an acknowledgement', () => {
    const outbox = [{ to: 'b', counter: 1, record: grantRecord('10.0.1.0/26', 'b') }];
    const node = new TestNode({ past: { bootNonce: 'start0', out: { b: 1 }, outbox } });
    node.preload(...announcements('a', 'b'));
    node.start();
    node.receive('b', { type: 'ack', counter: 1 });
    expect(node.estate.outbox).toEqual(outbox);
    node.receive('b', hello({ taken: 1 }));
    expect(node.estate.outbox).toEqual([]);
  });
});

describe('a starting node with guardians', () => {
  it("reads its register from them, and does not boot on another member's hello", () => {
    const node = new TestNode({ past: { guardians: setOf(2, 'b', 'c', 'd') } });
    node.preload(...announcements('a', 'b', 'c', 'd', 'e'));
    expect(node.start()).toEqual(['b: prepare', 'c: prepare', 'd: prepare']);
    node.receive('e', hello());
    expect(node.isBooted).toBe(false);
  });
});

describe('a starting node closes its blocks and raises an alarm', () => {
  const found = [{ pool: 'default', prefix: '10.0.0.0/26', used: 3 }] as const;

  it('if its disk may be a copy', () => {
    const node = new TestNode();
    const did = node.start({ found, suspicion: 'the machine id is another' });
    expect(did.slice(0, 2)).toEqual(['closeBlock 10.0.0.0/26', 'alarm clone']);
    expect([node.isBooted, node.isQuarantined]).toEqual([false, true]);
  });

  it('if its register is sealed', () => {
    const node = new TestNode({ past: { sealed: true, holdings: [] } });
    expect(node.start({ found })).toEqual(['closeBlock 10.0.0.0/26', 'alarm forgotten']);
  });

  it('without waiting for its guardians if the replicated set proves that it was forgotten', () => {
    const node = new TestNode({ past: { guardians: setOf(2, 'b', 'c', 'd') } });
    node.preload(sealProof('a'));
    const did = node.start({ found });
    expect(did.slice(-2)).toEqual(['closeBlock 10.0.0.0/26', 'alarm forgotten']);
  });
});

describe('blocks that a starting agent finds in the run directory', () => {
  const found = [{ pool: 'default', prefix: '10.0.0.0/26', used: 3 }] as const;

  it('keep serving containers until the guardians have answered', () => {
    const node = new TestNode({ past: { guardians: setOf(2, 'b', 'c', 'd'), holdings: [] } });
    expect(node.start({ found })).toEqual(['b: prepare', 'c: prepare', 'd: prepare']);
  });

  it('are closed at once where it is certain that they belong to others', () => {
    const node = new TestNode({ member: 'b' });
    expect(node.start({ found }).slice(0, 3)).toEqual([
      'closeBlock 10.0.0.0/26',
      'withdrawBlock 10.0.0.0/26',
      'alarm strays',
    ]);
  });
});

it('a node whose disk dates from just before its first change of guardians completes its start only once another member confirms it', () => {
  const node = before('b');
  const guardian = { member: 'a', store: 'sa' };
  node.start({
    acceptors: [bornRecord(registerRules(node.turn()), 'a', guardian, initialCell(node.register))],
  });
  node.advance(60_000);
  expect([node.isBooted, node.blocks]).toEqual([false, []]);
  node.receive('b', hello({ taken: 2 }));
  expect(node.isBooted).toBe(true);
});

it('a starting node without a quorum still compares its replicated set with its peers', () => {
  const node = new TestNode({ past: { guardians: setOf(2, 'b', 'c', 'd') } });
  node.start();
  node.connect('b');
  expect(node.advance(2 * defaultTuning.syncMs)).toContain('b: syncHash');
  expect(node.isBooted).toBe(false);
});
