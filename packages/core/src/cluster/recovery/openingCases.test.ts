import { expect, it } from 'vitest';
import type { Estate } from '../../estate/index.ts';
import { certificateOf, proofOf, setOf } from '../../register/fixtures.ts';
import { type AcceptorRecord, bornRecord } from '../../register/index.ts';
import { registerRules } from '../guarding/index.ts';
import {
  announcements,
  grantRecord,
  guardiansProof,
  network,
  sealProof,
} from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';
import { sliceOf } from '../state/index.ts';
import { dropRecovery, restartRecovery, startRecovery } from './cases.ts';
import { checkGuardedRegisters } from './checkGuarded.ts';
import { advanceRecoveries } from './rounds.ts';
import { decidedCell, openCase, openCaseKind, owner } from './testCase.ts';

const tuning = { heartbeatMs: 1_000, reclaimMs: 10_000 };
const set = setOf(2, 'a', 'h', 'i');

function grantTo(to: string): Partial<Estate> {
  return { out: { [to]: 1 }, outbox: [{ to, counter: 1, record: grantRecord('10.0.1.0/26', to) }] };
}

/** A running guardian that stores this estate of the owner. */
function guardian(estate: Partial<Estate>, more: Partial<AcceptorRecord<Estate>> = {}): TestNode {
  const node = new TestNode({ tuning });
  const record = bornRecord(
    registerRules(node.turn()),
    owner,
    { member: 'a', store: 'sa' },
    decidedCell(estate).cell,
    set.epoch,
  );
  node.preload(guardiansProof(owner, set));
  node.start({ isAlone: true, acceptors: [{ ...record, set, ...more }] });
  return node;
}

/** The kind of case that the node opens for the owner after so many more heartbeats. */
function caseAfter(node: TestNode, heartbeats: number): string | undefined {
  node.clock.nowMs += heartbeats * tuning.heartbeatMs;
  dropRecovery(node.turn());
  checkGuardedRegisters(node.turn());
  return openCaseKind(node.turn());
}

it('a guardian opens no more recovery cases for a silent owner once a later epoch is proven that has other guardians', () => {
  const node = guardian(grantTo('a'));
  expect(caseAfter(node, 5)).toBe('collect');
  node.preload(
    proofOf(network, certificateOf({ network, owner, set, next: setOf(3, 'h', 'i', 'j') })),
  );
  expect(caseAfter(node, 1)).toBe(undefined);
});

it('a guardian that has stopped voting opens a recovery case for a silent owner only once per reclaim delay', () => {
  const node = guardian(grantTo('a'), { abstains: 'rolled back' });
  expect([caseAfter(node, 10), caseAfter(node, 5)]).toEqual(['collect', undefined]);
});

it('a guardian opens a recovery case when the replicated set proves a seal that its own copy lacks', () => {
  const node = guardian({});
  expect(caseAfter(node, 10)).toBe(undefined);
  node.preload(sealProof(owner));
  expect(caseAfter(node, 10)).toBe('settle');
});

it('a guardian whose copy holds an unpublished seal opens a recovery case, although the owner is in contact', () => {
  expect(caseAfter(guardian(grantTo('a')), 0)).toBe(undefined);
  expect(caseAfter(guardian({ ...grantTo('a'), sealed: true }), 0)).toBe('collect');
});

it('a guardian that reaches few members still settles the grants of a dead owner', () => {
  const node = guardian(grantTo('z'));
  node.preload(...announcements('a', 'h', 'i', owner), sealProof('z'));
  expect([caseAfter(node, 5), caseAfter(node, 5)]).toEqual([undefined, 'settle']);
});

it('a donor reads the register of a dead recipient once per reclaim delay', () => {
  const node = bootedNode({ tuning, past: grantTo(owner) });
  node.preload(guardiansProof(owner, set));
  expect([10, 5, 5].map((each) => caseAfter(node, each))).toEqual(['lookUp', undefined, 'lookUp']);
});

it('a node attaches a signed order to a forget that it forwards to a guardian', () => {
  const node = bootedNode();
  node.preload(guardiansProof(owner, setOf(2, 'h', 'i', 'j')));
  startRecovery(node.turn(), owner, 'forget');
  openCase(node.turn(), 'forget');
  expect(sliceOf(node.turn().state, 'recovery').forwardedRequests.get(owner)?.order).toBeDefined();
});

it('a forget keeps its options when this node stops being a guardian', () => {
  const node = guardian({});
  const { recoveries, forwardedRequests } = sliceOf(node.turn().state, 'recovery');
  const options = { now: true, releaseDurable: 2 };
  startRecovery(node.turn(), owner, 'forget', { ...options, anyway: true });
  const recovery = recoveries.get(owner);
  if (recovery === undefined) throw new Error('no case was opened');
  recovery.operators.add('a');
  node.preload(
    proofOf(network, certificateOf({ network, owner, set, next: setOf(3, 'h', 'i', 'j') })),
  );
  restartRecovery(node.turn(), recovery);
  node.clock.nowMs = recovery.nextAtMs ?? 0;
  advanceRecoveries(node.turn());
  expect(forwardedRequests.get(owner)).toMatchObject(options);
});
