/** Derives a member's WireGuard key from its own key, so that there is no second secret to store, back up or revoke. */
import { createPrivateKey, createPublicKey, hkdfSync } from 'node:crypto';
import { type AgentKey, seedOf } from '../../member/identity/keys/agentKey.ts';

/** An X25519 key pair in base64, as `wg` prints it. */
export interface TunnelKey {
  readonly publicKey: string;
  readonly privateKey: string;
}

/** PKCS #8 header of an X25519 private key (RFC 8410, section 7); the key follows. */
const pkcs8Header = Buffer.from('302e020100300506032b656e04220420', 'hex');
const keyBytes = 32;

/** Returns the member's WireGuard key in this cluster. It reveals nothing about the member's key. */
export function tunnelKeyOf(key: AgentKey, network: string): TunnelKey {
  const secret = Buffer.from(
    hkdfSync('sha256', seedOf(key), network, 'hedgerow/tunnel-key/1', keyBytes),
  );
  const der = Buffer.concat([pkcs8Header, secret]);
  const privateKeyObject = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  const spki = createPublicKey(privateKeyObject).export({ format: 'der', type: 'spki' });
  return {
    publicKey: spki.subarray(-keyBytes).toString('base64'),
    privateKey: secret.toString('base64'),
  };
}
