/**
 * Up to version 11 of the direct protocol, a guardian's refusal of a `forget` is text without a cause, and agents recognize an objection
 * by its first words. This module translates in both directions, so that today's messages can be reworded freely.
 */
import type { Message } from '@hedgerow/core/cluster';

/** Frozen: the first words that the releases 43d9bbca to cab37533 send and look for, by cause. `OWNER` is the member to forget. */
const openings: ReadonlyMap<string, string> = new Map([
  ['still-running', 'OWNER is still running'],
  ['connected', 'OWNER is connected right now'],
  ['not-operator', 'only an operator or an authority may forget a member'],
  ['starting', 'this node has not read its own register yet'],
  ['durable', 'durable addresses would be released'],
  ['quarantined', 'this node is in quarantine'],
]);

/** Frozen: where the release 45f18412 has other words. It does not look at those of its peers. */
const olderPatterns: ReadonlyMap<string, RegExp> = new Map([
  ['still-running', /^[\w, ]+ hears? \w+: it runs/],
  ['connected', /^\w+ is connected again/],
  ['not-operator', /^only an operator or an authority may order/],
]);

/** A message of a released agent, with the cause that its text stands for. */
export function withCause(message: Message): Message {
  if (message.type !== 'errandDone' || message.result.outcome !== 'refused') return message;
  const { owner, result } = message;
  for (const [cause, opening] of openings) {
    const hasOpening = result.message.startsWith(opening.replace('OWNER', owner));
    if (hasOpening || olderPatterns.get(cause)?.test(result.message))
      return { ...message, result: { ...result, cause } };
  }
  return message;
}

/** A message for a released agent: without the cause, and with the first words by which that agent recognizes it. */
export function withoutCause(message: Message): Message {
  if (message.type !== 'errandDone' || message.result.outcome !== 'refused') return message;
  const { cause = '', message: text } = message.result;
  const opening = openings.get(cause)?.replace('OWNER', message.owner) ?? '';
  const recognizable = text.startsWith(opening) ? text : `${opening}: ${text}`;
  return { ...message, result: { outcome: 'refused', message: recognizable } };
}
