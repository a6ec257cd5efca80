import { expect, test } from 'vitest';
import type { ForgetReport } from '../../contract/departures.ts';
import type { MemberReport } from '../../contract/members.ts';
import { roundedDurationText } from '../../support/text.ts';
import {
  alreadyForgottenPlanText,
  forceForgetPlanText,
  forgetPlanText,
  forgottenText,
  replacementHostAdvice,
} from './forgetText.ts';

const report: ForgetReport = {
  member: '12D3b',
  name: 'birch',
  isGone: false,
  isConnected: false,
  lastHeardMs: 7_300_000,
  owned: [
    { pool: 'default', prefix: '10.0.1.0/24', size: 256 },
    { pool: 'default', prefix: '10.0.4.0/26', size: 64 },
  ],
  restMs: 86_400_000,
  state: 'none',
};

const pinned: ForgetReport = { ...report, member: '12D3c', name: 'oak', pinnedBlocks: 2 };

test('the forget prompt names the host, what happens to its addresses, and the risk', () => {
  expect(forgetPlanText(report, false).split('\n')).toEqual([
    'Forget birch (12D3b): you confirm that it is permanently off. It last answered 2 h ago.',
    'A remaining host takes over 320 addresses of pool default. Those that birch may have used stay unused for 24 h.',
    'Risk: This cannot be undone. If birch still runs or boots again, two containers can get the same address. Power birch off first.',
  ]);
});

test('the forget prompt warns of duplicates if the host boots again, even if it has pinned blocks', () => {
  for (const text of [
    forgetPlanText(pinned, false),
    forceForgetPlanText([pinned], false, 'alder', false),
  ])
    expect(text).toMatch(
      /pinned to oak, for a boot without the other hosts, stay unused until you free them.*If oak still runs or boots again, two containers can get the same address/s,
    );
  expect(forceForgetPlanText([pinned, report], false, 'alder', false)).toContain(
    'If oak or birch still runs or boots again',
  );
});

test('the force-forget prompt warns that hosts which boot and reach each other can use more than their pinned blocks', () => {
  expect(forceForgetPlanText([pinned, { ...pinned, name: 'elm' }], false, 'alder', false)).toMatch(
    /If oak or elm still runs or boots again, two.*reach each other, they can use ANY/s,
  );
});

test('a force-forget says that all addresses stay unused, and does not advise --now', () => {
  const text = forceForgetPlanText([report], false, 'alder', false);
  expect(text).toContain('ALL of them stay unused for 24 h.');
  expect(text).not.toContain('--now');
});

test.each<[string, (lost: ForgetReport) => string]>([
  ['a forget', (lost) => forgetPlanText(lost, true)],
  ['a force-forget', (lost) => forceForgetPlanText([lost], true, 'alder', false)],
  ['a later confirmation', alreadyForgottenPlanText],
])(
  'the plan of %s with --now warns that the host must never boot again, and says if it may still be running',
  (_, textOf) => {
    expect(textOf(pinned)).toMatch(
      /never boot again.*immediately \(--now\).*Risk: .*or boots again/s,
    );
    expect(textOf(pinned)).not.toContain('stay unused');
    expect(textOf({ ...report, triedMs: 0 })).toContain('birch IS STILL RUNNING');
    expect(textOf({ ...report, answers: 'wrong key' })).toContain(
      'birch SEEMS TO BE RUNNING: wrong key',
    );
    expect(textOf({ ...report, isRevoked: true })).toContain('does not prove that it is off');
  },
);

test('the prompt says whether durable addresses are kept or released', () => {
  const lost: ForgetReport = { ...report, durable: 2, keepsDurable: true };
  expect(forgetPlanText(lost, false)).toContain('keeps the 2 durable addresses of birch');
  for (const text of [
    forgetPlanText(lost, false, 2),
    forceForgetPlanText([lost], false, 'alder', false),
  ])
    expect(text).toContain('releases the 2 durable addresses of birch');
});

test('the forget prompt counts addresses by pool', () => {
  const six = { pool: 'six', prefix: 'fd00::/64', size: Number.MAX_SAFE_INTEGER } as const;
  expect(forgetPlanText({ ...report, owned: [six, ...report.owned, six] }, false)).toContain(
    '2^53 or more addresses of pool six, 320 addresses of pool default.',
  );
});

test('the forget prompt says if it knows no contact with the member and none of its addresses', () => {
  expect(forgetPlanText({ ...report, owned: [], name: '', lastHeardMs: null }, false)).toMatch(
    /^Forget 12D3b: .*no record of contact.*none are known here/s,
  );
});

test('the result of a forget names the heir, if it is known', () => {
  const heir = { member: '12D3a', name: 'alder' };
  expect(forgottenText({ ...report, heir })).toBe(
    'birch (12D3b) is forgotten: its addresses now belong to alder (12D3a).',
  );
  expect(forgottenText(report)).toBe('birch (12D3b) is forgotten.');
});

test('durations are rounded to seconds, minutes or hours', () => {
  expect([300, 90_000, 120_000, 7_100_000, 7_200_000, 86_400_000].map(roundedDurationText)).toEqual(
    ['0 s', '90 s', '2 min', '118 min', '2 h', '24 h'],
  );
});

test.each([
  ['h3', ['h1'], 'on h2, which prints the line'],
  ['h2', ['h1'], 'here, which prints the line'],
  ['h2', ['h3'], 'on h1, which prints the line'],
  ['h3', ['h1', 'h2'], 'here, which prints the next step'],
])(
  'on %s, after %j are forgotten, the advice for a replacement is to run "up" %s',
  (self, gone, expected) => {
    const members = [
      { name: 'h1', role: 'operator' },
      { name: 'h2', role: 'operator', by: 'h1' },
      { name: 'h3', role: 'member', by: 'h2' },
    ].map((each) => ({
      ...each,
      member: each.name,
      connected: each.name !== self,
      isGone: gone.includes(each.name),
    }));
    expect(replacementHostAdvice(members as MemberReport[], self)).toContain(expected);
  },
);
