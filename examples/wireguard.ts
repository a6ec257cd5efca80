// Three replicas of a WireGuard controller allocate the addresses of peers. Run it with `npm run example -- wireguard`.
// The folder wireguard-controller has a whole application, with its deployment.
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { type Ipam, type IpamOptions, must, openIpam } from '@hedgerow/node-agent';

/** Starts a replica. Real replicas listen on a fixed port of an address that the others can reach. */
async function start(options: IpamOptions): Promise<Ipam> {
  const pools = ['vpn=10.8.0.0/20', 'vpn6=fd00:8::/112'];
  return must(await openIpam({ pools, listen: ['/ip4/127.0.0.1/tcp/0'], ...options }));
}

/** Returns the peer's section for `wg addconf`. The same key gets the same addresses from every replica. */
async function addPeer(ipam: Ipam, publicKey: string): Promise<string> {
  const [four, six] = must(await ipam.allocate(publicKey, { pools: ['vpn', 'vpn6'] }));
  return `[Peer]\nPublicKey = ${publicKey}\nAllowedIPs = ${four.address}/32, ${six?.address}/128\n`;
}

const home = mkdtempSync(`${tmpdir()}/hedgerow-`);
const east = await start({ stateDir: `${home}/east`, create: true });
const join = must(await east.invite());
const west = await start({ stateDir: `${home}/west`, join });
const north = await start({ stateDir: `${home}/north`, join });

// Real keys come from `wg pubkey`.
const laptop = randomBytes(32).toString('base64');
console.log(`# east\n${await addPeer(east, laptop)}`);

await east.close();
console.log(`# west, while east is down\n${await addPeer(west, laptop)}`);

// Remove a peer from the interface before you release its addresses.
must(await north.release(laptop));
await Promise.all([west.close(), north.close()]);
rmSync(home, { recursive: true });
