// Members that exist only as signed entries, and a transport that delivers those entries to real agents.
import { randomBytes } from 'node:crypto';
import { formatPrefix, prefixOf } from '../packages/core/src/address/index.ts';
import type { Message } from '../packages/core/src/cluster/index.ts';
import type { Signer } from '../packages/core/src/crypto/index.ts';
import {
  signMember,
  signRecord,
  signRegister,
} from '../packages/core/src/entries/idsAndSignatures.ts';
import { type SignedEntry, signAdmission } from '../packages/core/src/entries/index.ts';
import { type Estate, type Guardian, grantBody } from '../packages/core/src/estate/index.ts';
import { must } from '../packages/core/src/index.ts';
import { certificateOf } from '../packages/core/src/register/fixtures.ts';
import { encodeCertificate } from '../packages/core/src/register/index.ts';
import { signerOf } from '../packages/node-agent/src/member/identity/keys/index.ts';
import type { OpenedState } from '../packages/node-agent/src/member/store/index.ts';
import {
  createTransport,
  type Transport,
} from '../packages/node-agent/src/member/transport/index.ts';

export type SyntheticMember = Guardian & { readonly signer: Signer };

/** What a synthetic member publishes when it joins: admission, announcement, who its guardians are, and a grant. */
export function joinEntries(
  founder: OpenedState,
  estate: Estate,
  all: readonly SyntheticMember[],
  at: number,
): SignedEntry[] {
  const { network } = founder.store.identity;
  const sponsor = signerOf(founder.key);
  const { member, store, signer } = all[at] as SyntheticMember;
  const guardians = [1, 2, 3, 4].map(
    (offset) => all[(at + offset) % all.length] as SyntheticMember,
  );
  const certificate = certificateOf({
    network,
    owner: member,
    set: { epoch: 1, members: [{ member, store }] },
    next: { epoch: 2, members: guardians.map(({ member, store }) => ({ member, store })) },
    signerOf: () => signer,
  });
  const largest = estate.holdings
    .map(({ prefix }) => prefixOf(prefix))
    .reduce((one, other) => (one.length <= other.length ? one : other));
  const block = formatPrefix({ ...largest, value: largest.value + 64n * BigInt(at), length: 26 });
  const host = `127.1.${at >> 8}.${at & 255}`;
  const location = { zone: '', nodeAddresses: [host], dial: [`/ip4/${host}/tcp/9`] };
  return [
    signAdmission(sponsor, {
      network,
      member,
      sequence: 1,
      role: 'member',
      salt: randomBytes(16).toString('hex'),
    }),
    signMember(signer, { network, member, sequence: 1, name: `node-${at}`, store, ...location }),
    signRegister(signer, { network, owner: member, certificate: encodeCertificate(certificate) }),
    signRecord(sponsor, grantBody(estate, network, 'default', block, member)),
  ];
}

/** Starts a transport with the key of the founder, whose agent must be stopped. It reports gossip as `syncUpdate`. */
export async function founderTransport(
  { key, store: { identity } }: OpenedState,
  onMessage?: (from: string, message: Message) => void,
): Promise<Transport> {
  const noop = (): void => {};
  const transport = await createTransport({
    key,
    keys: () => [identity.psk],
    network: identity.network,
    listen: [],
    handlers: {
      onConnected: noop,
      onDisconnected: noop,
      onMessage: onMessage ?? noop,
      onKeys: noop,
      rejectionReason: () => '',
      onJoin: () => ({ kind: 'elsewhere', dial: [] }),
      checkGossip: (from, update) => {
        onMessage?.(from, { type: 'syncUpdate', update, more: false });
        return 'ignore';
      },
    },
  });
  must(await transport.start());
  return transport;
}
