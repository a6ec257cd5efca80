// Runs a cluster member inside your own program. Run it with `npm run example -- embed`.
// Append the path of `hedgerow-ipam` to let the plugin allocate too.
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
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

// The CNI plugin allocates from the same blocks, if its network names this agent's run directory.
const network = {
  cniVersion: '1.0.0',
  name: 'pods',
  ipam: { type: 'hedgerow-ipam', pools: ['pods'], runDir },
};
const plugin = process.argv[2];
if (plugin === undefined) console.log(`a CNI network for this agent: ${JSON.stringify(network)}`);
else {
  const env = {
    CNI_COMMAND: 'ADD',
    CNI_CONTAINERID: 'web',
    CNI_IFNAME: 'eth0',
    CNI_NETNS: '/proc/self/ns/net',
    CNI_PATH: '/opt/cni/bin',
  };
  const call = promisify(execFile)(plugin, { env });
  call.child.stdin?.end(JSON.stringify(network));
  console.log(`the plugin gave web ${JSON.parse((await call).stdout).ips[0].address}`);
}
await agent.stop();
rmSync(home, { recursive: true });
