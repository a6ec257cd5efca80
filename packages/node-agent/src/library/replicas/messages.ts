/** The question and the answer of the poll between listed replicas. */
import type { Result } from '@hedgerow/core';
import * as z from 'zod';

/** A replica introduces itself. */
export interface PollQuestion {
  readonly member: string;
  readonly entry?: string | undefined;
  readonly wantsInvitation: boolean;
  /** Present if the asker is an unlisted peer that has a cluster. */
  readonly offer?: Offer | undefined;
}

/** An invitation, or else why a member admits no replica. Both are absent until a replica needs them. */
export interface Offer {
  readonly invitation?: string | undefined;
  readonly obstacle?: string | undefined;
}

/** What runs at an entry. */
export interface Answer {
  readonly start: string;
  /** Identifies the volume: its member, or the stored key with which it will become one. */
  readonly volume: string;
  readonly entries: readonly string[];
  /** True if the state directory has never held a member. */
  readonly isEmpty: boolean;
  /** True if an unlisted peer that has a cluster has polled this empty one. */
  readonly hasOffer?: boolean | undefined;
  /** True if this empty peer has the option `replaces`, which says that a cluster exists. Releases up to 0.8.0 omit it. */
  readonly isReplacement?: boolean | undefined;
  /** Present while an agent runs that is neither leaving nor removed. */
  readonly cluster?: ClusterAnswer | undefined;
}

/** What a member tells of its cluster. */
export interface ClusterAnswer extends Offer {
  readonly network: string;
  readonly member: string;
  readonly isFounding: boolean;
  readonly holders: readonly string[];
  /** True if the asking member has left or was forgotten. */
  readonly isAskerGone: boolean;
}

/** The outcome at each entry, in the order of the list. */
export type PollResults = ReadonlyMap<string, Result<Answer>>;

const offerShape = z.object({ invitation: z.string().optional(), obstacle: z.string().optional() });

/** Validates a question. */
export const questionShape: z.ZodType<PollQuestion> = z.object({
  member: z.string().max(64),
  entry: z.string().optional(),
  wantsInvitation: z.boolean(),
  offer: offerShape.optional(),
});

/** Validates an answer. */
export const answerShape: z.ZodType<Answer> = z.object({
  start: z.string(),
  volume: z.string(),
  entries: z.array(z.string()),
  isEmpty: z.boolean(),
  hasOffer: z.boolean().optional(),
  isReplacement: z.boolean().optional(),
  cluster: z
    .object({
      network: z.string(),
      member: z.string(),
      isFounding: z.boolean(),
      holders: z.array(z.string()),
      isAskerGone: z.boolean(),
      ...offerShape.shape,
    })
    .optional(),
});
