// How a joining node requests admission.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { afterEach, describe, expect, it } from 'vitest';
import { type JoinAnswer, type JoinQuestion, requestJoin } from './index.ts';
import {
  bytes,
  closeAll,
  genesis,
  keyOf,
  network,
  networkOf,
  type Peer,
  psk,
  startPeer,
  wrongPsk,
} from './testPeers.ts';

afterEach(closeAll);

const newcomer = keyOf(9);

/** Sends a join request to these addresses. */
function join(
  dial: readonly string[],
  question: JoinQuestion = { network },
  over: Partial<Pick<Parameters<typeof requestJoin>[0], 'psk' | 'beforeRequest' | 'signal'>> = {},
) {
  const beforeRequest = (): Result<void> => ok(undefined);
  return requestJoin({ dial, psk, question, key: newcomer, beforeRequest, ...over });
}

/** A member that gives this answer, and records each request in `asked`. */
async function sponsor(
  n: number,
  answer: JoinAnswer,
  asked: unknown[] = [],
): Promise<Peer & { readonly at: readonly string[] }> {
  const onJoin = (...question: unknown[]): JoinAnswer => {
    asked.push(question);
    return answer;
  };
  const handlers = {
    onConnected: () => {},
    onDisconnected: () => {},
    onMessage: () => {},
    rejectionReason: () => '',
    onKeys: () => {},
    checkGossip: () => 'ignore' as const,
    onGossip: () => {},
    onJoin,
  };
  const made = await startPeer(n, { handlers });
  return { ...made, at: made.transport.addresses() };
}

const welcome: JoinAnswer = { kind: 'welcome', genesis, proof: [bytes('proof')] };
const no: JoinAnswer = { kind: 'refused', code: 'token-expired', message: 'It expired.' };

describe('a joining node', () => {
  it('presents its invitation under its own key, and is not treated as a peer', async () => {
    const asked: unknown[] = [];
    const a = await sponsor(1, welcome, asked);
    const question = { network, invitation: bytes('invitation'), proof: bytes('bearer') };
    const answer = must(await join(['/ip4/127.0.0.1/tcp/1', ...a.at], question));
    expect(answer).toEqual(welcome);
    expect(asked).toEqual([[newcomer.member, question, '127.0.0.1']]);
    expect(a.events).toEqual([]);
  });

  it('follows a redirect to a sponsor', async () => {
    const b = await sponsor(2, welcome);
    const a = await sponsor(1, { kind: 'elsewhere', dial: [...b.at, ...b.at] });
    expect(must(await join(a.at))).toEqual(welcome);
  });

  it('that is redirected in a loop fails with no-sponsor', async () => {
    const places: string[] = [];
    const a = await sponsor(1, { kind: 'elsewhere', dial: places });
    places.push(...a.at, '/ip4/127.0.0.1/tcp/1');
    const refusal = { code: 'no-sponsor', message: expect.stringContaining('nothing listens') };
    expect(await join(a.at)).toMatchObject({ error: refusal });
  });

  it('tries the next address after a refusal, and reports a refusal in preference to a failed dial', async () => {
    const a = await sponsor(1, no);
    const b = await sponsor(2, welcome);
    expect(must(await join([...a.at, ...b.at]))).toEqual(welcome);
    expect(await join([...a.at, '/ip4/127.0.0.1/tcp/1'])).toMatchObject({
      error: { code: 'token-expired', message: 'Cannot join: It expired.', isUnheard: false },
    });
  });

  it('sends no request if it cannot prepare its state', async () => {
    const asked: unknown[] = [];
    const a = await sponsor(1, welcome, asked);
    const beforeRequest = () => refuse('state-io', 'The disk is full.');
    expect(await join(a.at, { network }, { beforeRequest })).toMatchObject({
      error: { code: 'state-io' },
    });
    expect(asked).toEqual([]);
  });

  it('reports a token of another cluster, a wrong pre-shared key or a malformed address', async () => {
    const a = await startPeer(1);
    const at = a.transport.addresses();
    const other = await join(at, { network: networkOf(bytes('else')) });
    expect(other).toMatchObject({ ok: false, error: { code: 'other-network' } });
    const wrong = await join(at, { network }, { psk: wrongPsk });
    expect(wrong).toMatchObject({ ok: false, error: { code: 'wrong-key' } });
    expect(await join(['here'])).toMatchObject({ error: { code: 'bad-address' } });
  });

  it('stops when it is aborted, even while the other side does not answer', async () => {
    const silent = createServer().listen(0, '127.0.0.1');
    await once(silent, 'listening');
    const { port } = silent.address() as AddressInfo;
    const signal = AbortSignal.timeout(50);
    const answer = await join([`/ip4/127.0.0.1/tcp/${port}`], { network }, { signal });
    expect(answer).toMatchObject({ error: { code: 'aborted', isUnheard: true } });
    silent.close();
  });

  it('fails with not-hedgerow if the member that it dials presents a forged genesis', async () => {
    const byzantine = await startPeer(1, { genesis: bytes('forged') });
    expect(await join(byzantine.transport.addresses())).toMatchObject({
      error: { code: 'not-hedgerow', isUnheard: true },
    });
  });
});
