// A member of a release that shares no protocol version with this one. A transport with the member's key plays it.

import { must, ok } from '@hedgerow/core';
import { signGiveUp } from '@hedgerow/core/internal/entries';
import type { Agent, AgentOptions } from '@hedgerow/node-agent';
import { afterEach, expect, it, vi } from 'vitest';
import {
  createKey,
  keyFromSeed,
  loadAuthorityKey,
  signerOf,
} from '../../packages/node-agent/src/member/identity/keys/index.ts';
import {
  decodeToken,
  signBearerProof,
} from '../../packages/node-agent/src/member/identity/token/index.ts';
import { authorityKeyPath, openState } from '../../packages/node-agent/src/member/store/index.ts';
import { directProtocolVersions } from '../../packages/node-agent/src/member/transport/directVersions.ts';
import { requestJoin } from '../../packages/node-agent/src/member/transport/index.ts';
import { closeAll, startPeer } from '../../packages/node-agent/src/member/transport/testPeers.ts';
import { createCleanup } from '../support/cleanup.ts';
import { embedCluster, joinAndStart, quickOptions } from '../support/embedded.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';

const pools = ['default=10.87.0.0/24,block=28'];
const cleanup = createCleanup();

afterEach(async () => {
  vi.restoreAllMocks();
  await closeAll();
  await cleanup.run();
});

/** Replaces the member's agent with one of protocol version 16, which dials `sponsor` and cannot be dialled itself. */
async function downgrade(member: Agent, { stateDir }: AgentOptions, sponsor: Agent) {
  const { psk, dial } = must(decodeToken(must(sponsor.createToken())));
  await member.stop();
  const { key, store } = must(openState(stateDir));
  const { genesis, network } = store.identity;
  store.close();
  const versions = [{ ...directProtocolVersions[0], version: 16 }] as const;
  const old = await startPeer(1, { key, psk, genesis, network, versions, bootstrap: dial });
  await until('the sponsor knows that the member runs', () =>
    must(sponsor.aboutForget(key.member)).preview?.obstacle?.includes('cannot connect'),
  );
  return old;
}

it('a joining agent of 0.7.0 is told to upgrade, and does not use up its token', async () => {
  const home = createHome(cleanup);
  const [alder] = await embedCluster(cleanup, ['alder'], pools, (name) => quickOptions(home, name));
  const token = must(alder.createToken({ uses: 1 }));
  const { dial, psk, signed, bearer } = must(decodeToken(token));
  const key = createKey();
  const proof = bearer && signBearerProof(signerOf(keyFromSeed(bearer)), key.member);
  // That release falls back to the join protocol without a feature level.
  const question = {
    network: alder.network,
    invitation: signed,
    ...(proof && { proof }),
  };
  const answer = await requestJoin({
    dial,
    psk,
    key,
    question,
    beforeRequest: () => ok(undefined),
  });
  expect(answer).toMatchObject({
    error: { code: 'too-old', message: expect.stringContaining('Upgrade') },
  });
  expect(alder.members()).toHaveLength(1);
  await joinAndStart(cleanup, quickOptions(home, 'birch'), token);
});

it('a member of another version is told to upgrade, and cannot be forgotten until it is off', async () => {
  const home = createHome(cleanup);
  const optionsOf = (name: string) => quickOptions(home, name);
  const [alder, , cedar] = await embedCluster(
    cleanup,
    ['alder', 'birch', 'cedar'],
    pools,
    optionsOf,
  );
  must(await cedar.untilReady());
  const old = await downgrade(cedar, optionsOf('cedar'), alder);
  await until('the older agent knows why it cannot connect', () =>
    old.transport.dials().some(({ refusal }) => refusal?.code === 'other-version'),
  );

  const authority = signerOf(must(loadAuthorityKey(authorityKeyPath(optionsOf('alder').stateDir))));
  const orders = [
    signGiveUp(alder.network, authority, { member: cedar.member, heir: alder.member }),
  ];
  for (const options of [{}, { now: true }, { unsafe: { orders } }])
    expect(alder.forget(cedar.member, options)).toMatchObject({
      error: { code: 'refused', message: expect.stringMatching(/^cedar.* is still running/) },
    });

  await old.transport.stop();
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 60_000);
  expect(must(alder.aboutForget(cedar.member)).preview?.obstacle ?? '').not.toContain(
    'cannot connect',
  );
});
