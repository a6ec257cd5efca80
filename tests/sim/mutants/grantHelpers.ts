// What situations around single grants are made of.
import type { Message } from '@hedgerow/core/internal/cluster';
import type { Estate } from '@hedgerow/core/internal/estate';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { wait } from './helpers.ts';

type Input = Parameters<SimNode['take']>[0];
export type Grant = Extract<Message, { type: 'grant' }>;

export const setupFailed = 'the situation does not come about';

export function estateOf({ cluster, member }: SimNode): Estate {
  return cluster.registers.of(member)[0] as Estate;
}

/** From now on the node gets no input that `isLost` selects. */
export function dropInputs(node: SimNode, isLost: (input: Input) => boolean): void {
  const deliver = node.take.bind(node);
  node.take = (input) => (isLost(input) ? undefined : deliver(input));
}

/** The recipient requests one block, by default the first of the donor's reserve. Returns the grant as it arrived. */
export function grantBlock(
  cluster: Cluster,
  donor: SimNode,
  recipient: SimNode,
  earlierGrant?: Grant,
): Grant {
  const { name: pool, blockLength: length } = cluster.genesis.pools[0] ?? {
    name: '',
    blockLength: 0,
  };
  const reserve = estateOf(donor).holdings.find(({ use }) => use === 'reserve');
  const block = earlierGrant?.record.body.prefix ?? `${reserve?.prefix.split('/')[0]}/${length}`;
  let grant: Grant | undefined;
  dropInputs(recipient, (input) => {
    if (input.type === 'message' && input.message.type === 'grant') grant ??= input.message;
    return false;
  });
  const inCounter = estateOf(recipient).in[donor.member] ?? 0;
  const message = { type: 'request', pool, length, needed: true, inCounter, block } as const;
  donor.take({ type: 'message', from: recipient.member, message });
  wait(cluster, 2_000);
  if (grant === undefined) throw new Error(`${setupFailed}: ${donor.name} does not grant ${block}`);
  return grant;
}

/** Three members with reserve, of which the first two have had no dealings. */
export function pickGrantNodes(
  cluster: Cluster,
): readonly [donor: SimNode, recipient: SimNode, third: SimNode] {
  const nodes = cluster.nodes.slice(1);
  for (const donor of nodes) {
    const { in: accepted, out } = estateOf(donor);
    const others = nodes.filter((each) => each !== donor);
    const recipient = others.find(({ member }) => !(member in accepted || member in out));
    const third = others.find((each) => each !== recipient);
    if (recipient !== undefined && third !== undefined) return [donor, recipient, third];
  }
  throw new Error(`${setupFailed}: all members have traded`);
}

export function checkSingleHolder(
  cluster: Cluster,
  { record: { body } }: Grant,
): string | undefined {
  const { from: block } = cluster.space.range(body.pool, body.prefix);
  const holders = cluster.registers.all().filter(({ holdings }) =>
    holdings.some(({ pool, prefix }) => {
      const { from, to } = cluster.space.range(pool, prefix);
      return from <= block && block < to;
    }),
  );
  if (holders.length === 1) return cluster.violation?.message;
  return `${holders.length} registers hold ${body.prefix}`;
}
