import { expect, test } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { entryId, signRecord } from '../../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../../entries/types.ts';
import type { SimNode } from '../../testing/machine/node.ts';
import {
  destroyMachines,
  forceForget,
  ownershipProblems,
  settledCluster,
} from '../../testing/run/lossFixtures.ts';
import { latestAcceptor } from '../guarding/index.ts';
import { founder, poolRequest } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import type { Census, NodeState } from '../state/index.ts';
import { publishPoolAdditions } from './poolAdditions.ts';

/** An empty census reply. */
const silence = {
  ...{ owners: [founder], stuck: [], isShut: true, held: [], leaving: [], dealings: [], owned: '' },
};
const done = 'done: this host now owns its addresses';

test("a census recovers a new pool whose record only the lost member's guardians had stored", () => {
  const spare = {
    name: 'more',
    prefix: '10.96.0.0/24',
    blockLength: 26,
    subnet: 'pool',
  } as const;
  const cluster = settledCluster(6, 7, spare);
  const [first, ...others] = cluster.nodes as [SimNode, ...SimNode[]];
  const request = { type: 'membership', entries: [cluster.replicas.want(spare)] } as const;
  first.take(request);
  while (first.replica?.pools.wanted.length === 0) cluster.runUntil(cluster.nowMs + 0.1);
  first.disk.isFull = true;
  cluster.runUntil(cluster.nowMs + 3_000);
  const knows = ({ replica }: SimNode): boolean => replica?.pools.current.has('more') === true;
  expect(cluster.nodes.filter(knows)).toEqual([]);
  const keptBy = ({ state }: SimNode): readonly SignedRecord[] =>
    latestAcceptor(state as NodeState, first.member)?.record.accepted?.cell.value.unpublished ?? [];
  const keepers = others.filter((node) => keptBy(node).length > 0);
  expect(keepers).toHaveLength(4);
  const [record] = keptBy(keepers[0] as SimNode) as [SignedRecord];
  const lost = [first, ...keepers.slice(1)];
  const living = others.filter((node) => !lost.includes(node));
  destroyMachines(cluster, lost);
  expect(forceForget(living[0] as SimNode, lost)).toEqual(lost.map(() => done));
  expect(living.filter(knows)).toEqual(living);
  expect(living.map(({ replica }) => replica?.has(entryId(record)))).toEqual([true, true]);
  expect(ownershipProblems(cluster, living)).toEqual([]);
});

test('a census ignores a forged pool addition, and publishes a genuine one only once', () => {
  const lost = bootedNode();
  lost.isDiskSlow = true;
  lost.receiveGossip(poolRequest('more', '10.9.0.0/20'));
  lost.store();
  const [record] = lost.estate.unpublished as readonly [SignedRecord];
  const turn = bootedNode({ member: 'b' }).turn();
  const censusWith = (addition: SignedRecord): Census => ({
    ...{ named: [founder], owners: [founder], orders: [], now: false, deadlineMs: 0, nextAtMs: 0 },
    ...{ stuck: [], added: new Set(), inherits: undefined },
    answers: new Map([
      [
        'c',
        { ...silence, additions: [{ record: addition, epoch: 2, ballot: lost.register.ballot }] },
      ],
    ]),
  });
  const forged = { ...signRecord(fakeSigner('c'), record.body), certificate: record.certificate };
  expect(publishPoolAdditions(turn, censusWith(forged as SignedRecord))).toBe(false);
  const census = censusWith(record);
  expect([publishPoolAdditions(turn, census), publishPoolAdditions(turn, census)]).toEqual([
    true,
    false,
  ]);
});
