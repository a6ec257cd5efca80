import { waiting } from '@hedgerow/core/internal/diagnostics';
import { expect, test } from 'vitest';
import type { Parts } from '../runtime/parts.ts';
import { membershipWarnings, unconfirmedPeerWarnings } from './warnings.ts';

test.each([1, 2, 3, 4, 5])(
  'with %i authority keys, status advises more unless the others can replace a lost one',
  (count) => {
    const yes = (): boolean => true;
    const authorities = { current: Array.from({ length: count }, (_, at) => `K${at}`) };
    const admissions = { authorities, isAdmitted: yes, mayAdmit: yes, mayOrder: yes };
    const present = new Map(['alder', 'birch'].map((name) => [name, { name }]));
    const warnings = membershipWarnings({
      env: { replica: { admissions, present } },
    } as unknown as Parts);
    const isMajorityLeft = count - 1 > count / 2;
    expect(warnings).toMatchObject(isMajorityLeft ? [] : [{ code: 'few-keys', severity: 'info' }]);
  },
);

test.each([
  { known: ['birch'], codes: [] },
  { known: ['alder', 'birch'], codes: ['no-operator'] },
])(
  'status warns that the cluster has no operator only once the node knows the founder: knows $known',
  ({ known, codes }) => {
    const no = (): boolean => false;
    const admissions = {
      authorities: { current: ['Kx', 'Ky', 'Kz'] },
      roots: { founders: [{ member: 'alder' }] },
      isAdmitted: () => true,
      mayAdmit: no,
      mayOrder: no,
      isEphemeral: no,
    };
    const members = new Map(known.map((name) => [name, { name }]));
    const warnings = membershipWarnings({
      env: { replica: { admissions, members, present: members, registers: { isGone: no } } },
      shell: { state: { member: 'birch' } },
    } as unknown as Parts);
    expect(warnings.map(({ code }) => code)).toEqual(codes);
  },
);

test('status names a member that waits for confirm-disk in a warning, unless the quorum message already does', () => {
  const present = new Map([2, 3].map((at) => [`K${at}`, { name: `h${at}` }]));
  const peers = new Map([['K3', { awaitsOperator: true }]]);
  const parts = { env: { replica: { present } }, shell: { state: { peers } } } as unknown as Parts;
  expect(unconfirmedPeerWarnings(parts, [])).toMatchObject([
    { remedy: expect.stringContaining('`hedgerow confirm-disk` on h3, but only if') },
  ]);
  const noQuorum = waiting('quorum', 'unconfirmed', { members: ['K3'] });
  expect(unconfirmedPeerWarnings(parts, [noQuorum])).toEqual([]);
});
