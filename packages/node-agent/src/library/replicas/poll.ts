/** Asks the listed replicas what runs at their entries. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { pollReplica } from '../../member/transport/replicaPoll.ts';
import { listEntryOfProcess } from './decide.ts';
import { addressOf } from './list.ts';
import { type Answer, answerShape, type PollQuestion, type PollResults } from './messages.ts';
import type { LocalReplica } from './self.ts';

/** What each failure of a dial means for an entry. */
const failureMessages: Readonly<Record<string, string>> = {
  refused: 'is not running',
  unreachable: 'does not resolve, or has no route',
  'wrong-key': 'runs with another `secret`, or without one',
  'not-hedgerow': 'has another `secret`, or is another program',
};

/** Asks all entries at once, and notes at which one this replica answered. */
export async function pollReplicas(
  self: LocalReplica,
  signal: AbortSignal,
  { wantsInvitation = false, offer }: Partial<PollQuestion> = {},
): Promise<PollResults> {
  const question = { member: self.member, entry: self.notes.value.entry, wantsInvitation, offer };
  const queries = self.entries.map(
    async (entry) => [entry, await queryEntry(self, entry, question, signal)] as const,
  );
  const poll = new Map(await Promise.all(queries));
  const entry = listEntryOfProcess(poll, self.start);
  // The next poll repeats a failed write.
  if (entry !== undefined) self.notes.update({ entry, list: self.entries });
  return poll;
}

async function queryEntry(
  { keys }: LocalReplica,
  entry: string,
  question: PollQuestion,
  signal: AbortSignal,
): Promise<Result<Answer>> {
  const reply = await pollReplica(addressOf(entry), keys, question, AbortSignal.any([signal]));
  if (!reply.ok)
    return refuse(reply.error.code, failureMessages[reply.error.code] ?? 'does not answer');
  const answer = answerShape.safeParse(reply.value);
  return answer.success ? ok(answer.data) : refuse('malformed', 'sent an unreadable answer');
}
