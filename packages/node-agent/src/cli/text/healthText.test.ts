import {
  adviceFor,
  alarm,
  recoveryStep,
  waiting,
  warning,
} from '@hedgerow/core/internal/diagnostics';
import { expect, test } from 'vitest';
import { overlapWarning } from '../../containers/networks/messages.ts';
import type { Status } from '../../contract/status.ts';
import { healthText } from './healthText.ts';

function textOf({ waiting: entries = [], ...more }: Partial<Status>, isVerbose = false): string {
  const described = entries.map((each) => ({ ...each, ...adviceFor('waiting', each.code) }));
  return healthText({ alarms: [], waiting: described, ...more } as Status, false, isVerbose).join(
    '\n\n',
  );
}

function plan(...actions: Parameters<typeof recoveryStep>[0]['action'][]) {
  const context = { nameOf: String, isOperator: true, holdDownMs: 86_400_000 };
  return actions.map((action) => recoveryStep({ action, members: ['birch'] }, context));
}

const down = waiting('connection', 'failed', {
  target: 'birch',
  fault: 'refused',
  detail: 'refused',
});
const quorum = waiting('quorum', 'unreachable', {
  quorum: 2,
  guardians: 3,
  reachable: 1,
  allocation: 'no-block',
  limitMs: 1000,
});
const short = { pool: 'default', free: 0 };
const noSpace = waiting('space', 'no-quorum', short);
const noGuardian = (member: string) => waiting('guardians', 'unreachable', { members: [member] });

test('a healthy cluster gets no advice on spare keys', () => {
  const status = { notices: [warning('few-keys', 'one', {})] };
  expect(textOf(status)).toBe('');
  expect(textOf(status, true)).toBe('');
});

test('status hides the consequences of an unreachable member, except that containers get no addresses', () => {
  const status = { waiting: [quorum, noSpace, down] };
  expect(textOf(status).split('\n\n')).toEqual([
    'cause\n  - no connection to birch: refused\n    Runbook: docs/runbooks/unreachable-peers.md',
    expect.stringMatching(/^effect\n.*containers get no addresses.*--verbose$/),
    'next\n  hedgerow doctor',
  ]);
  for (const { message } of status.waiting) expect(textOf(status, true)).toContain(message);
});

test.each([
  noGuardian('cedar'),
  waiting('space', 'full', { ...short, isRestricted: false }),
  { code: 'of-a-later-release', message: 'something new' },
])(
  'the status still shows the unrelated waiting code $code while a member is unreachable',
  (other) => {
    expect(textOf({ waiting: [down, other] })).toContain(other.message);
  },
);

test.each([quorum, noSpace, noGuardian('birch')])(
  'status shows the waiting code $code if no other cause explains it',
  (entry) => {
    expect(textOf({ waiting: [entry] })).toContain(entry.message);
  },
);

test('status shows an unreplicated register as an effect of the unreachable guardian, and still shows a lack of space', () => {
  const asking = waiting('space', 'requesting', { ...short, donors: 'reachable', answers: [] });
  const text = textOf({ waiting: [down, noGuardian('birch'), asking] });
  expect(text).toContain(asking.message);
  expect(text.match(/no connection to birch/g)).toHaveLength(1);
  expect(text).toMatch(/effect\n.*do not restore it from a backup/);
});

test('status shows expired offline blocks as an effect of the unreachable member', () => {
  const expired = waiting('start', 'offline-expired', { time: 'noon' });
  expect(textOf({ waiting: [expired, down] })).toMatch(
    /^cause\n {2}- no connection to birch.*effect\n.*alone until noon/s,
  );
});

test('a removed node is not told to repair its connections', () => {
  const text = textOf({ alarms: [alarm('revoked', 'revoked', {})], waiting: [down, quorum] });
  expect(text).toMatch(/^ALARMS\n.*revoked/);
  expect(text).not.toContain(down.message);
});

test('a pool that no donor has reported empty is not said to be too small', () => {
  const asking = waiting('space', 'requesting', { ...short, donors: 'reachable', answers: [] });
  expect(textOf({ waiting: [asking] }, true)).not.toContain('pool grow');
});

