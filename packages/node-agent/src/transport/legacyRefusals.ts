/**
 * Up to version 11 of the direct protocol, a guardian's refusal of a `forget` is text without a cause, and agents recognize an objection
 * by its first words. This module translates in both directions, so that today's messages can be reworded freely.
 */
import type { Message } from '@hedgerow/core/internal/cluster';

/**
 * Releases 0.1.2 to 0.2.0 recognize the cause of a refused `forget` by these first words of its text. Do not change
 * them. `OWNER` stands for the member to forget.
 */
const prefixByCause: ReadonlyMap<string, string> = new Map([
  ['still-running', 'OWNER is still running'],
  ['connected', 'OWNER is connected right now'],
  ['not-operator', 'only an operator or an authority may forget a member'],
  ['starting', 'this node has not read its own register yet'],
  ['durable', 'durable addresses would be released'],
  ['quarantined', 'this node is in quarantine'],
]);

/** Patterns for the causes that 0.1.1 words differently. Do not change them. That release parses no refusals itself. */
const v011PatternsByCause: ReadonlyMap<string, RegExp> = new Map([
  ['still-running', /^[\w, ]+ hears? \w+: it runs/],
  ['connected', /^\w+ is connected again/],
  ['not-operator', /^only an operator or an authority may order/],
]);

/** Adds the cause to an older agent's refusal of a `forget`, by recognizing its text. */
export function withCause(message: Message): Message {
  if (message.type !== 'errandDone' || message.result.outcome !== 'refused') return message;
  const { owner, result } = message;
  for (const [cause, prefix] of prefixByCause) {
    const hasPrefix = result.message.startsWith(prefix.replace('OWNER', owner));
    if (hasPrefix || v011PatternsByCause.get(cause)?.test(result.message))
      return { ...message, result: { ...result, cause } };
  }
  return message;
}

/**
 * Rewrites the refusal of a `forget` for an older agent. That agent recognizes the cause by the first words of the
 * text, so this function prepends those words and removes the field `cause`.
 */
export function withoutCause(message: Message): Message {
  if (message.type !== 'errandDone' || message.result.outcome !== 'refused') return message;
  const { cause = '', message: text } = message.result;
  const prefix = prefixByCause.get(cause)?.replace('OWNER', message.owner) ?? '';
  const prefixedText = text.startsWith(prefix) ? text : `${prefix}: ${text}`;
  return { ...message, result: { outcome: 'refused', message: prefixedText } };
}
