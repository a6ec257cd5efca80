// fast-check generators of the messages between proposers and acceptors.
import * as fc from 'fast-check';
import type { Errand, ErrandResult, Message } from '../cluster/contract/index.ts';
import type { Change } from '../estate/changes.ts';
import type { Estate } from '../estate/types.ts';
import type { Answer, Ask, Basis, Body, Equivocation, Grounds } from '../register/index.ts';
import {
  ballot,
  cell,
  change,
  counter,
  guardian,
  guardianSet,
  hash,
  mark,
  member,
  signature,
} from './estates.fixture.ts';

const votes = fc.array(fc.record({ guardian, signature }), { maxLength: 4 });
const step = fc.record(
  { changes: fc.array(change, { maxLength: 3 }), mark, next: guardianSet },
  { requiredKeys: ['changes', 'mark'] },
);
export const headFields = {
  ballot,
  digest: hash,
  signature: fc.oneof(signature, fc.constant(new Uint8Array(0))),
};
const accepted = fc.record(
  { ...headFields, from: ballot },
  { requiredKeys: ['ballot', 'digest', 'signature'] },
);
const readings = fc.array(fc.record({ guardian, accepted, signature }));
const basis: fc.Arbitrary<Basis> = fc.oneof(
  fc.record(
    {
      kind: fc.constant('promises' as const),
      readings,
      proven: fc.record({ ballot, digest: hash, votes }),
      shown: fc.record({ ballot, readings }),
    },
    { requiredKeys: ['kind', 'readings'] },
  ),
  fc.record({ kind: fc.constant('votes' as const), votes }),
);
export const justification: fc.Arbitrary<Grounds<Estate>> = fc.record(
  { basis, made: fc.record({ of: cell, step }) },
  { requiredKeys: ['basis'] },
);
const bodies: Record<Body<Estate, Change>['kind'], fc.Arbitrary<Body<Estate, Change>>> = {
  keep: fc.record({ kind: fc.constant('keep' as const), basis }, { requiredKeys: ['kind'] }),
  step: fc.record(
    { kind: fc.constant('step' as const), parent: hash, step, basis },
    { requiredKeys: ['kind', 'parent', 'step'] },
  ),
  whole: fc.record(
    { kind: fc.constant('whole' as const), cell, step, basis },
    { requiredKeys: ['kind', 'cell'] },
  ),
};
export const proof: fc.Arbitrary<Equivocation> = fc.record({
  ballot,
  digests: fc.tuple(hash, hash),
  signatures: fc.tuple(signature, fc.oneof(signature, fc.constant(new Uint8Array(0)))),
});
const registerFields = { owner: member, epoch: counter };
const requests: Record<Ask<Estate, Change>['type'], fc.Arbitrary<Ask<Estate, Change>>> = {
  prepare: fc.record({
    type: fc.constant('prepare'),
    ...registerFields,
    ballot,
    has: fc.oneof(hash, fc.constant('')),
  }),
  accept: fc.record({
    type: fc.constant('accept'),
    ...registerFields,
    ballot,
    digest: hash,
    signature,
    body: fc.oneof(...Object.values(bodies)),
  }),
  enlist: fc.record({
    type: fc.constant('enlist'),
    ...registerFields,
    set: guardianSet,
    previous: guardianSet,
  }),
  seed: fc.record({
    type: fc.constant('seed'),
    ...registerFields,
    seed: fc.record({
      from: guardianSet,
      stop: cell,
      ballot,
      votes: fc.array(fc.record({ guardian, signature }), { maxLength: 4 }),
    }),
  }),
  freeze: fc.record({ type: fc.constant('freeze'), ...registerFields, proof }),
};
const answerFields = { ...registerFields, guardian };
const answers: Record<Answer<Estate>['type'], fc.Arbitrary<Answer<Estate>>> = {
  promise: fc.record(
    {
      type: fc.constant('promise' as const),
      ...answerFields,
      ballot,
      accepted: fc.record(
        { ...headFields, from: ballot, cell, grounds: justification },
        { requiredKeys: ['ballot', 'digest', 'signature'] },
      ),
      signature,
      heard: fc.constantFrom('yes' as const, 'unsure' as const),
    },
    {
      requiredKeys: ['type', 'owner', 'epoch', 'guardian', 'ballot', 'accepted', 'signature'],
    },
  ),
  accepted: fc.record({
    type: fc.constant('accepted'),
    ...answerFields,
    ballot,
    digest: hash,
    signature,
  }),
  refused: fc.record({
    type: fc.constant('refused'),
    ...answerFields,
    of: fc.constantFrom('prepare', 'accept', 'enlist', 'seed'),
    ballot,
    because: fc.constantFrom(
      'promised',
      'lacks',
      'unseeded',
      'abstains',
      'nonce',
      'heard',
      'invalid',
    ),
    promised: ballot,
  }),
  ready: fc.record({ type: fc.constant('ready'), ...answerFields }),
  seeded: fc.record({ type: fc.constant('seeded'), ...answerFields }),
  frozen: fc.record({ type: fc.constant('frozen'), ...answerFields, proof }),
};
const forwardedRequests: Record<Errand['want'], fc.Arbitrary<Errand>> = {
  read: fc.record({ want: fc.constant('read'), accepted: counter }),
  forget: fc.record(
    {
      want: fc.constant('forget' as const),
      now: fc.boolean(),
      order: fc.record({ by: member, signature }),
      anyway: fc.constant(true as const),
    },
    { requiredKeys: ['want', 'now'] },
  ),
};
const messageText = fc.string({ maxLength: 50 });
const results: Record<ErrandResult['outcome'], fc.Arbitrary<ErrandResult>> = {
  read: fc.record({
    outcome: fc.constant('read'),
    epoch: counter,
    ballot,
    cell,
    votes: fc.array(fc.record({ guardian, signature }), { maxLength: 4 }),
  }),
  forgotten: fc.record(
    { outcome: fc.constant('forgotten' as const), heir: member },
    { requiredKeys: ['outcome'] },
  ),
  refused: fc.record({ outcome: fc.constant('refused'), message: messageText }),
  failed: fc.record({ outcome: fc.constant('failed'), message: messageText }),
};
export const messages: readonly (readonly [string, fc.Arbitrary<Message>])[] = [
  ...Object.entries(requests).map(
    ([type, each]) => [`request ${type}`, requestMessage(each)] as const,
  ),
  ...Object.entries(answers).map(
    ([type, each]) => [`answer ${type}`, answerMessage(each)] as const,
  ),
  ...Object.entries(forwardedRequests).map(
    ([want, each]) => [`forwarded request ${want}`, forwardedMessage(each)] as const,
  ),
  ...Object.entries(results).map(
    ([name, each]) =>
      [`result ${name} of a forwarded request`, forwardedResultMessage(each)] as const,
  ),
];
export const message = fc.oneof(...messages.map(([, each]) => each));

function requestMessage(each: fc.Arbitrary<Ask<Estate, Change>>): fc.Arbitrary<Message> {
  return each.map((ask) => ({ type: 'register', ask }));
}

function answerMessage(each: fc.Arbitrary<Answer<Estate>>): fc.Arbitrary<Message> {
  return each.map((answer) => ({ type: 'registerAnswer', answer }));
}

function forwardedMessage(each: fc.Arbitrary<Errand>): fc.Arbitrary<Message> {
  return fc.record({ type: fc.constant('errand'), owner: member, errand: each });
}

function forwardedResultMessage(each: fc.Arbitrary<ErrandResult>): fc.Arbitrary<Message> {
  return fc.record({ type: fc.constant('errandDone'), owner: member, result: each });
}