test('status advises only pool grow for a full pool', () => {
  const full = waiting('space', 'full', { ...short, isRestricted: false });
  expect(textOf({ waiting: [full] }).match(/hedgerow \w+ \w+/g)).toEqual(['hedgerow pool grow']);
});

test('status advises pool grow for stranded addresses, but blames the connection while their host is off', () => {
  const args = { ...short, isRestricted: false, members: ['birch'], stranded: 0, held: 7 };
  const elsewhere = waiting('space', 'stranded', args);
  expect(textOf({ waiting: [elsewhere] })).toContain(
    'default: 7 free addresses are on birch, and cannot move to this host. Stop containers here, or add addresses with `hedgerow pool grow default CIDR`, and widen each network that names a subnet\n',
  );
  expect(textOf({ waiting: [elsewhere, down] })).toMatch(/^cause\n.*birch: refused\n.*\n\neffect/);
});

test('status shows a force-forget only with --verbose, after the checks that precede it', () => {
  const status = { waiting: [down], recovery: plan('check-others', 'reconnect', 'force-forget') };
  expect(textOf(status)).toMatch(/next\n {2}1\. Start birch.*\n.*--verbose$/);
  expect(textOf(status, true)).toMatch(/1\. Check from.*Risk: This cannot be undone.*--unsafe/s);
});

test('status prints the risk beside a destructive command in a step, a message and a remedy', () => {
  expect(textOf({ recovery: plan('reconnect', 'forget') })).toMatch(/Risk: .*\n +hedgerow forget/);
  const held = waiting('space', 'pinned', { ...short, pinnedBy: 'birch', blocks: 1 });
  expect(textOf({ waiting: [held] })).toMatch(/hedgerow forget.*\n +Risk: /);
  expect(textOf({ notices: [warning('forget-paused', 'cut-off', {})] })).toMatch(
    /hedgerow forget.*\n +Risk: /,
  );
});

test('a leaving node mentions grants only if their recipient is not connected, or with --verbose', () => {
  const leaving = (isConnected: boolean): Partial<Status> => ({
    state: 'leaving',
    waiting: [waiting('acknowledgement', 'several', { member: 'birch', count: 9, isConnected })],
  });
  expect(textOf(leaving(true))).toBe('');
  expect(textOf(leaving(true), true)).toContain('not acknowledged');
  expect(textOf(leaving(false))).toContain('birch is unreachable');
});

test('if the quorum waits for confirm-disk, status gives that command, its hosts and its risk', () => {
  const text = textOf({ waiting: [waiting('quorum', 'unconfirmed', { members: ['h2', 'h3'] })] });
  expect(text).toMatch(/`hedgerow confirm-disk` on h2, h3, but only if .*\n +Risk: /);
  expect(text).not.toMatch(/hedgerow (doctor|status)/);
});

test('after a machine id change, status gives one step, which warns that the node may be a clone', () => {
  const changed = alarm('clone', 'machine-changed', { detail: 'the machine id changed' });
  const alarms = [{ ...changed, ...adviceFor('alarm', 'clone') }];
  const text = textOf({ alarms, recovery: plan('adopt') });
  expect(text.match(/^ +\d\. \w+/gm)).toEqual(['  1. Confirm']);
  expect(text).toMatch(/is a copy, stop.*\n +Risk: .*\n +hedgerow confirm-disk$/);
});

test('status gives one remedy for the containers of a Docker network without the driver', () => {
  const addresses = [{ address: '10.0.5.2', where: 'a container' }];
  const held = waiting('held', 'no-claim', { pool: 'default', addresses });
  const args = { pool: 'default', prefix: '10.0.0.0/16', network: '10.0.5.0/24', device: 'br-a' };
  const notices = [overlapWarning('docker-network', args)];
  expect(textOf({ waiting: [held] })).toContain('hedgerow import');
  expect(textOf({ waiting: [held], notices })).not.toContain('hedgerow import');
});
