// What a real agent costs whose set tells of thousands of members: more than this machine could run. Run with
//   npm run bench -- --only members [--nodes 50,1000,5000] [--idle 60] [--write]
import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { must } from '../packages/core/src/index.ts';
import { genesisRecords } from '../packages/core/src/membership/index.ts';
import { createLedger, createYjsReplica } from '../packages/core/src/replica/index.ts';
import {
  keyFromSeed,
  signerOf,
  verify,
} from '../packages/node-agent/src/member/identity/keys/index.ts';
import { storedGenesis } from '../packages/node-agent/src/member/runtime/storedSet.ts';
import { type OpenedState, openState } from '../packages/node-agent/src/member/store/index.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { usageOf } from '../tests/support/processUsage.ts';
import { createHome } from '../tests/support/testNode.ts';
import { formTimedCluster, medianSeconds, type StartedAgent, startAndMeasure } from './agents.ts';
import { idleCostOfAgents, idleWrites, settle } from './idle.ts';
import {
  createSection,
  describeDateAndLoad,
  describeMachine,
  logProgress,
  median,
} from './page.ts';
import { founderTransport, joinEntries } from './synthetic.ts';

/** How many agents run. The founder does not, because its reserve is granted to the synthetic members. */
const realAgentCount = 4;
/** How many more members join while the agents run, and the time between two joins. */
const [lateJoinerCount, joinIntervalMs] = [100, 300];
/** After three heartbeats, and within two more, the agents replace the stopped founder as their guardian. Until then they are not idle. */
const settleSeconds = 330;

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '50,1000,5000' },
    idle: { type: 'string', default: '60' },
    write: { type: 'boolean', default: false },
  },
});

/** Creates the logs of `count` synthetic members. */
function createMemberLogs(founder: OpenedState, count: number): readonly Uint8Array[] {
  const { identity, storeId } = founder.store;
  const { network } = identity;
  const trust = storedGenesis(identity.genesis, network);
  const { estate } = must(founder.store.loadRegister());
  const all = Array.from({ length: count }, () => {
    const signer = signerOf(keyFromSeed(randomBytes(32)));
    return {
      member: signer.member,
      store: randomBytes(storeId.length / 2).toString('hex'),
      signer,
    };
  });
  return all.map(({ signer, store }, at) => {
    const ledger = createLedger({ network, roots: genesisRecords(trust), verify, trust });
    const replica = createYjsReplica({ network, signer, storeId: store, verify, ledger });
    return replica.prepare(joinEntries(founder, estate, all, at)) as Uint8Array;
  });
}

/** Milliseconds of CPU that each agent takes for one of these. The founder tells them. */
async function measureUpdateCpu(
  founder: OpenedState,
  all: readonly StartedAgent[],
  updates: readonly Uint8Array[],
): Promise<readonly number[]> {
  const transport = await founderTransport(founder);
  try {
    for (const { node } of all) must(await transport.dial([node.address]));
    const before = all.map(({ agent }) => usageOf(agent.pid).cpuMs);
    for (const update of updates) {
      for (const to of transport.connected())
        transport.send(to, { type: 'syncUpdate', update, more: false });
      await sleep(joinIntervalMs);
    }
    return all.map(
      ({ agent }, at) => (usageOf(agent.pid).cpuMs - (before[at] as number)) / updates.length,
    );
  } finally {
    await transport.stop();
  }
}

async function measure(count: number): Promise<string> {
  const cleanup = createCleanup();
  const stop = (all: readonly StartedAgent[]) => Promise.all(all.map(({ agent }) => agent.stop()));
  try {
    const initialAgents = await formTimedCluster(cleanup, createHome(cleanup), realAgentCount + 1);
    await stop(initialAgents);
    logProgress(`${count} members are made up`);
    const states = initialAgents.map(({ node }) => must(openState(node.place.stateDir)));
    const founder = states[0] as OpenedState;
    const logs = createMemberLogs(founder, count - initialAgents.length + lateJoinerCount);
    const updates = logs.slice(0, -lateJoinerCount);
    for (const { store } of states) {
      must(store.persist({ updates }));
      store.close();
    }
    const startAll = () =>
      Promise.all(initialAgents.slice(1).map(({ node }) => startAndMeasure(node)));
    // The first start verifies the votes, as a node does when it receives them.
    await stop(await startAll());
    const all = await startAll();
    const pids = all.map(({ agent }) => agent.pid);
    const idleSeconds = Number(values.idle);
    await settle(idleSeconds, settleSeconds);
    const [{ residentMb, cpuMsPerMinute }, bytes] = await Promise.all([
      idleCostOfAgents(pids, idleSeconds),
      idleWrites(pids, idleSeconds),
    ]);
    const cells = [
      medianSeconds(all.map(({ cpuMs }) => cpuMs)),
      ...[residentMb, cpuMsPerMinute, bytes].map((figure) => figure.toFixed(0)),
    ];
    const joinMs = median(await measureUpdateCpu(founder, all, logs.slice(-lateJoinerCount)));
    const { peers } = await (all[0] as StartedAgent).agent.status();
    return `| ${[peers.length + 1 - lateJoinerCount, ...cells, joinMs.toFixed(0)].join(' | ')} |`;
  } finally {
    await cleanup.run();
  }
}

const section = createSection('An agent that knows thousands of members');
section.print(`${realAgentCount} real agents restart on databases that hold the signed entries of a cluster of each size, before its first checkpoint. The other members do not run, so this shows the cost of
the replicated set, not of connections. The agents then learn of ${lateJoinerCount} more members, one at a time. All figures are medians over the agents.
All sizes run at the same time. The idle figures are taken after ${settleSeconds} s: before that, the agents replace a guardian that does not run, which
writes to their databases. Idle writes are \`agent.json\`, keep-alives, and log lines about the members that do not run.

Machine: ${describeMachine(tmpdir())};
${describeDateAndLoad()}.

| members | CPU to start, s | resident MB | idle CPU, ms per minute | idle bytes written per second | CPU per new member, ms |
| ---: | ---: | ---: | ---: | ---: | ---: |`);
for (const row of await Promise.all(values.nodes.split(',').map(Number).map(measure)))
  section.print(row);
if (values.write) section.write();
