// A client of the WireGuard controller that keeps changing peers, and remembers each answer.

import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { run } from '../support/run.ts';

interface Peer {
  readonly publicKey: string;
  readonly owner: string;
  readonly allowedIps: readonly string[];
}

/** The pause before each request, which leaves CPU time to the replicas. */
const pauseMs = 250;
const requestTimeoutMs = 300_000;

export const newKey = (): string => randomBytes(32).toString('base64');

export class ControllerClient {
  /** Each peer as its last confirmed change left it. */
  readonly #confirmed = new Map<string, Peer>();
  readonly #curl: readonly string[];
  readonly #hosts: readonly string[];
  #attempts = 0;

  /** `enter` runs a command in the network of `hosts`, which get the requests in turn. */
  constructor(enter: readonly string[], hosts: readonly string[], token: string) {
    const limits = ['--connect-timeout', '2', '--max-time', '60', '--noproxy', '*'];
    const output = ['--silent', '--write-out', '%{http_code}'];
    this.#curl = [...enter, 'curl', ...limits, ...output, '--oauth2-bearer', token];
    this.#hosts = hosts;
  }

  /** Sends a request until a replica answers with another status than 503. */
  async request(
    method: string,
    path: string,
    body?: unknown,
    hosts: readonly string[] = this.#hosts,
  ): Promise<{ status: number; text: string }> {
    const [command = '', ...args] = this.#curl;
    if (body !== undefined) args.push('--data', JSON.stringify(body));
    const timeout = AbortSignal.timeout(requestTimeoutMs);
    for (;;) {
      await sleep(pauseMs);
      const url = `http://${hosts[this.#attempts++ % hosts.length]}${path}`;
      const { code, stdout } = await run(command, [...args, '--request', method, url], {
        timeoutMs: requestTimeoutMs,
      });
      const status = Number(stdout.slice(-3));
      if (code === 0 && status !== 503) return { status, text: stdout.slice(0, -3) };
      if (timeout.aborted) throw new Error(`${method} ${url}: curl exits with ${code}: ${stdout}`);
    }
  }

  /** Changes peers for as long as `event` takes, and once more afterwards. */
  async during(event: () => Promise<unknown>): Promise<void> {
    let isOver = false;
    const keepChanging = async (): Promise<void> => {
      while (!isOver) await this.#changePeers();
    };
    const runningEvent = event().finally(() => {
      isOver = true;
    });
    await Promise.all([runningEvent, keepChanging()]);
    await this.#changePeers();
  }

  /** Checks that each of these replicas has exactly the confirmed peers, with distinct addresses. */
  async expectConfirmedOn(replicas: readonly string[]): Promise<void> {
    for (const replica of replicas) {
      const peers: Peer[] = JSON.parse(
        (await this.request('GET', '/peers', undefined, [replica])).text,
      );
      expect(new Map(peers.map((peer) => [peer.publicKey, peer]))).toEqual(this.#confirmed);
      expect(new Set(peers.flatMap(({ allowedIps }) => allowedIps)).size).toBe(2 * peers.length);
    }
  }

  /** Adds a peer and changes its owner and key, then adds and deletes another. */
  async #changePeers(): Promise<void> {
    const [first, publicKey, temporary] = [newKey(), newKey(), newKey()];
    const owner = `team ${this.#confirmed.size}`;
    const { allowedIps } = await this.#change('PUT', first, { owner: 'new' });
    await this.#change('PATCH', first, { owner });
    const peer = await this.#change('PATCH', first, { publicKey });
    expect(peer).toMatchObject({ publicKey, owner, allowedIps });
    this.#confirmed.set(publicKey, peer);
    await this.#change('PUT', temporary, { owner });
    await this.#change('DELETE', temporary);
  }

  async #change(method: string, key: string, body?: object): Promise<Peer> {
    const { status, text } = await this.request(method, `/peers/${encodeURIComponent(key)}`, body);
    expect(status, text).toBe(200);
    return JSON.parse(text);
  }
}
