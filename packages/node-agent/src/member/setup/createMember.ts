/** Creates a member's key, register and database together, for `init` and for a first `join`. */
import { ok, type Result } from '@hedgerow/core';
import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import type { SignedEntry } from '@hedgerow/core/internal/entries';
import { firstEstate } from '@hedgerow/core/internal/estate';
import {
  encodeGenesis,
  type Genesis,
  genesisHoldings,
  genesisRecords,
  networkIdOf,
} from '@hedgerow/core/internal/membership';
import type { Versioned } from '@hedgerow/core/internal/register';
import { createLedger, createYjsReplica } from '@hedgerow/core/internal/replica';
import { type AgentKey, signerOf, verify } from '../identity/keys/index.ts';
import {
  checkStateDirUnused,
  createState,
  deletePreparedKey,
  type NewStoreContents,
  newStoreId,
  openState,
} from '../store/index.ts';

/** A newly created member. */
export interface Born {
  readonly member: MemberId;
  readonly network: NetworkId;
}

/** The data about its cluster with which a new member is created. @internal */
export interface NewMemberData {
  readonly genesis: Genesis;
  readonly psk: Uint8Array;
  /** The multiaddrs at which the new member can dial existing members. */
  readonly dial: readonly string[];
  /** The first entries of the member's log: its proof of membership or, for a founder, its fence statements. */
  readonly proof: readonly SignedEntry[];
  /** True if the proof marks the member as ephemeral. */
  readonly ephemeral?: boolean;
}

/** Creates the state of a new member. A failure leaves nothing behind. @internal */
export function createMember(
  stateDir: string,
  key: AgentKey,
  { genesis, psk, dial, proof, ephemeral = false }: NewMemberData,
): Result<Born> {
  const { member } = key;
  const network = networkIdOf(genesis);
  const estate = firstEstate(member, genesisHoldings(genesis, member));
  const register: Versioned = {
    ballot: { counter: 0, proposer: member, bootNonce: '' },
    estate,
  };
  const storeId = newStoreId();
  const contents: NewStoreContents = {
    member,
    network,
    genesis: encodeGenesis(genesis),
    psk,
    bootstrap: dial,
    storeId,
    register,
    updates: proof.length === 0 ? [] : [initialUpdate(genesis, key, storeId, proof)],
    ephemeral,
  };
  const created = createState(stateDir, key, contents);
  if (!created.ok) return created;
  deletePreparedKey(stateDir);
  return ok({ member, network });
}

/** The member that was made in this state directory, or undefined where none was. Codes: those of `openState`. */
export function readExistingMember(stateDir: string): Result<Born | undefined> {
  if (checkStateDirUnused(stateDir).ok) return ok(undefined);
  const state = openState(stateDir);
  if (!state.ok) return state;
  const { key, store } = state.value;
  const { network } = store.identity;
  store.close();
  return ok({ member: key.member, network });
}

/** The first update of a member's log. It carries the proof of membership, without which others reject the rest. */
function initialUpdate(
  genesis: Genesis,
  key: AgentKey,
  storeId: string,
  proof: readonly SignedEntry[],
): Uint8Array {
  const network = networkIdOf(genesis);
  const ledger = createLedger({ network, roots: genesisRecords(genesis), verify, trust: genesis });
  const replica = createYjsReplica({ network, signer: signerOf(key), storeId, verify, ledger });
  const update = replica.prepare(proof);
  if (update instanceof Uint8Array) return update;
  throw new Error('the proof of membership is not a valid update');
}
