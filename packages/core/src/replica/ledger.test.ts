// The ledger depends only on the set of entries, even if records precede their proofs or proofs arrive out of order.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fakeSigner } from '../crypto/index.ts';
import {
  type RecordBody,
  recordId,
  type SignedEntry,
  type SignedRecord,
  signAuthorities,
  signGiveUp,
  signRecord,
  signRegister,
} from '../entries/index.ts';
import { certificateOf, proofOf, setOf } from '../register/fixtures.ts';
import { encodeCertificate, encodeOverride, merklePaths, signOverride } from '../register/index.ts';
import {
  announcement,
  authority,
  freshLedger,
  grant,
  membership,
  network,
  proof,
  reclaim,
} from './fixtures.ts';
import { addToLedger } from './ledger.ts';
import { ledgerContents } from './testReplicas.ts';

const grants = [0, 1, 2, 3, 4].map((n) => grant(n, 'silent'));
const reclaims = [0, 1, 2, 3].map((n) => reclaim(n));
const proofs = [0, 1, 2, 3].map((n) => proof(n));

function bodyOf(entry: SignedEntry | undefined): RecordBody {
  return (entry as SignedRecord).body;
}

/** Grants of the reclaimed prefixes, which also wait for the proofs. */
const passedOn = reclaims.map((entry) => {
  const body = bodyOf(entry);
  const predecessors = [recordId(body)];
  return signRecord(fakeSigner('heir'), {
    ...body,
    version: 4,
    owner: 'next',
    predecessors,
    kind: 'grant',
  });
});

/** A reclaim of the space of `silent`, with valid votes of the wrong register. */
const stolen = (() => {
  const body = { ...bodyOf(reclaim(4, 'thief')) };
  const shown = { network, owner: 'thief', set: setOf(1, 'thief'), record: recordId(body) };
  return {
    ...signRecord(fakeSigner('thief'), body),
    certificate: encodeCertificate(certificateOf(shown)),
  };
})();

/** Votes for a Stop of the second epoch, too few. */
const forged = proofOf(
  network,
  certificateOf({ network, owner: 'silent', set: setOf(2, 'a'), next: setOf(3, 'thief') }),
);

/** `heir` force-forgets `lost`, on the order of an authority that is voted in and later out. */
const givenUp = (() => {
  const second = fakeSigner('second');
  const heir = fakeSigner('heir');
  const before = grant(7, 'lost');
  const body: RecordBody = {
    ...bodyOf(before),
    version: 3,
    owner: 'heir',
    predecessors: [recordId(bodyOf(before))],
    kind: 'reclaim',
  };
  const records = [recordId(body)];
  const order = signGiveUp(network, second, { member: 'lost', heir: 'heir' });
  const override = signOverride(network, heir, order, { epoch: 1, records });
  const certificate = encodeOverride(override);
  const votedOut = signAuthorities(second, { network, sequence: 3, authorities: ['authority'] });
  return {
    before,
    record: {
      ...signRecord(heir, body),
      certificate: encodeOverride({ ...override, path: merklePaths(records)[0] ?? [] }),
    },
    proof: signRegister(heir, { network, owner: 'lost', certificate }),
    votedIn: signAuthorities(authority, { network, sequence: 2, authorities: ['second'] }),
    votedOut,
  };
})();

const everything = [
  ...Object.values(givenUp),
  ...grants,
  ...reclaims,
  ...proofs,
  ...passedOn,
  stolen,
  forged,
  announcement('silent', 1),
  ...[0, 1, 2, 3, 4, 5].map(membership),
];

function owners(entries: readonly SignedEntry[]): (string | undefined)[] {
  const ledger = freshLedger();
  for (const entry of entries) addToLedger(ledger, entry);
  return grants.map((entry) => ledger.view.lookup('default', bodyOf(entry).prefix)?.owner);
}

test("a reclaim takes effect only with the votes of the owner's proven guardians", () => {
  expect(owners(grants)).toEqual(Array(5).fill('silent'));
  expect(owners([...grants, ...reclaims])).toEqual([
    'heir',
    'silent',
    'silent',
    'silent',
    'silent',
  ]);
  const proven = ['heir', 'heir', 'heir', 'heir', 'silent'];
  expect(owners([...grants, ...reclaims, ...proofs, stolen, forged])).toEqual(proven);
  expect(owners(everything)).toEqual(['next', 'next', 'next', 'next', 'silent']);
});

test('equal sets of entries have equal ledgers, whatever the order and the repetition', async () => {
  const some = fc.subarray(everything).chain((entries) => {
    const all = { minLength: entries.length };
    const twice = [...entries, ...entries];
    return fc.tuple(
      fc.constant(entries),
      fc.shuffledSubarray(twice, { minLength: twice.length }),
      fc.shuffledSubarray(entries, all),
    );
  });
  await fc.assert(
    fc.property(some, (orders) => {
      const [first, ...others] = orders.map((entries) => {
        const ledger = freshLedger();
        for (const entry of entries) addToLedger(ledger, entry);
        const statuses = everything.map((entry) => {
          return entry.type === 'ownership' && ledger.view.status(recordId(entry.body));
        });
        return { statuses, contents: ledgerContents(ledger) };
      });
      for (const other of others) expect(other).toEqual(first);
    }),
    { numRuns: 300 },
  );
});

test('a force-forget takes effect once its signer is voted in as an authority, and persists after it is voted out', () => {
  const { before, record, proof: ended, votedIn, votedOut } = givenUp;
  const ledger = freshLedger();
  const owner = () => ledger.view.lookup('default', bodyOf(before).prefix)?.owner;
  for (const entry of [before, record, ended]) addToLedger(ledger, entry);
  expect([owner(), ledger.registers.isGone('lost')]).toEqual(['lost', false]);
  const told = addToLedger(ledger, votedIn).changed.map((change) => change.owner);
  expect([told, owner(), ledger.registers.isGone('lost')]).toEqual([['heir'], 'heir', true]);
  addToLedger(ledger, votedOut);
  expect(ledger.admissions.authorities.current).toEqual(['authority']);
  expect([owner(), ledger.registers.isGone('lost')]).toEqual(['heir', true]);
});

test('adding a proof to the ledger reports the ownership changes that it causes', () => {
  const ledger = freshLedger();
  for (const entry of [...grants, ...reclaims, ...passedOn]) addToLedger(ledger, entry);
  const [toSecond, toThird] = proofs as [SignedEntry, SignedEntry];
  expect(addToLedger(ledger, toThird).changed).toEqual([]);
  const told = addToLedger(ledger, toSecond).changed.map(({ prefix, owner }) => [prefix, owner]);
  expect(told).toEqual([
    ['10.0.1.0/24', 'next'],
    ['10.0.3.0/24', 'next'],
  ]);
  expect(addToLedger(ledger, toSecond)).toEqual({ changed: [], disputes: [] });
});
