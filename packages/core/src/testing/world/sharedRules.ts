/**
 * Memoizes the real register rules across all nodes of a cluster, so that guardians that apply the same change share
 * one result. That works because simulated nodes pass the same objects, and never mutate them.
 */
import type { NetworkId, Signer, Verify } from '../../crypto/types.ts';
import type { Change } from '../../estate/changes.ts';
import type { Estate, GuardianSet } from '../../estate/types.ts';
import type { Statement } from '../../register/cell.ts';
import { type Cell, estateRules, guardianKey, type Rules } from '../../register/index.ts';

type EstateRules = Rules<Estate, Change>;

/** Returns a factory for the rules of each node. All rules from one factory share their caches. */
export function sharedRules(network: NetworkId, verify: Verify): (signer: Signer) => EstateRules {
  const applyCache = new PairCache<Estate, Change, Estate | undefined>();
  const moveCache = new PairCache<Estate, GuardianSet, Estate>();
  const digests = new WeakMap<Estate, Map<string, string>>();
  const signatureCache = new WeakMap<Uint8Array, string>();
  return (signer) => {
    const rules = estateRules(network, signer, verify);
    return {
      ...rules,
      apply: (estate, change) => applyCache.get(estate, change, rules.apply),
      move: (estate, to) => moveCache.get(estate, to, rules.move),
      digest(owner, epoch, cell) {
        if (cell.next !== undefined) return rules.digest(owner, epoch, cell);
        const cellDigests = digests.get(cell.value) ?? new Map<string, string>();
        digests.set(cell.value, cellDigests);
        const cacheKey = cellKey(owner, epoch, cell);
        const digest = cellDigests.get(cacheKey) ?? rules.digest(owner, epoch, cell);
        cellDigests.set(cacheKey, digest);
        return digest;
      },
      sign(statement) {
        const signature = rules.sign(statement);
        signatureCache.set(signature, statementKey(signer.member, statement));
        return signature;
      },
      verify(member, statement, signature) {
        const isKnown = signatureCache.get(signature) === statementKey(member, statement);
        return isKnown || rules.verify(member, statement, signature);
      },
    };
  };
}

/** The cache key that distinguishes register states with the same estate. */
function cellKey(owner: string, epoch: number, { version, mark }: Cell<Estate>): string {
  return `${version} ${epoch} ${owner} ${mark}`;
}

/** The signer and the statement as one string, for the signature cache. */
function statementKey(
  member: string,
  { kind, owner, epoch, ballot, digest, guardian }: Statement,
): string {
  const { counter, proposer, bootNonce } = ballot;
  const guardianText = guardian === undefined ? '' : guardianKey(guardian);
  return `${member} ${kind} ${epoch} ${counter} ${proposer} ${bootNonce} ${digest} ${owner} ${guardianText}`;
}

/** A weak cache that is keyed by a pair of objects. */
class PairCache<A extends object, B extends object, R> {
  private readonly cache = new WeakMap<A, WeakMap<B, { readonly answer: R }>>();

  get(one: A, other: B, compute: (one: A, other: B) => R): R {
    const row = this.cache.get(one) ?? new WeakMap<B, { readonly answer: R }>();
    this.cache.set(one, row);
    let found = row.get(other);
    if (found === undefined) {
      found = { answer: compute(one, other) };
      row.set(other, found);
    }
    return found.answer;
  }
}
