// The synthetic members of a cluster that is due for its first checkpoint.
import { randomBytes } from 'node:crypto';
import { encodeEntry, entryId, type SignedEntry } from '../../packages/core/src/entries/index.ts';
import { must } from '../../packages/core/src/index.ts';
import { genesisRecords } from '../../packages/core/src/membership/index.ts';
import { featureLevel, signLevel } from '../../packages/core/src/membership/levels.ts';
import {
  clientIdOf,
  positionKey,
  wrapInEnvelope,
} from '../../packages/core/src/replica/envelope.ts';
import {
  createLedger,
  createYjsReplica,
  type YjsReplica,
} from '../../packages/core/src/replica/index.ts';
import { encodeUpdate } from '../../packages/core/src/replica/wire.ts';
import { keyFromSeed, signerOf } from '../../packages/node-agent/src/member/identity/keys/index.ts';
import { storedGenesis } from '../../packages/node-agent/src/member/runtime/storedSet.ts';
import type { OpenedState } from '../../packages/node-agent/src/member/store/index.ts';
import { joinEntries, type SyntheticMember } from '../synthetic.ts';

/** The length of a synthetic member's log once it has joined. */
export const logLengthAfterJoin = 5;

export interface Voters {
  readonly founder: OpenedState;
  readonly network: string;
  readonly members: readonly SyntheticMember[];
  /** The logs of the founder and of the synthetic members. */
  readonly updates: readonly Uint8Array[];
}

/** Creates `count` members. */
export function createVoters(founder: OpenedState, count: number): Voters {
  const { network } = founder.store.identity;
  const { estate } = must(founder.store.loadRegister());
  const members: SyntheticMember[] = [];
  while (members.length < count) {
    const signer = signerOf(keyFromSeed(randomBytes(32)));
    const store = randomBytes(founder.store.storeId.length / 2).toString('hex');
    members.push({ member: signer.member, store, signer });
  }
  const logs = members.map((member, at) => {
    const level = signLevel(member.signer, network, featureLevel);
    return encodeLogUpdate(member, 0, [...joinEntries(founder, estate, members, at), level]);
  });
  return { founder, network, members, updates: [...must(founder.store.loadUpdates()), ...logs] };
}

/** The update that puts entries into a member's log, from the position `first`. */
export function encodeLogUpdate(
  { signer, store }: SyntheticMember,
  first: number,
  entries: readonly SignedEntry[],
): Uint8Array {
  const client = clientIdOf(signer.member, store);
  const structs = entries.map((entry, at) => {
    const place = { id: entryId(entry), client, clock: first + at };
    const value = wrapInEnvelope(entry.body.network, signer, store, place, encodeEntry(entry));
    return { ...place, key: positionKey(place), value };
  });
  return encodeUpdate(structs);
}

/** A replica with all logs. It verifies no signature, to save time. */
export function loadReplica({ founder, network, updates }: Voters): YjsReplica {
  const { identity, storeId } = founder.store;
  const trust = storedGenesis(identity.genesis, network);
  const verify = (): boolean => true;
  const ledger = createLedger({ network, roots: genesisRecords(trust), verify, trust });
  const replica = createYjsReplica({
    network,
    signer: signerOf(founder.key),
    storeId,
    verify,
    ledger,
  });
  replica.load(updates);
  return replica;
}
