// A user's program with one replica. It runs in a project outside the checkout, on the installed library.

import {
  type Ipam,
  type IpamAllocation,
  type IpamOptions,
  type IpamResult,
  must,
  openIpam,
} from '@hedgerow/node-agent';
import { serve } from '../support/remote.ts';
import type { Change } from './history.ts';
import { type Lease, leaseService } from './leaseService.ts';

/** A call about addresses. `list` ignores the name. */
export interface Request extends Omit<Change, 'method'> {
  readonly method: Change['method'] | 'lookup' | 'list';
  readonly timeoutMs: number;
}

let ipam: Ipam;
const changedNames: unknown[] = [];

async function open(options: IpamOptions): Promise<void> {
  const write = (...parts: unknown[]) =>
    process.stderr.write(`${Date.now()} ${JSON.stringify(parts)}\n`);
  const log = { debug: () => undefined, info: write, warn: write, error: write };
  ipam = must(await openIpam({ ...options, log }));
  ipam.agent.on('durable', (changes) => changedNames.push(...changes.map(({ name }) => name)));
}

async function perform(request: Request): Promise<IpamResult<readonly IpamAllocation[]>> {
  const { method, name, requested, value, newName, ifRevision } = request;
  const signal = AbortSignal.timeout(request.timeoutMs);
  const options = { value, signal, ...(requested && { requested: [requested] }) };
  if (method === 'allocate') return ipam.allocate(name, options);
  if (method === 'update') return ipam.update(name, { ...options, name: newName, ifRevision });
  if (method === 'release') return ipam.release(name, { signal, ifRevision });
  if (method === 'lookup') return ipam.lookup(name, { signal });
  const listed = await ipam.list({ signal });
  return listed.ok ? { ok: true, value: listed.value.allocations } : listed;
}

const functions = {
  open,
  perform,
  ...leaseService(() => ipam as Ipam<Lease>),
  setPool: async (spec: string) => must(await ipam.setPool(spec)),
  invite: async () => must(await ipam.invite()),
  remove: async (name: string) => must(await ipam.remove(name)),
  voters: () => ipam.agent.status().sharedNames?.voters,
  changeCountOf: (name: string) => changedNames.filter((each) => each === name).length,
  isLeader: () => ipam.agent.status().sharedNames?.leader === ipam.id,
};

export type Program = typeof functions;

serve(functions);
