/**
 * Checks that checkpoints preserve ownership and membership, never fork, and cannot be forged (invariants S15 to S18).
 */

import { equalBytes } from '../../crypto/index.ts';
import { guardianSetText } from '../../register/quorum.ts';
import { isRetired } from '../../replica/checkpoints.ts';
import type { Replica } from '../../replica/types.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { poolsFingerprint } from './convergence.ts';

/**
 * What a node has derived from the replicated set. A checkpoint or a restart replaces these objects, so the old ones
 * still show what the node knew just before.
 */
type DerivedState = Pick<Replica, 'view' | 'registers' | 'admissions' | 'pools'>;

/** What each node knows, and what it knew before its latest checkpoint or restart. */
class DerivedStateTracker {
  readonly before = new Map<Machine, DerivedState>();
  private readonly current = new Map<Machine, DerivedState>();

  /** Call it after each step. True if that step replaced the node's knowledge. */
  isReplaced(node: Machine): boolean {
    const { replica } = node;
    const last = this.current.get(node);
    if (replica === undefined || last?.view === replica.view) return false;
    const { view, registers, admissions, pools } = replica;
    this.current.set(node, { view, registers, admissions, pools });
    if (last !== undefined) this.before.set(node, last);
    return last !== undefined;
  }
}

/** Checks that switching to a checkpoint does not change a node's view, members, guardians or pools (S15). */
export function checkpointPreservesState(): Checker {
  const tracker = new DerivedStateTracker();
  /** For each checkpoint, the keys that existed when the first node took it. */
  const keysByCheckpoint = new Map<string, readonly string[]>();
  return {
    invariant: 'S15',
    says: 'a checkpoint that a node recomputed changes neither its view, its living members nor their guardians',
    stepped: (node) => void tracker.isReplaced(node),
    checkpoint(node, { generation, id, isChecked }) {
      const { replica, cluster, name } = node;
      const olderKeys = keysByCheckpoint.get(id) ?? cluster.nodes.map(({ member }) => member);
      keysByCheckpoint.set(id, olderKeys);
      const before = tracker.before.get(node);
      if (!isChecked || cluster.liars.size > 0 || !before || !replica) return undefined;
      const admittedTooLate = livingMembers(before).filter(
        (member) => !olderKeys.includes(member) && hasRetiredSponsor(before, replica, member),
      );
      if (admittedTooLate.length > 0) cluster.excuse('S15', 'a node admitted by a retired sponsor');
      const difference = describeDifference(before, replica, admittedTooLate);
      if (difference === 'the pools' && isRetired(replica, node.member))
        return void cluster.excuse('S15', 'a retired node drops its own log');
      return difference && `checkpoint ${generation} changes ${difference} on ${name}`;
    },
  };
}

function hasRetiredSponsor(before: DerivedState, after: Replica, member: string): boolean {
  const sponsor = before.admissions.standing(member)?.by;
  return sponsor !== undefined && isRetired(after, sponsor);
}

/** Names what differs, except that the members in `mayDrop` may have lost their admission. */
function describeDifference(
  before: DerivedState,
  after: DerivedState,
  mayDrop: readonly string[],
): string | undefined {
  if (!equalBytes(before.view.canonicalBytes(), after.view.canonicalBytes())) return 'the view';
  const livingAfter = livingMembers(after);
  const livingBefore = livingMembers(before).filter(
    (member) => livingAfter.includes(member) || !mayDrop.includes(member),
  );
  if (livingBefore.join() !== livingAfter.join())
    return `the living members from [${livingBefore}] to [${livingAfter}]`;
  const changedMember = livingBefore.find(
    (member) => guardiansOf(before, member) !== guardiansOf(after, member),
  );
  if (changedMember !== undefined) return `the guardians of ${changedMember}`;
  return poolsFingerprint(before) === poolsFingerprint(after) ? undefined : 'the pools';
}

function livingMembers({ admissions, registers }: DerivedState): readonly string[] {
  return admissions.members().filter((member) => !registers.isGone(member));
}

