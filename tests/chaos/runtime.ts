// The container runtime of one machine: it connects network namespaces with `ptp` and our plugin, and keeps the ledger.

import { dirname } from 'node:path';
import { type CniAnswer, callCni, debianPluginDir } from '../support/cni.ts';
import type { PrivateHost } from '../support/privateHost.ts';
import { hedgerowIpam } from '../support/testNode.ts';
import type { Container, Ledger } from './ledger.ts';

const tryAgainLaterCode = 11;

export class Runtime {
  /** Why the last ADD was refused. */
  refusal = '';
  readonly #machine: string;
  readonly #host: PrivateHost;
  readonly #ledger: Ledger;
  #count = 0;

  constructor(machine: string, host: PrivateHost, ledger: Ledger) {
    this.#machine = machine;
    this.#host = host;
    this.#ledger = ledger;
  }

  /** Undefined if no address is available now. Any other failure rejects. */
  async start(pool: string, name?: string): Promise<Container | undefined> {
    const id = `${this.#machine}-c${++this.#count}`;
    const request = { id, name: name ?? id, machine: this.#machine, pool };
    await this.#host.must('ip', ['netns', 'add', id]);
    const { ok, answer } = await this.#call('ADD', request);
    if (!ok) {
      this.refusal = `${answer?.msg}: ${answer?.details}`;
      this.#ledger.counts.refused += 1;
      await this.#remove(request);
      return undefined;
    }
    const container = { ...request, address: await this.#addressIn(id) };
    this.#ledger.add(container);
    return container;
  }

  async stop(container: Container): Promise<void> {
    this.#ledger.remove(container);
    await this.#remove(container);
  }

  async pings({ id }: Container, { address }: Container): Promise<boolean> {
    const ping = ['ping', '-c', '1', '-W', '2', address];
    return (await this.#host.run('ip', ['netns', 'exec', id, ...ping])).code === 0;
  }

  /** `ptp` releases the address before it removes the interface. The interface goes first here, so that no address outlives its claim. */
  async #remove(container: Omit<Container, 'address'>): Promise<void> {
    await this.#host.run('ip', ['-n', container.id, 'link', 'delete', 'eth0']);
    await this.#call('DEL', container);
    await this.#host.must('ip', ['netns', 'delete', container.id]);
  }

  async #addressIn(id: string): Promise<string> {
    const { stdout } = await this.#host.must('ip', [
      '-n',
      id,
      'address',
      'show',
      'scope',
      'global',
    ]);
    const address = /inet6? ([^/]+)\//.exec(stdout)?.[1];
    if (address === undefined) throw new Error(`${id} has no address after its ADD`);
    return address;
  }

  async #call(
    verb: 'ADD' | 'DEL',
    { id, name, pool }: Omit<Container, 'address'>,
  ): Promise<CniAnswer> {
    const ipam = { type: 'hedgerow-ipam', pools: [pool], stickyName: name, waitMs: 2_000 };
    const reply = await callCni({
      plugin: `${debianPluginDir}/ptp`,
      path: dirname(hedgerowIpam),
      verb,
      containerId: id,
      netns: `/run/netns/${id}`,
      config: { cniVersion: '1.0.0', name: pool, type: 'ptp', ipam },
      prefix: this.#host.enter,
    });
    if (reply.ok || (verb === 'ADD' && reply.answer?.code === tryAgainLaterCode)) return reply;
    throw new Error(`${verb} of ${id} failed: ${JSON.stringify(reply.answer)} ${reply.stderr}`);
  }
}
