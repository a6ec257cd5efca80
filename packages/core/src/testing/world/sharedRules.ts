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
  const applied = new Pairs<Estate, Change, Estate | undefined>();
  const moved = new Pairs<Estate, GuardianSet, Estate>();
  const digests = new WeakMap<Estate, Map<string, string>>();
  const signed = new WeakMap<Uint8Array, string>();
  return (signer) => {
    const rules = estateRules(network, signer, verify);
    return {
      ...rules,
      apply: (estate, change) => applied.get(estate, change, rules.apply),
      move: (estate, to) => moved.get(estate, to, rules.move),
      digest(owner, epoch, cell) {
        if (cell.next !== undefined) return rules.digest(owner, epoch, cell);
        const known = digests.get(cell.value) ?? new Map<string, string>();
        digests.set(cell.value, known);
        const name = nameOf(owner, epoch, cell);
        const digest = known.get(name) ?? rules.digest(owner, epoch, cell);
        known.set(name, digest);
        return digest;
      },
      sign(statement) {
        const signature = rules.sign(statement);
        signed.set(signature, textOf(signer.member, statement));
        return signature;
      },
      verify(member, statement, signature) {
        const isKnown = signed.get(signature) === textOf(member, statement);
        return isKnown || rules.verify(member, statement, signature);
      },
    };
  };
}

/** The cache key that distinguishes register states with the same estate. */
function nameOf(owner: string, epoch: number, { version, mark }: Cell<Estate>): string {
  return `${version} ${epoch} ${owner} ${mark}`;
}

/** The signer and the statement as one string, for the signature cache. */
function textOf(
  member: string,
  { kind, owner, epoch, ballot, digest, guardian }: Statement,
): string {
  const { counter, proposer, bootNonce } = ballot;
  const who = guardian === undefined ? '' : guardianKey(guardian);
  return `${member} ${kind} ${epoch} ${counter} ${proposer} ${bootNonce} ${digest} ${owner} ${who}`;
}

/** A weak cache that is keyed by a pair of objects. */
class Pairs<A extends object, B extends object, R> {
  private readonly known = new WeakMap<A, WeakMap<B, { readonly answer: R }>>();

  get(one: A, other: B, answerOf: (one: A, other: B) => R): R {
    const row = this.known.get(one) ?? new WeakMap<B, { readonly answer: R }>();
    this.known.set(one, row);
    let found = row.get(other);
    if (found === undefined) {
      found = { answer: answerOf(one, other) };
      row.set(other, found);
    }
    return found.answer;
  }
}
