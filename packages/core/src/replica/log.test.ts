// Both kinds of replica accept a log only if it begins with its publisher's proof of membership.
import { describe, expect, test } from 'vitest';
import { fakeSigner, type Signer } from '../crypto/index.ts';
import { entryId, type SignedEntry, signAdmission, signRevocation } from '../entries/index.ts';
import type { Role } from '../entries/types.ts';
import { announcement, authority, grant, network } from './fixtures.ts';
import { plainEncoding, yjsEncoding } from './index.ts';
import { maxLogsPerMember } from './limits.ts';
import { contents, kinds, publish, pull } from './testReplicas.ts';

const admitted = (by: Signer, member: string, role: Role = 'member') =>
  signAdmission(by, { network, member, sequence: 1, role, salt: '0'.repeat(32) });

const sponsor = admitted(authority, 'sponsor', 'sponsor');
const newcomer = admitted(fakeSigner('sponsor'), 'newcomer');

const introducing = (member: string) => ({ member, introduces: true }) as const;

describe.each(kinds)('%s replica', (kind, make) => {
  const encoding = kind === 'plain' ? plainEncoding : yjsEncoding;
  /** A log of this publisher that begins with this entry. */
  const published = (publisher: string, entry: SignedEntry) =>
    encoding.update({
      network,
      signer: fakeSigner(publisher),
      storeId: 'store',
      proof: [],
      id: entryId(entry),
      entry,
    });

  test('the log of a non-member is refused, even if its entries are valid', () => {
    const replica = make('a');
    publish(replica, grant(1));
    const before = contents(replica);
    for (const entry of [grant(2), announcement('eve', 1), admitted(fakeSigner('eve'), 'eve')]) {
      const { refused, update } = replica.receive(published('eve', entry));
      expect([refused?.code, update]).toEqual(['stranger', undefined]);
    }
    expect(contents(replica)).toEqual(before);
    expect(() => make('eve').prepare([grant(2)])).toThrow('proof of its admission');
  });

  test('a log that starts with the admissions of its publisher and sponsor is accepted by a node that knows neither', () => {
    const [known, fresh] = [make('a'), make('newcomer')];
    publish(fresh, sponsor, newcomer);
    publish(fresh, announcement('newcomer', 1), grant(1));
    expect(pull(known, fresh)?.refused).toBeUndefined();
    expect(known.hash()).toBe(fresh.hash());
    expect(known.members.has('newcomer')).toBe(true);
  });

  test("a log that lacks the admission of its publisher's sponsor is refused", () => {
    expect(() => make('newcomer').prepare([newcomer])).toThrow('proof of its admission');
    expect(make('a').receive(published('newcomer', newcomer)).refused?.code).toBe('stranger');
  });

  test('a large diff is never split within a proof of membership', () => {
    const [full, other] = [make('a'), make('b')];
    for (const name of ['newcomer', 'second', 'third', 'fourth']) {
      const fresh = make(name);
      publish(fresh, sponsor, admitted(fakeSigner('sponsor'), name), announcement(name, 1));
      pull(full, fresh);
    }
    for (let most = 2_100; full.hash() !== other.hash(); most += 300) {
      const portion = full.portion(other.vector(), most);
      if (portion === undefined) throw new Error('nothing is left, and the sets differ');
      expect(other.receive(portion.update).refused).toBeUndefined();
    }
  });

  test('a proof of membership is accepted only from the member that it admits', () => {
    const [known, fresh] = [make('a'), make('newcomer')];
    publish(fresh, sponsor, newcomer, announcement('newcomer', 1));
    const proof = fresh.proof() ?? published('a', grant(1));
    expect(known.receive(proof, introducing('eve')).refused?.code).toBe('invalid');
    expect(known.size).toBe(0);
    expect(known.receive(proof, introducing('newcomer')).added).toEqual([sponsor, newcomer]);
    expect(known.admissions.isAdmitted('newcomer')).toBe(true);
    expect(make('a').proof()).toBeUndefined();
  });

  test('the proof of membership of a revoked member is refused', () => {
    const known = make('a');
    publish(known, signRevocation(authority, { network, member: 'newcomer', sequence: 1 }));
    const before = known.vector();
    const fresh = make('newcomer');
    publish(fresh, sponsor, newcomer);
    expect(
      known.receive(fresh.proof() ?? published('a', grant(1)), introducing('newcomer')).refused,
    ).toBeDefined();
    expect(known.vector()).toEqual(before);
  });

  test("a member's log beyond the limit on its number of logs is refused from it, but accepted if another relays it", () => {
    const [known, other] = [make('a'), make('b')];
    const begun = Array.from({ length: maxLogsPerMember + 1 }, (_, n) =>
      encoding.update({
        network,
        signer: fakeSigner('newcomer'),
        storeId: `store${n}`,
        proof: [sponsor],
        id: entryId(newcomer),
        entry: newcomer,
      }),
    );
    const codes = begun.map(
      (update) => known.receive(update, { member: 'newcomer' }).refused?.code,
    );
    expect(codes).toEqual([...Array(maxLogsPerMember).fill(undefined), 'invalid']);
    const last = begun.at(-1) ?? published('a', grant(1));
    expect(other.receive(last, { member: 'newcomer' }).refused).toBeUndefined();
    expect(known.receive(last, { member: 'b' }).refused).toBeUndefined();
  });

  test("replicas keep a revoked member's entries, whether they receive its revocation before or after them", () => {
    const [early, late, fresh] = [make('a'), make('b'), make('newcomer')];
    const revocation = signRevocation(authority, { network, member: 'newcomer', sequence: 1 });
    publish(fresh, sponsor, newcomer, grant(1), announcement('newcomer', 1));
    publish(early, revocation);
    pull(early, fresh);
    pull(late, fresh);
    pull(late, early);
    expect(late.hash()).toBe(early.hash());
    for (const replica of [early, late]) {
      expect(replica.admissions.isAdmitted('newcomer')).toBe(false);
      expect(replica.members.has('newcomer')).toBe(true);
    }
  });
});
