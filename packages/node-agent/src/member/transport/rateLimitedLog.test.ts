import { expect, it } from 'vitest';
import { rateLimitedLog } from './rateLimitedLog.ts';

it('the transport logs ten lines of one kind, says that it suppresses more, and still logs other kinds', () => {
  const lines: string[] = [];
  const log = rateLimitedLog((_level, text) => lines.push(text));
  for (let n = 0; n < 100; n += 1) log('warn', `wrong key: /ip4/192.0.2.${n}/tcp/1 has another`);
  log('warn', 'gossip failed: no idea');
  expect(lines.length).toBe(12);
  expect(lines[10]).toContain('suppressed for a minute');
  expect(lines[11]).toBe('gossip failed: no idea');
});

it("the transport's log truncates long messages and fields", () => {
  const lines: [string, unknown][] = [];
  const log = rateLimitedLog((_level, text, data) => lines.push([text, data?.where]));
  log('info', 'x'.repeat(5000), { where: 'y'.repeat(5000) });
  expect(lines[0]?.map((text) => `${text}`.length)).toEqual([403, 403]);
});
