/** The names and addresses of the WireGuard link under an encrypted tunnel. All members must agree on addresses and port. */
import { formatAddress } from '@hedgerow/core/address';

/** The name of the WireGuard device that carries this VXLAN device. */
export function wireguardDeviceName(device: string): string {
  return `${device}w`;
}

/** Derives a member's address on the WireGuard device from the MAC address of its VXLAN device. */
export function linkLocalOf(mac: string): string {
  const value = (0xfe80n << 112n) | BigInt(`0x${mac.replaceAll(':', '')}`);
  return formatAddress({ family: 6, value });
}

/** Every member's second address on the WireGuard device. Arriving packets are translated to it, for firewalld. */
export const wireguardArrivalAddress = 'fe80::4711';

/** The UDP port of VXLAN inside WireGuard. It must differ from WireGuard's own `port`. */
export function innerVxlanPort(port: number): number {
  return port === 4711 ? 4712 : 4711;
}
