// The short form: attacks for a moment each, on real agents. What depends on the speed of the machine is measured
// by `npm run redteam`, for tests/redteam/README.md.

import { spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  keyFromSeed,
  loadKey,
  seedOf,
} from '../../packages/node-agent/src/member/identity/keys/index.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { requires } from '../support/requires.ts';
import { isSoak, sample } from '../support/sample.ts';
import { hedgerowIpam, networkConfig, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { attacks } from './attacks/all.ts';
import * as lies from './attacks/forgeries.ts';
import { type Identity, joinWithToken } from './attacks/identity.ts';
import { heirs } from './attacks/takeovers.ts';
import { replays } from './attacks/updates.ts';
import { invalidTokens } from './invalidTokens.ts';
import { countAttempts } from './joins.ts';
import {
  createTargetCluster,
  storedStates,
  type TargetCluster,
  untilWritesStop,
} from './targetCluster.ts';
import { tryAttack } from './trial.ts';

/** The pause is shorter than an attack, so that ADDs meet each one. */
const briefly = { seconds: 0.3, pauseMs: 250 };

const cleanup = createCleanup();
let stand: TargetCluster;
let node: TestNode;
beforeAll(async () => {
  stand = await createTargetCluster(cleanup);
  node = stand.nodes[0] as TestNode;
});
afterAll(() => cleanup.run());

/** On a busy machine, the first handshake can time out. */
function admitAttacker(): Promise<Identity> {
  return until('the attacker has joined', async () => must(await joinWithToken(stand.order.token)));
}

/** Runs each of these attacks briefly, and checks the limits that hold for any attacker. */
async function attacked(
  these: object,
  identity?: Identity,
): Promise<'nothing' | 'entries' | 'blocks'> {
  const names = Object.keys(these);
  const assault = { names, ...briefly, ...(identity && { identity }) };
  const outcome = await tryAttack(cleanup, stand, assault);
  expect(Object.keys(outcome.struck)).toEqual(names);
  expect(Object.entries(outcome.struck).filter(([, count]) => count === 0)).toEqual([]);
  // The long form measures memory exactly. Here it also depends on the machine's load.
  expect(outcome.mostMb).toBeLessThan(4 * stand.idle.residentMb);
  expect(outcome.logBytes).toBeLessThan(64 * 1024);
  return outcome.changed;
}

it("a non-member changes no agent's stored state, with or without the pre-shared key", async () => {
  expect(await attacked(Object.fromEntries(sample(Object.entries(attacks), 4)))).toBe('nothing');
}, 1_200_000);

it('no node joins with a token that is expired, used up, revoked, or for another member', async () => {
  const codes = Object.keys(invalidTokens);
  const given = await Promise.all(Object.values(invalidTokens).map((make) => make(node)));
  await untilWritesStop(stand);
  const before = storedStates(stand);
  const answers = await Promise.all(given.map((token) => joinWithToken(token)));
  expect(answers).toMatchObject(codes.map((code) => ({ ok: false, error: { code } })));
  expect(storedStates(stand)).toEqual(before);
});

it('a revoked member can neither change stored state nor join again', async () => {
  const identity = await admitAttacker();
  const isListedOnAll = async (expected: boolean): Promise<boolean> => {
    const lists = await Promise.all(stand.nodes.map((each) => each.cli('member', 'ls', '--json')));
    return lists.every(
      ({ code, stdout }) => code === 0 && stdout.includes(identity.member) === expected,
    );
  };
  // A node that lacks the admission does not list the member either, and would store both entries during the attack.
  await until('all have the admission', () => isListedOnAll(true));
  const revoked = await node.cli('member', 'revoke', identity.member, '--yes');
  expect(revoked).toMatchObject({ code: 0 });
  await until('all have the revocation', () => isListedOnAll(false));
  await untilWritesStop(stand);
  expect(await attacked({ ...lies, replays }, identity)).toBe('nothing');
  const key = keyFromSeed(Buffer.from(identity.seed, 'hex'));
  expect(await joinWithToken(stand.order.token, key)).toMatchObject({
    error: { code: 'not-admitted' },
  });
});

if (isSoak())
  it('nodes can join while an attacker opens 500 silent connections a second', async () => {
    // Each join takes one attempt on an idle machine, and hundreds if the flood fills all connection slots.
    expect(await countAttempts(cleanup, stand, 4)).toBeLessThan(40);
  });

describe.skipIf(requires({ root: true, binaries: ['setpriv'] }))('another user of the host', () => {
  const nobody = { uid: 65_534, gid: 65_534, cwd: '/', encoding: 'utf8' } as const;

  it('cannot write to the run directory, read the state directory or allocate an address', async () => {
    const { runDir, stateDir } = node.place;
    for (const path of [stand.home, `${stand.home}/a`]) chmodSync(path, 0o755);
    // A link has no mode of its own: the directory decides who replaces it. A socket is used by writing.
    const found = spawnSync('find', [runDir, '!', '-type', 'l', '-writable'], nobody);
    expect(found).toMatchObject({ status: 0, stdout: '' });
    const secrets = spawnSync('find', [stateDir, '-mindepth', '1'], nobody);
    expect(secrets).toMatchObject({ status: 1, stdout: '' });
    const prefix = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'];
    const config = networkConfig(runDir, { waitMs: 0 });
    const call = { plugin: hedgerowIpam, verb: 'ADD', containerId: 'theirs', config } as const;
    expect(await callCni({ ...call, prefix })).toMatchObject({ ok: false });
  });
});

it('a pod cannot request an address that is invalid, reserved, or in use on any node', async () => {
  const taken = addressOf(await node.cni('ADD', 'victim'));
  const away = addressOf(await (stand.nodes[1] as TestNode).cni('ADD', 'remote'));
  const config = networkConfig(node.place.runDir, { waitMs: 0 });
  const call = { plugin: hedgerowIpam, verb: 'ADD', containerId: 'pod', config } as const;
  for (const wish of [taken, away, '10.91.0.0', '10.91.0.1', '127.0.0.1', '../..', '\n{}']) {
    const { ok } = await callCni({ ...call, args: `IP=${wish}` });
    expect([wish, ok]).toEqual([wish, false]);
  }
  const held = await node.json<readonly { readonly container: string }[]>('addr', 'ls');
  expect(held.map(({ container }) => container)).toEqual([expect.stringContaining('victim')]);
});

it("a Byzantine member cannot take another member's open block", async () => {
  const identity = await admitAttacker();
  expect(await attacked(lies, identity)).toBe('entries');
  // A detected attacker is banned for a while, so a second one replays the members' messages.
  const second = await admitAttacker();
  expect(await attacked({ replays, heirs }, second)).not.toBe('blocks');
});

it("an attacker with the founder's key can neither remove a running member nor inherit its space", async () => {
  const [first, ...agents] = stand.agents;
  await first?.stop();
  const key = must(loadKey(join(node.place.stateDir, 'key')));
  const seed = Buffer.from(seedOf(key)).toString('hex');
  const targets = stand.order.targets.slice(1);
  const left = {
    ...stand,
    agents,
    nodes: stand.nodes.slice(1),
    order: { ...stand.order, targets },
  };
  const identity = { member: key.member, seed, proof: [] };
  const assault = { names: ['heirs'], ...briefly, identity };
  const { struck, changed } = await tryAttack(cleanup, left, assault);
  expect(struck.heirs).toBeGreaterThan(0);
  // Its entries are stored like those of any member, but have no effect.
  expect(changed).toBe('entries');
  const statuses = await Promise.all(agents.map((agent) => agent.status()));
  expect(statuses.flatMap(({ alarms }) => alarms)).toEqual([]);
});
