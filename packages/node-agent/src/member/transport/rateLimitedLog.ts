/** A log that remote peers cannot flood: it truncates lines, and allows only a few of each kind per minute. */
import { RateLimiter } from '@libp2p/utils';
import type { Log } from './types.ts';

/** The most log lines of one kind per minute. */
const maxLines = 10;
const windowSeconds = 60;
/** The length limit of a line and of each string field: enough for a few addresses. */
const maxChars = 400;

/**
 * Wraps `log` so that it truncates lines, and limits the rate of similar lines. Lines count as similar if they differ
 * only in member ids, addresses and numbers.
 */
export function rateLimitedLog(log: Log): Log {
  const limiter = new RateLimiter({ points: maxLines, duration: windowSeconds });
  return (level, text, data) => {
    if (level === 'debug') return log(level, truncate(text), data);
    const { consumedPoints } = limiter.penalty(kindOf(text));
    if (consumedPoints > maxLines + 1) return;
    const isLast = consumedPoints > maxLines;
    const suffix = isLast ? ' Similar lines are suppressed for a minute.' : '';
    log(level, truncate(text) + suffix, data && truncateFields(data));
  };
}

/** The rate-limit key of a line: up to eight of its first words, skipping those with a digit, a slash or a quote. */
function kindOf(text: string): string {
  const words = text.split(' ', 16).filter((word) => !/[\d/"]/.test(word));
  return words.slice(0, 8).join(' ');
}

function truncate(text: string): string {
  return text.length > maxChars ? `${text.slice(0, maxChars)}...` : text;
}

function truncateFields(
  data: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  const fields = Object.entries(data);
  return Object.fromEntries(
    fields.map(([name, value]) => [name, typeof value === 'string' ? truncate(value) : value]),
  );
}
