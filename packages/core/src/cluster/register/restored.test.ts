import { describe, expect, it } from 'vitest';
import { buildCheckpoint, type CheckpointBase } from '../../checkpoint/index.ts';
import { heldPrefixes } from '../../estate/index.ts';
import { certificateOf, proofOf, setOf } from '../../register/fixtures.ts';
import { enlistedRecord, guardianKey } from '../../register/index.ts';
import { adoptCheckpoint, computeBaseAt, currentCut } from '../../replica/checkpoints.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import {
  founder,
  grantedHolding,
  grantRecord,
  guardiansProof,
  network,
  pool,
  restoreProof,
  sealProof,
} from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';
import { sliceOf } from '../state/index.ts';
import { hasLostQuorum, signLostQuorumStatement } from './restored.ts';

const four = setOf(2, 'b', 'c', 'd', 'e');

/** A start that waits for its guardians. */
function waiting(): TestNode {
  const node = new TestNode({ past: { guardians: four } });
  node.start();
  return node;
}

describe("in a census, a node's register", () => {
  it('has lost its quorum if too few guardians remain besides the force-forgotten ones', () => {
    const turn = waiting().turn();
    expect([hasLostQuorum(turn, ['b']), hasLostQuorum(turn, ['b', 'c'])]).toEqual([false, true]);
  });

  it('cannot count departed or non-voting guardians towards its quorum', () => {
    const node = waiting();
    node.preload(sealProof('b'));
    const turn = node.turn();
    expect([hasLostQuorum(turn, []), hasLostQuorum(turn, ['c'])]).toEqual([false, true]);
    sliceOf(turn.state, 'register').register.abstaining.set(
      guardianKey({ member: 'c', store: 'sc' }),
      0,
    );
    expect(hasLostQuorum(turn, [])).toBe(true);
  });

  it('has its quorum counted among its latest guardians if they changed while the node was suspended', () => {
    const node = waiting();
    const next = setOf(3, 'd', 'e', 'f', 'g');
    const moved = certificateOf({ network, owner: founder, set: four, next });
    node.preload(guardiansProof(founder, four), proofOf(network, moved));
    const turn = node.turn();
    expect([hasLostQuorum(turn, ['b', 'c']), hasLostQuorum(turn, ['f', 'g'])]).toEqual([
      false,
      true,
    ]);
    expect(signLostQuorumStatement(turn).epoch).toBe(3);
  });

  it('cannot lose its quorum if it has no guardians', () => {
    expect(hasLostQuorum(bootedNode().turn(), ['b', 'c'])).toBe(false);
  });

  it('is reported as having lost its quorum in the last epoch that the node knows of', () => {
    expect(signLostQuorumStatement(waiting().turn())).toMatchObject({
      member: founder,
      epoch: 2,
      store: 'sa',
    });
    expect(signLostQuorumStatement(bootedNode().turn()).epoch).toBe(1);
  });

  it('is reported as having lost its quorum in the next epoch if the node was already enlisted for it', () => {
    const node = new TestNode({ past: { guardians: four } });
    const guardian = { member: founder, store: 'sa' };
    node.start({ acceptors: [enlistedRecord(founder, guardian, setOf(3, 'a', 'b', 'c'), four)] });
    expect(signLostQuorumStatement(node.turn()).epoch).toBe(3);
  });
});

