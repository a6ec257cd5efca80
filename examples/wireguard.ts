// Two WireGuard gateways allocate their peers' addresses from shared pools. Run it with `npm run example -- wireguard`.
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { type Agent, createAgent, initCluster, joinCluster, must } from '@hedgerow/node-agent';

/** Run this once on each gateway: without a token on the first, and with a token from the first on the others. */
export async function setUp(home: string, token?: string): Promise<void> {
  const stateDir = `${home}/state`;
  const pools = ['vpn=10.8.0.0/20,routes=none', 'vpn6=fd00:8::/112,routes=none'];
  if (token === undefined) must(initCluster({ stateDir, cluster: 'vpn', pools }));
  else must(await joinCluster({ stateDir, token }));
}

/** Run this at every start. Real gateways listen on a fixed port of an address that the others can reach. */
export async function start(home: string, listen = '/ip4/127.0.0.1/tcp/0'): Promise<Agent> {
  const agent = must(
    await createAgent({ stateDir: `${home}/state`, runDir: `${home}/run`, listen: [listen] }),
  );
  agent.on('alarm', ({ message }) => console.error(message));
  return agent;
}

/** The peer's section for `wg addconf`. The same key always gets the same addresses from this gateway. */
export async function addPeer(gateway: Agent, publicKey: string): Promise<string> {
  const request = { name: publicKey, pools: ['vpn', 'vpn6'], waitMs: 60_000 };
  const [four, six] = must(await gateway.allocateDurable(request));
  return `[Peer]\nPublicKey = ${publicKey}\nAllowedIPs = ${four?.address}/32, ${six?.address}/128\n`;
}

if (process.argv[1] === import.meta.filename) {
  const home = mkdtempSync(`${tmpdir()}/hedgerow-`);
  await setUp(`${home}/east`);
  const east = await start(`${home}/east`);
  must(await east.untilReady());
  await setUp(`${home}/west`, must(east.createToken()));
  let west = await start(`${home}/west`);

  // Real keys come from `wg pubkey`.
  const laptop = randomBytes(32).toString('base64');
  const phone = randomBytes(32).toString('base64');
  console.log(`# east\n${await addPeer(east, laptop)}`);
  console.log(`# west\n${await addPeer(west, phone)}`);

  await west.stop();
  west = await start(`${home}/west`);
  console.log(`# west, after a restart\n${await addPeer(west, phone)}`);

  // Remove a peer from the interface before you release its addresses.
  must(await west.releaseDurable({ name: phone }));
  await Promise.all([east.stop(), west.stop()]);
  rmSync(home, { recursive: true });
}
