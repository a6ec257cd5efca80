/** Builds replicas for the test cluster of `testEntries`. */
import { type CheckpointBase, Tombstones } from '../../checkpoint/index.ts';
import { fakeVerify } from '../../crypto/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { genesisRecords } from '../../membership/genesis.ts';
import { adoptCheckpoint, computeBaseAt, currentCut } from '../../replica/checkpoints.ts';
import { createLedger, createPlainReplica, type PlainReplica } from '../../replica/index.ts';
import { genesis, network } from './testEntries.ts';

/** Creates an empty replica for a member of the test cluster. */
export function emptyReplica(member: MemberId): PlainReplica {
  const verify = fakeVerify;
  const roots = genesisRecords(genesis);
  const ledger = createLedger({ network, roots, verify, trust: genesis });
  return createPlainReplica({ network, member, storeId: `s${member}`, verify, ledger });
}

/**
 * Moves a replica to a checkpoint that covers all its entries, without votes. The checkpoint claims this generation and
 * these tombstones.
 */
export function moveToGeneration(
  replica: PlainReplica,
  generation: number,
  retired: readonly MemberId[] = [],
): void {
  const tombstones = new Tombstones().with(retired);
  const base = {
    ...(computeBaseAt(replica, currentCut(replica)) as CheckpointBase),
    generation,
    tombstones,
  };
  const id = generation.toString(16).padStart(64, '0');
  const decision = { round: 1, votes: new Map(), bytes: new Uint8Array() };
  adoptCheckpoint(replica, { id, generation, base, ...decision });
}
