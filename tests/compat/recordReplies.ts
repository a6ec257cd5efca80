// For `record.ts`: replies that members exchange outside the direct protocol, with all optional fields.

import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ReleaseBuild } from '../support/releases.ts';
import { partsWithHealthReply, type RecordedReplies } from './recording.ts';

const member = `12D3KooW${'A'.repeat(44)}`;
const address = '10.45.0.9';

const names = {
  records: [['db', address]],
  projects: [
    {
      name: 'shop',
      addresses: [address],
      stopped: ['cache'],
      stateful: [address],
      hasOwnNetwork: true,
    },
  ],
  copies: [{ name: 'db', project: 'shop', member, container: 'shop-db-1', runtime: 'podman' }],
};

const health = {
  outages: [{ code: 'no-allocation', message: 'The pool is full.' }],
  isLeaving: true,
  tunnel: ['10.45.0.8'],
  containers: [address],
};

/** Returns a member's replies about its DNS names and its health, and what they say. */
export async function recordReplies(build: ReleaseBuild): Promise<RecordedReplies> {
  return {
    member,
    names: { sample: names, reply: await namesReply(build) },
    health: { sample: health, reply: await healthReply(build) },
  };
}

/** Only a running agent encodes its own health, so this encodes the sample and has the release read it. */
async function healthReply({ tree }: ReleaseBuild): Promise<string> {
  const root = join(tree, 'packages/node-agent');
  const { encode } = await import(join(root, 'node_modules/cborg/cborg.js'));
  const { queryHealth } = await import(join(root, 'dist/member/status/nodeHealth.js'));
  const reply = Buffer.from(encode(health)).toString('base64');
  if (!isDeepStrictEqual(await queryHealth(partsWithHealthReply(member, reply), member), health))
    throw new Error('Correct the sample of health in recordReplies.ts.');
  return reply;
}

async function namesReply({ tree }: ReleaseBuild): Promise<string> {
  const source = join(tree, 'packages/node-agent/dist/dns/exchange.js');
  const { NameExchange } = await import(source);
  const exchange = new NameExchange({
    self: member,
    claims: () => [],
    copies: () => names.copies,
    onChange: () => undefined,
  });
  exchange.setMembers([member], () => new Map());
  exchange.publish(new Map([['db', [address]]]), names.projects);
  const question = Buffer.from(JSON.stringify({ type: 'names' }));
  return Buffer.from(exchange.answer(question, member)).toString('base64');
}
