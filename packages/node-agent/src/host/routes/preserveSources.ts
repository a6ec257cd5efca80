/**
 * Keeps the source address of traffic between pools. The standard plugins' `ipMasq` exempts only a container's own pool, and
 * masquerades the rest.
 *
 * The kernel applies the first source NAT that matches a connection. So a chain ahead of the plugins' rules maps such
 * connections to their own source address. The table stays while the agent is down, as its routes do.
 */

import type { PoolReport } from '../../contract/pools.ts';
import { runProgram } from '../../support/programs.ts';

type Routed = Pick<PoolReport, 'prefix' | 'routes' | 'grownFrom'>;

interface Options {
  /** The cluster id: each cluster on a host has its own table. */
  readonly network: string;
  readonly pools: () => readonly Routed[];
  /** False removes the table. */
  readonly isOn: boolean;
  readonly warn: (message: string) => void;
}

/** Rewrites the table until it is closed. */
interface Keeper {
  /** Call it when the pools have changed. */
  update(): void;
  close(): Promise<void>;
}

/** Restores the table after another program has flushed the rule set. */
const rewriteEveryMs = 60_000;

/** kube-proxy (0x4000) and portmap (0x2000) set these bits on connections that must be masqueraded for replies to return. */
const masqueradeMarks = '0x6000';

/**
 * The nftables transaction that replaces the table, or removes it if no pool needs it. Pools with `routes=none` are left out:
 * their machines may have no route back to a container.
 */
export function sourceRules(network: string, pools: readonly Routed[]): string {
  const table = `inet hedgerow_${digitsOf(network, 16)}`;
  const prefixes = pools.filter(({ routes }) => routes !== 'none').map(({ prefix }) => prefix);
  // Containers from before a pool grew have a masquerading rule that exempts only its earlier prefix.
  const grown = pools
    .filter(({ grownFrom }) => grownFrom !== undefined)
    .map(({ prefix }) => prefix);
  const familyOf = (prefix: string): string => (prefix.includes(':') ? 'ip6' : 'ip');
  const rules = prefixes.flatMap((prefix) => {
    const ip = familyOf(prefix);
    const others = prefixes.filter(
      (other) => (other !== prefix || grown.includes(prefix)) && familyOf(other) === ip,
    );
    if (others.length === 0) return [];
    const between = `${ip} saddr ${prefix} ${ip} daddr { ${others.join(', ')} }`;
    return `add rule ${table} sources ${between} meta mark & ${masqueradeMarks} == 0 snat ${ip} to ${ip} saddr`;
  });
  // 90 comes before 100, the usual priority of source NAT.
  const chain = `add chain ${table} sources { type nat hook postrouting priority 90; }`;
  const filled = rules.length === 0 ? [] : [`add table ${table}`, chain, ...rules];
  return [`add table ${table}`, `delete table ${table}`, ...filled, ''].join('\n');
}

function digitsOf(network: string, count: number): string {
  return network.replace(/^sha256:/, '').slice(0, count);
}

/**
 * Removes the table of release 43d9bbca, whose name had only two digits of the cluster id. Another cluster's agent may use the same
 * name, so the table must have a rule for one of these pools.
 */
async function removeOldTable(network: string, pools: readonly Routed[]): Promise<void> {
  const table = `inet hedgerow_sha256${digitsOf(network, 2)}`;
  const { output } = await runNft(`list table ${table}`);
  const prefixes = pools.flatMap(({ prefix, grownFrom = [] }) => [prefix, ...grownFrom]);
  if (prefixes.some((prefix) => output.includes(`saddr ${prefix} `)))
    await runNft(`delete table ${table}`);
}

/** Writes the table now and every minute. Reports each new failure once. */
export function preserveSources({ network, pools, isOn, warn }: Options): Keeper {
  let writing = Promise.resolve();
  let lastFailure: string | undefined;
  let isClosed = false;
  let hasWritten = false;
  const write = async (): Promise<void> => {
    if (isClosed) return;
    const all = pools();
    const { failure } = await runNft(sourceRules(network, isOn ? all : []));
    if (failure === undefined && !hasWritten) await removeOldTable(network, all);
    hasWritten ||= failure === undefined;
    if (failure !== undefined && failure !== lastFailure) {
      warn(
        `cannot write the nftables rules that preserve source addresses, so traffic between pools may be masqueraded: ${failure}. ` +
          'The agent needs nft, CAP_NET_ADMIN and Linux 5.2 or later, and retries every minute',
      );
    }
    lastFailure = failure;
  };
  const update = (): void => {
    writing = writing.then(write);
  };
  const timer = setInterval(update, rewriteEveryMs);
  update();
  return {
    update,
    close() {
      isClosed = true;
      clearInterval(timer);
      return writing;
    },
  };
}

/** `failure` is the first line of the error. The rules are an argument, because nft cannot open Node's input socket as a file. */
export async function runNft(
  ...rules: readonly string[]
): Promise<{ output: string; failure: string | undefined }> {
  const { error, stdout, stderr } = await runProgram('nft', rules, { timeout: 30_000 });
  return { output: stdout, failure: error ? (stderr || error.message).split('\n')[0] : undefined };
}
