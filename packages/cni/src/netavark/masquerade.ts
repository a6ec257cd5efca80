/**
 * Masquerades the outbound connections of containers, with one nftables transaction that adds a container to a set. The
 * standard CNI plugins need about a dozen slow iptables calls per container for this.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  bitsOf,
  enclosingPrefix,
  formatAddress,
  formatPrefix,
  parseAddress,
} from '@hedgerow/core/address';
import { isObject, type JsonObject } from '../contract/fields.ts';
import { objectListField, stringField } from './input.ts';
import type { DriverPort, ProcessResult } from './port.ts';

const nftTable = 'inet hedgerow';

/** For each address family: its names in nftables, and its multicast range. */
const nftFamilies = {
  4: { ip: 'ip', type: 'ipv4_addr', multicast: '224.0.0.0/4' },
  6: { ip: 'ip6', type: 'ipv6_addr', multicast: 'ff00::/8' },
} as const;

/** Masquerades a container. `cidrs`: its addresses with their pool's prefix length. Traffic within a pool is exempt. */
export function addMasquerade(
  port: DriverPort,
  cidrs: readonly string[],
  owner: string,
): Result<undefined> {
  const lines = [`add table ${nftTable}`, addChainCommand, `flush chain ${nftTable} postrouting`];
  for (const [family, { ip, type, multicast }] of Object.entries(nftFamilies)) {
    lines.push(
      `add set ${nftTable} masked${family} { type ${type}; }`,
      `add set ${nftTable} inside${family} { type ${type}; flags interval; auto-merge; }`,
      `add rule ${nftTable} postrouting ${ip} saddr @masked${family} ${ip} daddr != ${multicast} ${ip} daddr != @inside${family} masquerade`,
    );
  }
  for (const cidr of cidrs) {
    const [text = '', length] = cidr.split('/');
    const address = parseAddress(text);
    if (!address.ok) return address;
    const { family } = address.value;
    const pool = enclosingPrefix(address.value, Number(length ?? bitsOf(family)));
    const [setName, element] = [`${nftTable} masked${family}`, formatAddress(address.value)];
    lines.push(
      `add element ${nftTable} inside${family} { ${formatPrefix(pool)} }`,
      // Replace any stale element, whose comment names another owner. The first `add` keeps `delete` from failing.
      `add element ${setName} { ${element} }`,
      `delete element ${setName} { ${element} }`,
      `add element ${setName} { ${element} comment "${nftCommentOf(owner)}" }`,
    );
  }
  return applyNftScript(port, lines);
}

const addChainCommand = `add chain ${nftTable} postrouting { type nat hook postrouting priority srcnat; }`;

/** Stops masquerading the addresses that `addMasquerade` added for the same `owner`, if there are any. */
export function removeMasquerade(port: DriverPort, owner: string): Result<undefined> {
  const listResult = nft(port, ['-j', 'list', 'table', ...nftTable.split(' ')], '');
  // If the firewall was flushed, the table is gone and there is nothing to remove.
  if (listResult === undefined || listResult.status !== 0) return ok(undefined);
  const tableJson: unknown = JSON.parse(listResult.output);
  const sets = objectListField(isObject(tableJson) ? tableJson : {}, 'nftables').flatMap(
    ({ set }) => (isObject(set) ? [set] : []),
  );
  const lines = sets.flatMap((set) =>
    setElementsOfOwner(set, owner).map(
      (element) => `delete element ${nftTable} ${stringField(set, 'name')} { ${element} }`,
    ),
  );
  return lines.length === 0 ? ok(undefined) : applyNftScript(port, lines);
}

function setElementsOfOwner(set: JsonObject, owner: string): readonly string[] {
  const elements = objectListField(set, 'elem').flatMap(({ elem }) =>
    isObject(elem) ? [elem] : [],
  );
  return elements
    .filter(({ comment }) => comment === nftCommentOf(owner))
    .map((element) => stringField(element, 'val'));
}

/** Escapes the owner for an nftables script, because an interface name can contain almost any character. */
function nftCommentOf(owner: string): string {
  return owner.replace(/[^\w:.-]/g, (char) => `%${char.charCodeAt(0).toString(16)}`);
}

/** Applies the nftables commands as one transaction. Code: `nft`. */
function applyNftScript(port: DriverPort, lines: readonly string[]): Result<undefined> {
  const result = nft(port, ['-f', '-'], `${lines.join('\n')}\n`);
  if (result?.status === 0) return ok(undefined);
  const why =
    result === undefined ? 'The nft program was not found: install nftables' : 'nft failed';
  return refuse('nft', `${why}. A network with -o masquerade=false does not need it.`);
}

const nftPaths = ['/usr/sbin/nft', '/sbin/nft', '/usr/bin/nft', '/usr/local/sbin/nft'];

function nft(port: DriverPort, args: readonly string[], input: string): ProcessResult | undefined {
  const path = nftPaths.find((each) => port.isExecutable(each));
  return path === undefined ? undefined : port.run([path, ...args], {}, input);
}
