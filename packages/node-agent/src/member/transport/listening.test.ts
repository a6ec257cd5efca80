// Where agents listen by default, a node answers by IPv4 and IPv6 on one port.
import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { afterEach, expect, it } from 'vitest';
import { defaultListen } from './index.ts';
import { closeAll, startPeer, until } from './testPeers.ts';

afterEach(closeAll);

/** A port that no process listens on. */
function freePort(): Promise<number> {
  return new Promise((resolve) => {
    const server = createServer().listen(0, () => {
      const address = server.address();
      server.close(() => resolve(typeof address === 'object' ? (address?.port ?? 0) : 0));
    });
  });
}

it('by default, a node listens on each address family that its host has', async () => {
  const port = await freePort();
  const listen = defaultListen.map((address) => address.replace('4710', `${port}`));
  const a = await startPeer(1, { listen });
  const infos = Object.values(networkInterfaces()).flatMap((all = []) => all);
  const hosts = infos.some(({ address }) => address === '::1')
    ? ['/ip4/127.0.0.1', '/ip6/::1']
    : ['/ip4/127.0.0.1'];
  for (const [at, host] of hosts.entries()) {
    const other = await startPeer(2 + at, { listen: [] });
    expect(await other.transport.dial([`${host}/tcp/${port}`])).toMatchObject({ ok: true });
    await until(() => a.transport.connected().includes(other.member));
  }
});
