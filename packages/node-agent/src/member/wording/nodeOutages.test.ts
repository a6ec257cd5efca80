import { expect, test } from 'vitest';
import { testAgent } from '../../api/testAgent.ts';
import type { Status } from '../../contract/status.ts';
import { outagesOf } from './nodeOutages.ts';

const waits = (code: string, args: object = {}): Partial<Status> => ({
  waiting: [{ code, args, message: 'why' }] as Status['waiting'],
});

test.each<[string, Partial<Status>, readonly string[]]>([
  ['is ready', {}, []],
  ['is joining', { state: 'joining' }, ['no-allocation']],
  ['has expired blocks', { areBlocksExpired: true }, ['no-allocation']],
  ['has no free address', waits('space', { free: 0 }), ['no-allocation']],
  ['asks for space in time', waits('space', { free: 9 }), []],
  ['lacks a quorum and a block', { ...waits('quorum'), hasOpenBlock: false }, ['no-allocation']],
  ['lacks only a quorum', { ...waits('quorum'), hasOpenBlock: true }, []],
  ['lacks a route', waits('route'), ['no-route']],
  ['does not forward', waits('forwarding'), ['no-route']],
])('outagesOf lists the outages, if any, of a node that %s', (_, changes, codes) => {
  const status: Status = { ...testAgent.status(), state: 'ready', waiting: [], ...changes };
  const circumstances = { servesUnconfirmed: false, hasContainers: true };
  expect(outagesOf(status, circumstances, 700).map(({ code }) => code)).toEqual(codes);
});