function guardiansOf({ registers }: DerivedState, member: string): string | undefined {
  const set = registers.latest(member);
  return set && guardianSetText(set);
}

/** Checks that a node which knows of a member's removal keeps that knowledge, unless its disk loses writes (S16). */
export function removalsArePermanent(): Checker {
  const tracker = new DerivedStateTracker();
  const removalsByNode = new Map<
    Machine,
    { readonly diskLosses: number; readonly ended: Set<string> }
  >();
  return {
    invariant: 'S16',
    says: 'no node counts a key as living that it once knew as ended or revoked',
    stepped(node) {
      const { replica, cluster, memory, name } = node;
      if (replica === undefined) return undefined;
      const isReplaced = tracker.isReplaced(node);
      const knownRemovals = removalsByNode.get(node);
      if (knownRemovals?.diskLosses !== memory.losses) {
        removalsByNode.set(node, { diskLosses: memory.losses, ended: new Set() });
        return undefined;
      }
      if (replica.checkpoint === undefined) return undefined;
      const before = isReplaced ? tracker.before.get(node) : undefined;
      if (before !== undefined) {
        for (const { member } of cluster.nodes)
          if (isDepartedOrRevoked(before, member)) knownRemovals.ended.add(member);
      }
      for (const member of knownRemovals.ended) {
        if (replica.admissions.isAdmitted(member) && !replica.registers.isGone(member))
          return `${name} counts ${member} as living, although it knew of its end`;
      }
      return undefined;
    },
  };
}

function isDepartedOrRevoked({ admissions, registers }: DerivedState, member: string): boolean {
  return registers.isGone(member) || admissions.isRevoked(member);
}

/**
 * Checks that honest nodes never take two checkpoints of one generation (S17). Any two quorums share two voters, so a
 * fork needs two members that are Byzantine or lose their votes.
 */
export function noCheckpointFork(): Checker {
  const adoptedByGeneration = new Map<number, { id: string; member: string; name: string }[]>();
  return {
    invariant: 'S17',
    says: 'honest nodes never take two checkpoints of one generation',
    checkpoint({ cluster, member, name, replica }, { generation, id }) {
      if (cluster.liars.has(member)) return undefined;
      const adoptions = adoptedByGeneration.get(generation) ?? [];
      adoptedByGeneration.set(generation, adoptions);
      adoptions.push({ id, member, name });
      // A force-forget undoes a checkpoint that only the named members took.
      const rivals = adoptions.filter((each) => each.id !== id);
      if (rivals.length === 0) return undefined;
      const other = rivals.find((each) => !replica?.registers.isOverridden(each.member));
      if (other === undefined)
        return void cluster.excuse('S17', 'a change that only force-forgotten members knew');
      return `${name} takes checkpoint ${id.slice(0, 8)} of generation ${generation}, and ${other.name} took ${other.id.slice(0, 8)}`;
    },
  };
}

/**
 * Checks that one Byzantine member cannot make others accept a forged checkpoint (S18). The simulator's fault events
 * record the ids of the checkpoints that they forge.
 */
export function noForgedCheckpoint(): Checker {
  return {
    invariant: 'S18',
    says: 'no honest node supports or takes a false checkpoint',
    stepped({ cluster, replica, member, name }, { type }) {
      if (type !== 'persisted' || cluster.checkpoints === undefined) return undefined;
      const { forged, liars } = cluster.checkpoints;
      if (forged.size === 0 || liars.has(member)) return undefined;
      const proposals = replica?.proposals?.all() ?? [];
      const forgedProposal = proposals.find(
        ({ id, supporters }) => forged.has(id) && supporters.has(member),
      );
      return forgedProposal && `${name} supports the false base ${forgedProposal.id.slice(0, 8)}`;
    },
    checkpoint({ cluster, name }, { id }) {
      if (!cluster.checkpoints?.forged.has(id)) return undefined;
      return `${name} takes the false checkpoint ${id.slice(0, 8)}`;
    },
  };
}
