import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { claimFounding } from './soleFounder.ts';

/** Claims the founding beside a peer that resets each connection once it is established. */
async function claimBeside(peer: 'closes its port' | 'keeps listening') {
  const server = createServer((socket) => {
    if (peer === 'closes its port') server.close();
    setTimeout(() => socket.resetAndDestroy(), 20);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const peers = [`/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`];
  return claimFounding({ stateDir: '/unused', listen: [], peers });
}

it('founds although a losing peer resets the probe as it closes its port', async () => {
  expect(await claimBeside('closes its port')).toMatchObject({ ok: true });
});

it('does not found beside a peer that resets every probe', async () => {
  expect(await claimBeside('keeps listening')).toMatchObject({ error: { code: 'cluster-exists' } });
});
