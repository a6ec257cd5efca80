/**
 * Who admitted whom in a simulated cluster. Its authority is no node. Those that nobody else admits it makes sponsors in
 * one of three cases; the founder admits the next, and that sponsor the one after: so all kinds of proofs are about.
 */
import { fakeSigner } from '../../crypto/index.ts';
import type { MemberId, NetworkId, Signer } from '../../crypto/types.ts';
import { signAdmission, signRevocation } from '../../entries/index.ts';
import type { MembershipEntry, Role } from '../../entries/types.ts';
import { Admissions } from '../../membership/index.ts';
import type { Genesis } from '../../membership/types.ts';
import type { Machine } from '../contract/index.ts';
import { authorityName, memberName } from './genesis.ts';

/** All that was ever signed about members, as an authority that hears everything knows it. */
export class SimAdmissions {
  private readonly network: NetworkId;
  private readonly nonce: string;
  private readonly all: Admissions;
  /** What members were born with. */
  private readonly proofs = new Map<MemberId, readonly MembershipEntry[]>();

  constructor(genesis: Genesis, network: NetworkId) {
    this.nonce = genesis.nonce;
    this.network = network;
    this.all = new Admissions(genesis);
  }

  /** What shows that this is a member; nothing for founders, and for who is none. */
  proofOf(member: MemberId): readonly MembershipEntry[] {
    return this.proofs.get(member) ?? [];
  }

  /** The node of this number becomes a member, by this sponsor or as the pattern has it. The pattern skips sponsors that are `isOut`. */
  admit(
    index: number,
    sponsor?: Machine,
    isOut: (member: MemberId) => boolean = () => false,
  ): void {
    const member = memberName(index);
    if (this.all.isAdmitted(member)) return;
    if (index % 3 === 0 && sponsor === undefined) this.sign(authorityName, member, 'sponsor');
    else this.sign(sponsor?.member ?? this.usualSponsor(index, isOut), member, 'member');
    const proof = sponsor?.replica?.admissions.proofOf(sponsor.member);
    const own = this.all.proofOf(member) ?? [];
    this.proofs.set(member, proof === undefined ? own : [...proof, ...own.slice(-1)]);
  }

  /** What an authority signs to take a member out, after what it signs so that all whom that one admitted stay. */
  revoke(member: MemberId): readonly MembershipEntry[] {
    const { network } = this;
    const authority = fakeSigner(authorityName);
    const kept = this.all
      .signedBy(member)
      .flatMap(({ type, body }) =>
        type === 'admission' ? [signAdmission(authority, { ...body, sequence: 2 })] : [],
      );
    const entries = [...kept, signRevocation(authority, { network, member, sequence: 1 })];
    for (const entry of entries) this.all.add(entry);
    return entries;
  }

  private usualSponsor(index: number, isOut: (member: MemberId) => boolean): MemberId {
    const sponsor = memberName(index - (index % 3));
    return this.all.mayAdmit(sponsor) && !isOut(sponsor) ? sponsor : memberName(0);
  }

  private sign(writer: MemberId, member: MemberId, role: Role): void {
    const { network, nonce: salt } = this;
    const signer: Signer = fakeSigner(writer);
    this.all.add(signAdmission(signer, { network, member, sequence: 1, role, salt }));
  }
}
