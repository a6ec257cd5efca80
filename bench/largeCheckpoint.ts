// What a checkpoint of thousands of members costs one real agent, beside release 0.3.0. Run with
//   npm run bench -- --only large [--nodes 1000,5000] [--idle 90] [--write]
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { must } from '../packages/core/src/index.ts';
import { openState } from '../packages/node-agent/src/member/store/index.ts';
import { type Cleanup, createCleanup } from '../tests/support/cleanup.ts';
import { createHome, createNode, hedgerow } from '../tests/support/testNode.ts';
import { until } from '../tests/support/until.ts';
import {
  measureJoiner,
  measureProposer,
  measureVoter,
  residentAfterRestart,
} from './largeCheckpoint/roles.ts';
import type { Cost, JoinedNode } from './largeCheckpoint/subject.ts';
import { createVoters, type Voters } from './largeCheckpoint/voters.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
import { buildOfVersion } from './releases.ts';

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '1000,5000' },
    idle: { type: 'string', default: '90' },
    write: { type: 'boolean', default: false },
  },
});
const release = '0.3.0';

/** A program, and the code that opens its database without upgrading it. */
interface Build {
  readonly program: string;
  readonly open: typeof openState;
}

type Nodes = readonly [proposer: JoinedNode, voter: JoinedNode, joining: JoinedNode];

/** Joins one node per role. The proposer has the lowest id, and so the earliest turn. */
async function joinNodes(
  parentCleanup: Cleanup,
  { program, open }: Build,
  token: string,
): Promise<Nodes> {
  const home = createHome(parentCleanup);
  const nodes: JoinedNode[] = [];
  for (const name of ['alder', 'birch', 'cedar']) {
    const cleanup = createCleanup();
    parentCleanup.add(name, () => cleanup.run());
    const node = await createNode(cleanup, home, name);
    node.install({ hedgerow: program });
    await node.join(token);
    const state = must(open(node.place.stateDir));
    state.store.close();
    const store = (updates: readonly Uint8Array[]): void => {
      const opened = must(open(node.place.stateDir)).store;
      must(opened.persist({ updates }));
      opened.close();
    };
    nodes.push({ node, member: state.key.member, program, cleanup, store });
  }
  return nodes.sort((a, b) => (a.member < b.member ? -1 : 1)) as [
    JoinedNode,
    JoinedNode,
    JoinedNode,
  ];
}

function figuresOf(role: string, cost: Cost): Record<string, number> {
  logProgress(`${role}: ${JSON.stringify(cost)}`);
  return {
    [`${role}: CPU, s`]: cost.cpuSeconds,
    [`${role}: longest stall, s`]: cost.stallSeconds,
    [`${role}: peak memory, MB`]: cost.peakMb,
  };
}

async function measureBuild(
  [proposer, voter, joining]: Nodes,
  voters: Voters,
): Promise<Record<string, number>> {
  const { cost, checkpoint } = await measureVoter(voter, voters);
  const voterFigures = figuresOf('voter', cost);
  await voter.cleanup.run();
  const proposerFigures = figuresOf('proposer', await measureProposer(proposer, voters));
  await proposer.cleanup.run();
  const joinerFigures = figuresOf('joining node', await measureJoiner(joining, voters, checkpoint));
  await joining.cleanup.run();
  const idleMb = await residentAfterRestart(voter, Number(values.idle) * 1000);
  return {
    ...voterFigures,
    ...proposerFigures,
    ...joinerFigures,
    'idle after a restart, MB': idleMb,
  };
}

async function measure(count: number, old: Build): Promise<readonly string[]> {
  const cleanup = createCleanup();
  try {
    const first = await createNode(cleanup, createHome(cleanup), 'founder');
    first.install({ hedgerow: old.program });
    // No synthetic member grants space. The agents are outside the pool's zone, so that they wait for none.
    const token = await first.init('default=10.0.0.0/8,zone=a');
    const agent = first.start();
    await until('the founder answers', () => agent.status());
    const builds = [
      await joinNodes(cleanup, { program: hedgerow, open: openState }, token),
      await joinNodes(cleanup, old, token),
    ];
    await agent.stop();
    const founder = must(openState(first.place.stateDir));
    cleanup.add('founder', () => founder.store.close());
    const maxProposerId = builds
      .map(([{ member }]) => member)
      .sort()
      .at(-1) as string;
    const voters = createVoters(founder, count - 2, maxProposerId);
    const [now = {}, before = {}] = await Promise.all(
      builds.map((nodes) => measureBuild(nodes, voters)),
    );
    return Object.entries(now).map(([label, figure]) => {
      const earlier = before[label] as number;
      const cells = [figure, earlier].map((each) => each.toFixed(label.endsWith('MB') ? 0 : 2));
      return `| ${[count, label, ...cells, (figure / earlier).toFixed(2)].join(' | ')} |`;
    });
  } finally {
    await cleanup.run();
  }
}

const { tree, hedgerow: program } = await buildOfVersion(release);
const { openState: open } = await import(join(tree, 'packages/node-agent/src/store/index.ts'));
const section = createSection('A checkpoint of thousands of members');
section.print(`One real agent takes part in a cluster's first checkpoint. The other members are synthetic, with five signed entries each, and one connection on loopback
delivers their gossip. The agent has no space and no guardians, and keeps dialling members that do not run. Both builds run at the same time, once.

- A **voter** checks a proposal, receives every member's support and vote, and takes the checkpoint.
- A **proposer** is measured until it has published its proposal. From then on it is a voter.
- A **joining node** downloads, verifies and takes the checkpoint.

A stall is the main thread's CPU time between two runs of a timer, so it leaves out waiting for the disk. Peak memory is the highest resident size since the agent's start.
Idle memory is that of the voter, ${values.idle} s after it restarts with the checkpoint.

The goals at 5,000 members are ratios of 0.2 for a voter's CPU, 0.1 for every stall and 0.6 for its peak memory, and at most six times the CPU of 1,000 members.
Whatever the scheduling, a voter verifies seven signatures per member, and holds the old and the new replicated set at once.
In a separate profile of 49 CPU seconds at 5,000 members, signatures took 16%, the three ledgers that a voter builds 29%, the rest of gossip 21%, and garbage collection 18%.

Machine: ${describeMachine(tmpdir())};
${describeDateAndLoad()}.

| members | | this build | ${release} | ratio |
| ---: | --- | ---: | ---: | ---: |`);
for (const count of values.nodes.split(',').map(Number))
  section.print((await measure(count, { program, open })).join('\n'));
if (values.write) section.write();
