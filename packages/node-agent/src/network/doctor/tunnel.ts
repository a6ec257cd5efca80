/** Reports where the tunnel sends, and the reasons for which its packets may not arrive there. */
import { isIP } from 'node:net';
import type { Facts } from '../../cli/doctor/facts.ts';
import { type Finding, okFinding } from '../../cli/doctor/findings.ts';
import { networkFault } from './messages.ts';
import { areShadowed } from './shadowedAddresses.ts';

/** The most endpoints that `doctor` prints. */
const maxListedEndpoints = 8;

/** Reports where the tunnel sends, and why its packets may not arrive. It needs a running agent that has a tunnel. */
export function checkTunnel({
  agent,
  probes,
  overlaps,
}: Pick<Facts, 'agent' | 'probes' | 'overlaps'>): readonly Finding[] {
  const {
    endpoints = [],
    vpn = [],
    encrypted,
    inOtherMode = [],
    port = 0,
  } = agent.status?.tunnel ?? {};
  const peers = endpoints
    .filter(({ member }) => !inOtherMode.includes(member))
    .map((endpoint) => {
      const node = agent.nodes?.find(({ member }) => member === endpoint.member);
      return { ...endpoint, name: node?.name || endpoint.member };
    });
  const findings = vpn.map(({ device, address, up }) =>
    up
      ? okFinding(`the tunnel uses the VPN on ${device} (${address})`)
      : networkFault('routing', 'vpn-down', { device, address }),
  );
  for (const { name, address, connectedAt, hasHandshake } of peers) {
    const isSilent = probes.some(
      (probe) =>
        probe.name === name &&
        probe.addresses.length > 0 &&
        probe.answered.length === 0 &&
        !areShadowed(overlaps, probe.addresses),
    );
    if (isSilent && hasHandshake === false)
      findings.push(networkFault('routing', 'no-handshake', { name, address, port }));
    const connected = connectedAt.find((each) => isIP(each) === isIP(address));
    // Suggest another endpoint only for a silent member, and never with a VPN, because the tunnel would then bypass it.
    if (!isSilent || vpn.length > 0) continue;
    if (connected !== undefined && !connectedAt.includes(address))
      findings.push(networkFault('routing', 'other-endpoint', { name, address, connected }));
  }
  if (peers.length === 0) return findings;
  const listed = peers
    .slice(0, maxListedEndpoints)
    .map(
      ({ name, address, inVpn }) =>
        `${name} at ${address}${vpn.length > 0 && !inVpn ? ' (outside the VPN)' : ''}`,
    );
  if (peers.length > maxListedEndpoints) listed.push('and the others in "hedgerow status --json"');
  return [
    ...findings,
    okFinding(`the ${encrypted ? 'encrypted ' : ''}tunnel sends to ${listed.join(', ')}`),
  ];
}
