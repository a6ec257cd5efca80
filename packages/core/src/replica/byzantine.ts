// Builds well-formed updates and vectors with arbitrary content, as a Byzantine member could. Tests and simulations use
// them to exercise update validation. An honest replica publishes only through `prepare`.
import type { NetworkId, Signer } from '../crypto/types.ts';
import { encodeEntry, entryId, type RecordId, type SignedEntry } from '../entries/index.ts';
import { clientIdOf, positionKey, wrapInEnvelope } from './envelope.ts';
import type { Place, Update, Vector } from './types.ts';
import { encodeUpdate, encodeVector } from './wire.ts';

/** Describes an update that starts a new log: the signer's proof of admission, then one entry under an arbitrary id. */
interface Published {
  readonly network: NetworkId;
  readonly signer: Signer;
  readonly storeId: string;
  readonly proof: readonly SignedEntry[];
  readonly id: RecordId;
  readonly entry: SignedEntry;
}

/** Encodes unchecked updates and vectors for one kind of replica. */
export interface Encoding {
  update(published: Published): Update;
  vector(next: ReadonlyMap<number, number>): Vector;
}

/** Encodes forged updates and vectors for plain replicas. */
export const plainEncoding: Encoding = {
  update: (published) => ({ places: positionsOf(published) }),
  vector: (next) => ({ next }),
};

/**
 * Encodes forged updates and vectors for Yjs replicas. The envelopes have valid signatures, so that only their content
 * can fail validation.
 */
export const yjsEncoding: Encoding = {
  update(published) {
    const { network, signer, storeId } = published;
    const structs = positionsOf(published).map((position) => {
      const value = wrapInEnvelope(network, signer, storeId, position, encodeEntry(position.entry));
      return { client: position.client, clock: position.clock, key: positionKey(position), value };
    });
    return encodeUpdate(structs);
  },
  vector: encodeVector,
};

function positionsOf({ signer, storeId, proof, id, entry }: Published): readonly Place[] {
  const { member: publisher } = signer;
  const client = clientIdOf(publisher, storeId);
  const entries = [...proof.map((each) => ({ id: entryId(each), entry: each })), { id, entry }];
  return entries.map((each, clock) => ({ client, publisher, clock, ...each }));
}
