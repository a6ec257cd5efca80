/**
 * Keeps a removed host out while the hold-down probe has the tunnel open to it. Only answers to the probe pass. The
 * rules inspect the outer packet, because the sender chooses every inner address. Pure.
 */
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { validAddresses } from '../../support/addresses.ts';
import { noRules, type RuleSection } from '../kernel/sections.ts';
import type { KernelInputs } from '../state.ts';
import { tunnelPacketMatch } from '../tunnel/filter.ts';
import { addressMatches } from './poolFilter.ts';

/** The hold-down probe sends to this UDP port. */
export const probePort = 9;

/** The inner IP header follows those of UDP, VXLAN and Ethernet. Bytes. */
const innerIpOffsetBytes = 30;
const udpProtocol = 17;

/** Matches `length` bytes that begin `offset` bytes after the start of the inner IP header. */
function innerPacketBytesMatch(offset: number, length: number, value: number | bigint): string {
  return `@th,${(innerIpOffsetBytes + offset) * 8},${length * 8} 0x${value.toString(16)}`;
}

/** The matches on an inner packet, by family. `header` has the EtherType, and excludes IPv4 options. */
const innerPacketMatches = {
  4: {
    header: innerPacketBytesMatch(-2, 3, 0x0800_45),
    to: (address: bigint): string => innerPacketBytesMatch(16, 4, address),
    unreachable: `${innerPacketBytesMatch(9, 1, 1)} ${innerPacketBytesMatch(20, 1, 3)}`,
    reply: `${innerPacketBytesMatch(9, 1, udpProtocol)} ${innerPacketBytesMatch(20, 2, probePort)}`,
  },
  6: {
    header: innerPacketBytesMatch(-2, 2, 0x86dd),
    to: (address: bigint): string => innerPacketBytesMatch(24, 16, address),
    unreachable: `${innerPacketBytesMatch(6, 1, 58)} ${innerPacketBytesMatch(40, 1, 1)}`,
    reply: `${innerPacketBytesMatch(6, 1, udpProtocol)} ${innerPacketBytesMatch(40, 2, probePort)}`,
  },
};

/** Returns rules for the tunnel's filter. `removed` are the outer addresses of the probed hosts that no member has. */
export function removedHostRules(
  { network, tunnelAddresses, probeRoutes }: KernelInputs,
  port: number,
  removed: readonly string[],
): RuleSection {
  if (removed.length === 0) return noRules;
  const device = tunnelDeviceName(network);
  const probeAnswerRules = validAddresses(tunnelAddresses).flatMap(({ family, value }) => {
    const { header, to, unreachable, reply } = innerPacketMatches[family];
    return [unreachable, reply].map((kind) => `${header} ${to(value)} ${kind} return`);
  });
  const fromRemovedChain = { name: 'from_removed', rules: [...probeAnswerRules, 'drop'] };
  const inboundRules = addressMatches('saddr', removed).map(
    (from) => `${tunnelPacketMatch(network, port)} ${from} jump ${fromRemovedChain.name}`,
  );
  const dropUnsolicited = `iifname "${device}" udp sport ${probePort} ct state new drop`;
  // The probe's routes would also carry the packets of containers to the removed host.
  const probedPrefixes = probeRoutes.map(({ prefix }) => prefix);
  const outboundRules = addressMatches('daddr', probedPrefixes).map(
    (to) => `oifname "${device}" ${to} drop`,
  );
  return {
    hooks: { input: [...inboundRules, dropUnsolicited], forward: outboundRules },
    chains: [fromRemovedChain],
  };
}
