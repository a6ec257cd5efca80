/** Finds this host's running containers in /proc, with their name servers. It calls no runtime, because one may hang or be stopped. */
import { readFileSync, type Stats, statSync } from 'node:fs';
import type { AddressReport } from '../../contract/addresses.ts';
import { listDirectory } from '../../support/files.ts';

/** A running container that has an address of this node. */
export interface RunningContainer {
  readonly pid: number;
  readonly allocation: AddressReport;
  /** The name servers in its resolv.conf. */
  readonly servers: readonly string[];
  /** Its IPv4 default gateway, in the kernel's notation. Undefined if it has none. */
  readonly gateway: string | undefined;
  /** True if it has no default route in either family, as on an internal network. */
  readonly isInternal: boolean;
}

const maxFileBytes = 65_536;

function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

/** Reads only small regular files, because a container controls what is at the path. */
function readSmallFile(path: string): string {
  const stat = statOf(path);
  try {
    return stat?.isFile() && stat.size <= maxFileBytes ? readFileSync(path, 'utf8') : '';
  } catch {
    return '';
  }
}

/** Lists the name servers in the text of a resolv.conf. */
export function parseNameServers(text: string): readonly string[] {
  const lines = text.matchAll(/^nameserver[ \t]+([\da-f:.]+(?:%[\w.-]+)?)/gim);
  return Array.from(lines, ([, server = '']) => server).slice(0, 3);
}

/** Lists the containers that hold one of these allocations, the newest first. It needs root. */
export function runningContainers(
  allocations: readonly AddressReport[],
): readonly RunningContainer[] {
  const pids = listDirectory('/proc').map(Number).filter(Number.isInteger);
  const seen = new Set([statOf('/proc/self/ns/net')?.ino, undefined]);
  const found: RunningContainer[] = [];
  for (const pid of pids.sort((a, b) => a - b)) {
    const namespace = statOf(`/proc/${pid}/ns/net`)?.ino;
    const allocation = seen.has(namespace) ? undefined : allocationOf(pid, allocations);
    seen.add(namespace);
    if (allocation === undefined) continue;
    const servers = parseNameServers(readSmallFile(`/proc/${pid}/root/etc/resolv.conf`));
    const gateway = /^\S+\t0{8}\t(\w+)/m.exec(readSmallFile(`/proc/${pid}/net/route`))?.[1];
    const hasIpv6Gateway = /^0{32} 00 .* (?!lo$)\S+$/m.test(
      readSmallFile(`/proc/${pid}/net/ipv6_route`),
    );
    const isInternal = gateway === undefined && !hasIpv6Gateway;
    found.unshift({ pid, allocation, servers, gateway, isInternal });
  }
  return found;
}

/** Docker's allocations name a MAC address. Those of Podman name the container's id, which is in the path of its resolv.conf. */
function allocationOf(
  pid: number,
  allocations: readonly AddressReport[],
): AddressReport | undefined {
  const links = `/proc/${pid}/root/sys/class/net`;
  const macs = listDirectory(links).map((link) => readSmallFile(`${links}/${link}/address`).trim());
  const mount =
    /^.* \/etc\/resolv\.conf .*$/m.exec(readSmallFile(`/proc/${pid}/mountinfo`))?.[0] ?? '';
  return allocations.find(({ network, container }) =>
    network === 'docker'
      ? macs.includes(container.replaceAll('-', ':'))
      : mount.includes(`/${container}/`),
  );
}
