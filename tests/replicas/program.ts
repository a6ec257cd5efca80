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

/** A call about addresses. `list` ignores the name. */
export interface Request {
  readonly method: 'allocate' | 'release' | 'lookup' | 'list';
  readonly name: string;
  readonly requested?: string | undefined;
  readonly timeoutMs: number;
}

let ipam: Ipam;

async function open(options: IpamOptions): Promise<void> {
  const write = (...parts: unknown[]) =>
    process.stderr.write(`${Date.now()} ${JSON.stringify(parts)}\n`);
  const log = { debug: () => undefined, info: write, warn: write, error: write };
  ipam = must(await openIpam({ ...options, log }));
}

async function perform({
  method,
  name,
  requested,
  timeoutMs,
}: Request): Promise<IpamResult<readonly IpamAllocation[]>> {
  const signal = AbortSignal.timeout(timeoutMs);
  if (requested !== undefined) return ipam.allocate(name, { requested: [requested], signal });
  if (method !== 'list') return ipam[method](name, { signal });
  const listed = await ipam.list({ signal });
  return listed.ok ? { ok: true, value: listed.value.allocations } : listed;
}

const functions = {
  open,
  perform,
  invite: async () => must(await ipam.invite()),
  remove: async (name: string) => must(await ipam.remove(name)),
  voters: () => ipam.agent.status().sharedNames?.voters,
  isLeader: () => ipam.agent.status().sharedNames?.leader === ipam.id,
};

export type Program = typeof functions;

serve(functions);
