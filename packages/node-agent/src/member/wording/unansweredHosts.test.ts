import { waiting } from '@hedgerow/core/internal/diagnostics';
import { expect, test } from 'vitest';
import { rewordUnansweredDials } from './unansweredHosts.ts';

const address = '/ip4/192.0.2.1/tcp/4710';
const nodes = [{ member: 'K1', name: 'h1', dial: [address] }];
const failed = (target: string, fault = 'no-answer') =>
  waiting('connection', 'failed', { target, fault, detail: fault });

test('all failed connections to a host that is off are reported in one line, with its address', () => {
  const entries = [
    waiting('connection', 'all-moved', {}),
    failed(address),
    failed('K1', 'refused'),
    failed('K1'),
  ];
  expect(rewordUnansweredDials(entries, nodes)).toMatchObject([
    { message: expect.stringContaining('no connection to h1 (192.0.2.1): it does not answer') },
  ]);
});

test('a rejected connection and an unknown address keep their messages', () => {
  const entries = [failed('K1', 'wrong-key'), failed('/ip4/192.0.2.9/tcp/4710')];
  expect(rewordUnansweredDials(entries, nodes)).toEqual(entries);
});
