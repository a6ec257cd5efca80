import { assert, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { recordId, signRecord } from '../../entries/idsAndSignatures.ts';
import { grantBody } from '../../estate/index.ts';
import { setOf } from '../../register/fixtures.ts';
import { addAcceptor } from '../guarding/index.ts';
import { founder } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import { answerCensusIfReady } from './participant.ts';

it("in a census, a recipient that is also its donor's guardian publishes the grant that it has accepted, and no other grant in the donor's outbox", () => {
  const donor = bootedNode().estate;
  const turn = bootedNode({ member: 'b' }).turn();
  const { state } = turn;
  const reserve = donor.holdings.find(({ use }) => use === 'reserve');
  assert(reserve);
  const body = grantBody(donor, state.network, reserve.pool, reserve.prefix, 'b');
  const outbox = [body, { ...body, version: body.version + 1 }].map((each, at) => ({
    to: 'b',
    counter: at + 1,
    record: signRecord(fakeSigner(founder), each),
  }));
  const accepted = { cell: { value: { ...donor, outbox } } };
  const kept = { owner: founder, set: setOf(2, 'b'), accepted, abstains: 'census' };
  addAcceptor(state, kept as never);
  const { value } = state.register;
  const holdings = [{ ...reserve, version: body.version, record: recordId(body) }];
  Object.assign(state.register, { value: { ...value, estate: { ...value.estate, holdings } } });
  Object.assign(state.censuses, { answered: { from: 'c', of: { owners: [founder], stuck: [] } } });
  answerCensusIfReady(turn);
  expect(state.queue).toEqual([{ kind: 'publish', entries: [outbox[0]?.record] }]);
});
