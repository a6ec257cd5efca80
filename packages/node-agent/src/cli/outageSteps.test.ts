// These tests print the opening of `status` on h1, whose agent is a stub.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok } from '@hedgerow/core';
import { alarm, type Remedy, recoveryStep, waiting } from '@hedgerow/core/internal/diagnostics';
import { expect, onTestFinished, test } from 'vitest';
import type { AgentHandle } from '../api/index.ts';
import { startApi } from '../api/server.ts';
import { removalStep } from '../api/testAgent.ts';
import type { Status } from '../contract/status.ts';
import { authorityKeyPath } from '../member/index.ts';
import type { CallerContext } from './commands/types.ts';
import { stepsToShow } from './outageSteps.ts';
import { healthText } from './text/healthText.ts';

/** The host hN has the id KN. The first `count` hosts exist, and those in `off` do not answer. */
async function printed({
  count = 2,
  off = ['K2'],
  operator = 'K1',
  hasKey = true,
  fault = 'no-answer',
  contactLeftMs = 0,
  plan = [] as Remedy['action'][],
  more = {} as Partial<Status>,
  isVerbose = false,
  names = [] as string[],
  env = {},
}): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'hg-outage-'));
  if (hasKey) writeFileSync(authorityKeyPath(folder), '');
  const members = Array.from({ length: count }, (_, at) => ({
    member: `K${at + 1}`,
    name: names[at] ?? `h${at + 1}`,
    role: `K${at + 1}` === operator ? 'operator' : 'member',
    dial: [`/ip4/192.0.2.${at + 1}/tcp/4710`],
  }));
  const nameOf = (id: string): string => id.replace('K', 'h');
  const words = names.length > 0 ? off : off.map(nameOf);
  const step =
    off.length * 2 >= count
      ? removalStep('force-forget', off, { names: words })
      : removalStep('forget', off, {
          names: words,
          waitMs: contactLeftMs,
          needsKey: off.includes(operator),
          ...(operator === 'K3' && { runOn: 'h3' }),
        });
  const agent = { members: () => members, planRemoval: () => ok({ steps: [step] }) };
  const server = must(await startApi(folder, agent as unknown as AgentHandle));
  onTestFinished(async () => {
    await server.close();
    rmSync(folder, { recursive: true });
  });
  const context = { nameOf, isOperator: true, holdDownMs: 1 };
  const status = {
    member: 'K1',
    alarms: [],
    waiting: off.map((target) => waiting('connection', 'failed', { target, fault, detail: fault })),
    recovery: plan.map((action) => recoveryStep({ action, members: off }, context)),
    nodes: members,
    ...more,
  } as unknown as Status;
  const caller = { config: { run: folder, state: folder }, io: { env } } as CallerContext;
  const recovery = await stepsToShow(caller, status, isVerbose);
  return healthText({ ...status, recovery }, false, isVerbose).join('\n');
}

test.each<[Remedy['action'][]]>([
  [[]],
  [['check-others', 'reconnect']],
  [['check-others', 'reconnect', 'force-forget']],
])(
  "if one of two hosts is off, status advises to start or forget it, when the agent's recovery plan is %j",
  async (plan) => {
    expect((await printed({ plan })).split('\n')).toEqual([
      'cause',
      '  - no connection to h2 (192.0.2.2): it does not answer. Check that it is on and has this address',
      'next',
      '  1. Start h2, or repair the network. The hosts then reconnect automatically.',
      '  2. Only if h2 is permanently off, forget it.',
      '     Risk: This cannot be undone. If h2 still runs, two containers can get the same address. Check on that machine, because this host may be the one that is cut off.',
      '       hedgerow forget h2 --unsafe',
    ]);
  },
);

test('without the authority key, status says which file forget needs, and what to do if it is lost', async () => {
  expect(await printed({ hasKey: false })).toMatch(
    /copy of authority\.key.*was lost.*#replace-a-dead-host\.\n.*Risk.*\n +hedgerow forget h2 --unsafe --authority-key FILE$/,
  );
});

test('if one of three hosts is off, status advises an ordinary forget on a host that may run it', async () => {
  expect(await printed({ count: 3 })).toMatch(/forget it\.\n.*Risk.*\n +hedgerow forget h2$/);
  expect(await printed({ count: 3, operator: 'K3' })).toContain('Run this on h3.');
  expect(await printed({ count: 3, operator: 'K2' })).toMatch(
    /copy of authority\.key.*forget h2 --authority-key FILE$/s,
  );
  expect(await printed({ count: 3, contactLeftMs: 1000 })).toMatch(/forget h2 --wait$/);
});

test('if two of three hosts are unreachable, status offers their removal only with --verbose, after the checks', async () => {
  const cutOff = { count: 3, off: ['K2', 'K3'] };
  const plan: Remedy['action'][] = ['check-others', 'reconnect'];
  expect(await printed(cutOff)).not.toContain('forget');
  expect(await printed({ ...cutOff, plan })).not.toContain('forget');
  expect(await printed({ ...cutOff, plan, isVerbose: true })).toMatch(
    /1\. Check from another.*3\. Only if all of h2.*Risk.*hedgerow forget h2 h3 --unsafe$/s,
  );
});

test("--verbose prints the commands of the agent's plan unchanged", async () => {
  const text = await printed({ plan: ['reconnect', 'force-forget'], isVerbose: true });
  expect(text.match(/hedgerow forget .*/g)).toEqual([
    'hedgerow forget h2 --unsafe --authority-key FILE',
  ]);
});

test.each(['wrong-identity', 'same-address'])(
  'status advises forgetting the former member of a restored host, after the connection failure %s',
  async (fault) => {
    expect(await printed({ count: 3, fault, names: ['h1', 'h2', 'h2'] })).toMatch(
      /host h2 was restored.*K2 is its former member.*hedgerow forget K2$/s,
    );
  },
);

test('status suggests no forget for a host that answers, or while this node has an alarm', async () => {
  expect(await printed({ fault: 'wrong-key' })).not.toContain('forget h2');
  const alarms = [alarm('revoked', 'revoked', {})];
  expect(await printed({ more: { alarms } })).not.toContain('forget h2');
});

test.each([false, true])(
  'in a pod, status says not to start a host whose Node was deleted (verbose: %s)',
  async (isVerbose) => {
    const env = { KUBERNETES_SERVICE_HOST: '10.96.0.1' };
    const text = await printed({ count: 3, plan: ['reconnect', 'forget'], env, isVerbose });
    expect(text).toMatch(
      /deleted, skip.*kubectl events.*Otherwise: Start h2.*Risk.*hedgerow forget h2$/s,
    );
  },
);

test.each([
  [3, 0, /1\. No action is needed for h2: a deleted Node[^\n]*$/],
  [3, 64, /hedgerow forget h2$/],
  [2, 0, /hedgerow forget h2 --unsafe$/],
])(
  'in a pod, status advises on a deleted Node of %i that owns %i addresses',
  async (count, owned, advice) => {
    const deleted = [{ member: 'K2', name: 'h2', isConnected: false, guards: 0, owned }];
    const env = { KUBERNETES_SERVICE_HOST: '10.96.0.1' };
    expect(await printed({ count, env, more: { drains: { draining: [], deleted } } })).toMatch(
      advice,
    );
  },
);
