// Runs a cluster member inside your own program. Run it with `npm run example -- embed`.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { createAgent, initCluster, must } from '@hedgerow/node-agent';

const home = mkdtempSync(`${tmpdir()}/hedgerow-`);
const [stateDir, runDir] = [`${home}/state`, `${home}/run`];
must(initCluster({ stateDir, cluster: 'demo', pools: ['pods=10.9.0.0/16'] }));

const agent = must(await createAgent({ stateDir, runDir, listen: ['/ip4/127.0.0.1/tcp/0'] }));
agent.on('full', (pool, why) => console.log(`no free address in ${pool}: ${why}`));
agent.on('alarm', ({ message }) => console.error(message));

const pod = must(await agent.allocate({ pool: 'pods', attachment: 'pod-1' }));
console.log(`pod-1 has ${pod.cidr}, gateway ${pod.gateway}`);
must(agent.release({ attachment: 'pod-1' }));
await agent.stop();
rmSync(home, { recursive: true });
