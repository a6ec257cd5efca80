import { encode } from 'cborg';
import { expect, it } from 'vitest';
import { encodeAlarms, readAlarms } from './nodes.ts';

it('500 long alarms are encoded within one frame, without losing an alarm of another code', () => {
  const many = Array.from({ length: 500 }, () => ({ code: 'wiped', message: '€'.repeat(5000) }));
  const bytes = encodeAlarms([...many, { code: 'clone', message: 'stop the copy' }]);
  expect(bytes.length).toBeLessThan(64 * 1024);
  expect(readAlarms(bytes)).toContainEqual({ code: 'clone', message: 'stop the copy' });
});

it.each([
  new Uint8Array([0xff]),
  encode([['wiped']]),
  encode([['wiped', 'x'.repeat(801)]]),
  encode(Array(25).fill(['wiped', ''])),
])('readAlarms rejects a malformed reply: %#', (bytes) => {
  expect(readAlarms(bytes)).toBeUndefined();
});