describe('a register that a census returns to its owner', () => {
  /** The guardians that the node uses for its own register. */
  const keepersOf = (node: TestNode): unknown => node.turn().state.register.proposing?.proposer.set;

  /** A member of three whose two guardians besides itself are lost. */
  function left(): TestNode {
    const cluster = new TestCluster(['a', 'b', 'c']);
    cluster.down('b', 'c');
    return cluster.node('a');
  }

  it("moves to the owner's store with its holdings unchanged", () => {
    const node = left();
    const { holdings } = node;
    node.receiveGossip(restoreProof('a', 2, 'b'));
    expect([node.estate.guardians, node.holdings]).toEqual([setOf(3, 'a'), holdings]);
  });

  it('continues with a version above any that the lost guardians may have decided', () => {
    const node = left();
    node.receiveGossip(restoreProof('a', 2, 'b'));
    const { version = 0 } = node.turn().state.register.proposing?.proposer.current?.cell ?? {};
    expect(version).toBeGreaterThanOrEqual(3 * 2 ** 32);
  });

  it('completes the write that was waiting for a quorum', () => {
    const node = left();
    const ask = { type: 'request', pool: pool.name, length: 26, needed: true } as const;
    expect(node.receive('d', { ...ask, inCounter: 0 })).not.toContain('persist');
    expect(node.receiveGossip(restoreProof('a', 2, 'b')).join()).toContain('d: grant 1');
  });

  it('drops space that other members have acquired meanwhile', () => {
    const node = left();
    node.receiveGossip(grantRecord('10.0.0.128/25', 'z'));
    expect(node.holdings).toContain('10.0.0.128/25 reserve');
    node.receiveGossip(restoreProof('a', 2, 'b'));
    expect(node.holdings).not.toContain('10.0.0.128/25 reserve');
  });

  it('keeps the remainder of a holding that was granted in part', () => {
    const node = left();
    node.receiveGossip(grantRecord('10.0.0.128/26', 'z'));
    node.receiveGossip(restoreProof('a', 2, 'b'));
    expect(node.holdings).toContain('10.0.0.192/26 reserve');
    expect(node.holdings.join()).not.toContain('10.0.0.128/');
  });

  it('keeps an accepted but unpublished grant, although the view still assigns it to the donor', () => {
    const holdings = [grantedHolding(grantRecord('10.0.4.0/26', 'b'))];
    const node = new TestNode({ member: 'b', past: { guardians: setOf(2, 'c', 'd'), holdings } });
    node.start();
    node.receiveGossip(restoreProof('b', 2, 'c'));
    expect(node.holdings).toEqual(['10.0.4.0/26 committed']);
  });

  describe('after a checkpoint', () => {
    const accepted = grantRecord('10.0.4.0/24', 'b');

    /** What `b` keeps of the accepted prefix, if the checkpoint was made from these records. */
    function keptAfter(...records: (typeof accepted)[]) {
      const past = { guardians: setOf(2, 'c', 'd'), holdings: [grantedHolding(accepted)] };
      const node = new TestNode({ member: 'b', past });
      node.preload(...records);
      const base = computeBaseAt(node.replica, currentCut(node.replica)) as CheckpointBase;
      adoptCheckpoint(node.replica, buildCheckpoint(base, 1, new Map()));
      node.start();
      node.receiveGossip(restoreProof('b', 2, 'c'));
      expect(node.estate.guardians.epoch).toBe(3);
      return heldPrefixes(node.estate).map(({ prefix }) => prefix);
    }

    it('drops a holding whose record the checkpoint has removed', () => {
      expect(keptAfter(accepted, grantRecord('10.0.4.0/24', 'z', accepted.body))).toEqual([]);
    });

    it('keeps the part that no other member has taken', () => {
      const half = grantRecord('10.0.4.0/25', 'z', accepted.body);
      expect(keptAfter(accepted, half)).toEqual(['10.0.4.128/25']);
    });

    it('keeps a holding whose record is unpublished', () => {
      expect(keptAfter(grantRecord('10.0.5.0/24', 'z'))).toEqual(['10.0.4.0/24']);
    });
  });

  it('stays with its guardians if it has since moved to a later epoch', () => {
    const node = new TestCluster(['a', 'b', 'c', 'd']).node('a');
    node.receiveGossip(restoreProof('a', 1, 'b'));
    expect(keepersOf(node)).toEqual(setOf(3, 'a', 'b', 'c', 'd'));
  });

  it('stays with its guardians if the override names another store of the owner', () => {
    const node = left();
    node.receiveGossip(restoreProof('a', 2, 'b', 'older'));
    expect(keepersOf(node)).toEqual(setOf(2, 'a', 'b', 'c'));
  });

  it('is restored only once, and later steps leave it alone', () => {
    const node = left();
    node.receiveGossip(restoreProof('a', 2, 'b'));
    const { register } = node;
    node.advance(1);
    expect(node.register).toBe(register);
  });

  it('lets a node boot that was waiting for its lost guardians', () => {
    const node = waiting();
    node.receiveGossip(restoreProof(founder, 2, 'b'));
    expect([node.isBooted, node.blocks]).toEqual([true, ['10.0.0.0/26 open']]);
  });
});
