// An attacker with the founder's key can grant again all space that came from the founder. The documented commands resolve that dispute,
// and later records by that key have no effect.

import { join } from 'node:path';
import { must } from '@hedgerow/core';
import {
  entryId,
  type RecordBody,
  recordId,
  type SignedEntry,
  signMember,
  signRecord,
} from '@hedgerow/core/internal/entries';
import { decodeGenesis, genesisRecords } from '@hedgerow/core/internal/membership';
import { yjsEncoding } from '@hedgerow/core/internal/replica';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { signerOf } from '../../packages/node-agent/src/member/identity/keys/index.ts';
import { openState } from '../../packages/node-agent/src/member/store/index.ts';
import type { AgentProcess } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createNodes, formCluster, startReady, untilGuarded } from '../support/processCluster.ts';
import { createHome, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { joinWithToken } from './attacks/identity.ts';
import { createRogueNode, messageFrame, type RogueNode } from './attacks/rogueNode.ts';

const cleanup = createCleanup();
let nodes: readonly TestNode[];
let agents: AgentProcess[];
let key: string;
/** An admitted member that has not been detected yet. It publishes what the stolen key signs. */
let thief: RogueNode;
beforeAll(async () => {
  const home = createHome(cleanup);
  nodes = await createNodes(cleanup, ['a', 'b', 'c'], home);
  key = join(home, 'authority.key');
  const words = ['default=10.78.0.0/22,block=28', `--authority-key=${key}`];
  const { token, started } = await formCluster(nodes, words, startReady, 'at once');
  agents = [...started];
  // A plain `forget` needs the guardians of the first node.
  await untilGuarded(agents);
  await until('somebody else is let in', async () => {
    const identity = await joinWithToken(token);
    if (identity.ok) thief = await createRogueNode({ token, identity: identity.value });
    return identity.ok;
  });
});
afterAll(async () => {
  await thief?.node.stop();
  await cleanup.run();
});

/** The stolen key, and the record by which its member once owned everything. */
function steal({ place }: TestNode): { signer: ReturnType<typeof signerOf>; root: RecordBody } {
  const { key: stolen, store } = must(openState(place.stateDir));
  const [root] = genesisRecords(must(decodeGenesis(store.identity.genesis)));
  store.close();
  return { signer: signerOf(stolen), root: root as RecordBody };
}

let published = 0;

/** Publishes these, and waits until the targets have them: what comes after them in the log shows that. */
async function publish(entries: readonly SignedEntry[]): Promise<void> {
  const { network, signer, proof } = thief;
  const name = `thief-${published++}`;
  const body = { network, member: signer.member, sequence: published, name, zone: '', store: 'x' };
  const last = signMember(signer, { ...body, nodeAddresses: [], dial: [] });
  for (const node of nodes.slice(1)) {
    const stream = await thief.open(node.address);
    for (const [at, entry] of [...entries, last].entries()) {
      const place = { network, signer, proof, storeId: `${name}-${at}`, id: entryId(entry), entry };
      const update = yjsEncoding.update(place) as Uint8Array;
      stream?.send(messageFrame({ type: 'syncUpdate', update, more: false }));
    }
    await until(`${node.place.name} has heard it`, async () => {
      const all = await node.json<readonly { readonly name: string }[]>('member', 'ls');
      return all.some((member) => member.name === name);
    });
  }
}

interface Listed {
  readonly total: number;
  readonly disputes: readonly { readonly signer: { readonly name: string } }[];
}

it('disputes from a stolen founder key stop allocation only until the operator revokes the key and resolves them', async () => {
  const [a, b, c] = nodes as [TestNode, TestNode, TestNode];
  const disputes = (): Promise<Listed> => b.json('dispute', 'ls');
  expect((await b.cni('ADD', 'before')).ok).toBe(true);
  await agents[0]?.kill();
  const { signer, root } = steal(a);
  const lie = (owner: string, prefix = root.prefix): SignedEntry => {
    const predecessors = [recordId(root)];
    const body = { ...root, prefix, version: 2, owner, predecessors, kind: 'grant' as const };
    return signRecord(signer, body);
  };
  const { member } = (await agents[2]?.status()) ?? { member: '' };
  await publish([lie(member), lie(signer.member)]);
  for (const node of [b, c]) expect((await node.cni('ADD', 'x', { waitMs: 500 })).ok).toBe(false);
  const status = await b.cli('status');
  expect(status.stdout).toContain('hedgerow dispute end');
  expect((await disputes()).disputes[0]?.signer.name).toBe('a');

  const authority = ['--authority-key', key];
  expect(await b.cli('member', 'revoke', 'a', '--yes', ...authority)).toMatchObject({ code: 0 });
  expect(await b.cli('dispute', 'end', ...authority)).toMatchObject({ code: 0 });
  for (const node of [b, c]) {
    await until(`${node.place.name} gives out addresses`, async () => {
      return (await node.cni('ADD', 'after', { waitMs: 1000 })).ok;
    });
  }
  await publish([lie(thief.signer.member), lie(member, '10.78.0.0/23')]);
  for (const node of [b, c]) expect((await node.cni('ADD', 'again')).ok).toBe(true);

  // The stolen node's remaining space is disputed too. It is reclaimed by a forget, and the dispute is then resolved.
  const accomplice = ['member', 'revoke', thief.signer.member, '--yes', ...authority];
  expect(await b.cli(...accomplice)).toMatchObject({ code: 0 });
  const forgotten = await b.cli('forget', 'a', '--now', '--yes', '--timeout', '40s', ...authority);
  expect(forgotten.code, forgotten.stderr).toBe(0);
  await until('nothing is disputed any more', async () => {
    if ((await disputes()).total > 0) await b.cli('dispute', 'end', ...authority);
    return (await disputes()).total === 0;
  });
  const map = await agents[1]?.map();
  const owners = new Set(map?.pools.flatMap(({ pieces }) => pieces.map(({ owner }) => owner)));
  expect([...owners].sort()).toEqual([member, (await agents[1]?.status())?.member].sort());
  expect((await agents[1]?.status())?.alarms).toEqual([]);
});
