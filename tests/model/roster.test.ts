// The index of present members and their zones is updated entry by entry, and must equal a scan of all members.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  forceForgetProof,
  network,
  sealProof,
} from '../../packages/core/src/cluster/reducer/testEntries.ts';
import { emptyReplica } from '../../packages/core/src/cluster/reducer/testSets.ts';
import { fakeSigner } from '../../packages/core/src/crypto/index.ts';
import { signMember } from '../../packages/core/src/entries/idsAndSignatures.ts';

const member = fc.constantFrom('b', 'c', 'd', 'e', 'stranger');
const announcement = fc
  .record({ member, sequence: fc.integer({ min: 1, max: 3 }), zone: fc.constantFrom('', 'x', 'y') })
  .map((said) =>
    signMember(fakeSigner(said.member), {
      network,
      name: '',
      store: 's',
      nodeAddresses: [],
      dial: [],
      ...said,
    }),
  );
const entry = fc.oneof(
  announcement,
  announcement,
  member.map(sealProof),
  member.map((each) => forceForgetProof(each, 'a')),
);

it('the index of present members and zones matches a full scan, for entries in any order', async () => {
  await fc.assert(
    fc.property(fc.array(entry, { maxLength: 16 }), (entries) => {
      const set = emptyReplica('a');
      for (const each of entries) {
        const update = set.prepare([each]);
        if (update !== undefined) set.receive(update);
        const present = [...set.members].filter(([id]) => !set.registers.isGone(id));
        expect([...set.present]).toEqual(present);
        const zones = present.map(([, { zone }]) => zone).filter((zone) => zone !== '');
        expect([...set.zones].flatMap(([zone, count]) => Array(count).fill(zone)).sort()).toEqual(
          zones.sort(),
        );
      }
    }),
  );
});
