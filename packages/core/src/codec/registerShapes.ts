// Schemas of the messages between a register's proposers and guardians, and of their stored state. The code that acts
// on a message checks its signatures and proofs.
import * as z from 'zod';
import { type ErrandResult, maxChangesPerWrite } from '../cluster/contract/index.ts';
import { signatureLength } from '../crypto/index.ts';
import type { Change } from '../estate/changes.ts';
import type { Estate } from '../estate/types.ts';
import type { AcceptorRecord } from '../register/acceptorAnswers.ts';
import { counterLimit } from '../register/ballot.ts';
import type { Cell, Step } from '../register/cell.ts';
import type {
  Accepted,
  Answer,
  Ask,
  Basis,
  Body,
  Equivocation,
  Grounds,
  QuorumPromises,
  Reading,
  Report,
  Seed,
} from '../register/messages.ts';
import type { Ballot, Proof, Versioned, Vote } from '../register/types.ts';
import { change, estate, guardian, guardianSet } from './estateShapes.ts';
import {
  bootNonceOrEmpty,
  counter,
  hash,
  maxGuardians,
  member,
  proposer,
  signature,
} from './fields.ts';

const proposerFields = { proposer, bootNonce: bootNonceOrEmpty };
export const ballot: z.ZodType<Ballot> = z.strictObject({
  counter: z
    .int()
    .min(0)
    .max(counterLimit - 1),
  ...proposerFields,
});
/** The schema of a promised ballot. It can be one above an accepted ballot, so its upper limit is one higher. */
const promisedBallot: z.ZodType<Ballot> = z.strictObject({
  counter: z.int().min(0).max(counterLimit),
  ...proposerFields,
});

/** A proposer's signature. Empty for the initial value of an epoch, which no proposer signs. */
const proposerSignature: z.ZodType<Uint8Array> = z
  .instanceof(Uint8Array)
  .refine((bytes) => [0, signatureLength].includes(bytes.length), `${signatureLength} bytes`);

const mark = z.string().regex(/^[!-~]{0,128}$/, 'up to 128 characters');
const nextGuardians = z.exactOptional(guardianSet);

const cell: z.ZodType<Cell<Estate>> = z.strictObject({
  version: counter,
  mark,
  value: estate,
  next: nextGuardians,
});
const step: z.ZodType<Step<Change>> = z.strictObject({
  changes: z.array(change).max(maxChangesPerWrite),
  mark,
  next: nextGuardians,
});

const vote: z.ZodType<Vote> = z.strictObject({ guardian, signature });
const votes = z.array(vote).max(maxGuardians);
const headFields = {
  ballot,
  digest: hash,
  signature: proposerSignature,
  from: z.exactOptional(ballot),
};
const signedPromise: z.ZodType<Reading> = z.strictObject({
  guardian,
  accepted: z.strictObject(headFields),
  signature,
});
const decisionProof: z.ZodType<Proof> = z.strictObject({
  ballot,
  digest: hash,
  votes,
});
const earlierPromises: z.ZodType<QuorumPromises> = z.strictObject({
  ballot,
  readings: z.array(signedPromise).max(maxGuardians),
});
const basis: z.ZodType<Basis> = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('promises'),
    readings: z.array(signedPromise).max(maxGuardians),
    proven: z.exactOptional(decisionProof),
    shown: z.exactOptional(earlierPromises),
  }),
  z.strictObject({ kind: z.literal('votes'), votes }),
]);
const basisField = { basis: z.exactOptional(basis) };

const body: z.ZodType<Body<Estate, Change>> = z.discriminatedUnion('kind', [
  z.strictObject({ ...basisField, kind: z.literal('keep') }),
  z.strictObject({ ...basisField, kind: z.literal('step'), parent: hash, step }),
  z.strictObject({
    ...basisField,
    kind: z.literal('whole'),
    cell,
    step: z.exactOptional(step),
  }),
]);

const justification: z.ZodType<Grounds<Estate>> = z.strictObject({
  basis,
  made: z.exactOptional(z.strictObject({ of: cell, step })),
});
const acceptedFields = { ...headFields, grounds: z.exactOptional(justification) };
const report: z.ZodType<Report<Estate>> = z.strictObject({
  ...acceptedFields,
  cell: z.exactOptional(cell),
});
const accepted: z.ZodType<Accepted<Estate>> = z.strictObject({ ...acceptedFields, cell });

const seed: z.ZodType<Seed<Estate>> = z.strictObject({
  from: guardianSet,
  stop: cell,
  ballot,
  votes,
});

const equivocation: z.ZodType<Equivocation> = z.strictObject({
  ballot,
  digests: z.tuple([hash, hash]),
  signatures: z.tuple([proposerSignature, proposerSignature]),
});

/** The schema of a register's decided cell, with the votes for it. */
export const decidedCell: z.ZodType<Extract<ErrandResult, { outcome: 'read' }>> = z.strictObject({
  outcome: z.literal('read'),
  epoch: counter,
  ballot,
  cell,
  votes,
});

const registerFields = { owner: member, epoch: counter };

/** The schema of a proposer's request to a guardian. */
export const registerRequest: z.ZodType<Ask<Estate, Change>> = z.discriminatedUnion('type', [
  z.strictObject({
    ...registerFields,
    type: z.literal('prepare'),
    ballot,
    has: z.string().regex(/^([0-9a-f]{64})?$/, '64 hex digits, or nothing'),
  }),
  z.strictObject({
    ...registerFields,
    type: z.literal('accept'),
    ballot,
    digest: hash,
    signature,
    body,
  }),
  z.strictObject({
    ...registerFields,
    type: z.literal('enlist'),
    set: guardianSet,
    previous: guardianSet,
  }),
  z.strictObject({ ...registerFields, type: z.literal('seed'), seed }),
  z.strictObject({ ...registerFields, type: z.literal('freeze'), proof: equivocation }),
]);

const answerFields = { ...registerFields, guardian };

/** The schema of a guardian's answer to a proposer. */
export const registerAnswer: z.ZodType<Answer<Estate>> = z.discriminatedUnion('type', [
  z.strictObject({
    ...answerFields,
    type: z.literal('promise'),
    ballot,
    accepted: report,
    signature,
    heard: z.exactOptional(z.enum(['yes', 'unsure'])),
  }),
  z.strictObject({ ...answerFields, type: z.literal('accepted'), ballot, digest: hash, signature }),
  z.strictObject({
    ...answerFields,
    type: z.literal('refused'),
    of: z.enum(['prepare', 'accept', 'enlist', 'seed']),
    ballot,
    because: z.enum(['promised', 'lacks', 'unseeded', 'abstains', 'nonce', 'heard', 'invalid']),
    promised: promisedBallot,
    heard: z.exactOptional(z.enum(['yes', 'unsure'])),
  }),
  z.strictObject({ ...answerFields, type: z.literal('ready') }),
  z.strictObject({ ...answerFields, type: z.literal('seeded') }),
  z.strictObject({ ...answerFields, type: z.literal('frozen'), proof: equivocation }),
]);

/** The stored form of a register that has no guardians, and is kept by its owner alone. */
export const versionedEstate: z.ZodType<Versioned> = z.strictObject({ ballot, estate });

/** A guardian's stored state for one register and epoch. */
export const acceptorRecord: z.ZodType<AcceptorRecord<Estate>> = z.strictObject({
  owner: member,
  guardian,
  set: guardianSet,
  previous: guardianSet,
  ready: z.boolean(),
  promised: promisedBallot,
  accepted: z.exactOptional(accepted),
  abstains: z.exactOptional(z.string()),
  frozen: z.exactOptional(equivocation),
});
