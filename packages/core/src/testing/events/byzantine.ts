/**
 * Attacks by Byzantine members. The attacker's own agent keeps working honestly, and the forged messages are sent in
 * its name. Unless stated otherwise, an attack must not change the target's state (S8).
 */
import { covers, prefixOf } from '../../address/index.ts';
import type { Input } from '../../cluster/contract/index.ts';
import type { NetworkId } from '../../crypto/types.ts';
import { entryId, recordId, signRecord } from '../../entries/idsAndSignatures.ts';
import type { RecordBody, SignedRecord } from '../../entries/types.ts';
import { containing, ofUse, pickGrant } from '../../estate/index.ts';
import { genesisRecords, networkIdOf } from '../../membership/genesis.ts';
import {
  digestOfHead,
  encodeCertificate,
  merklePath,
  merkleRoot,
  statementBytes,
} from '../../register/index.ts';
import type { FaultEvent, Machine, World } from '../contract/index.ts';
import { attack } from './attack.ts';
import { defineFault } from './define.ts';
import { nodeAt } from './pick.ts';

/** A grant message with the next counter that `to` expects of `from`. */
function nextGrantMessage(from: Machine, to: Machine, record: SignedRecord): Input {
  const counter = (to.disk.register.estate.in[from.member] ?? 0) + 1;
  const message = { type: 'grant' as const, record, counter };
  return { type: 'message', from: from.member, message };
}

/** Forges gossip that has this entry at the next position of the log of `from`. */
function nextGossipMessage(from: Machine, record: SignedRecord, id: string): Input {
  const storeId = `${from.disk.storeId}-lies`;
  const update = from.cluster.replicas.published(from.signer, storeId, id, record);
  return { type: 'gossip', from: from.member, update };
}

/** Builds the body of a forged record that grants one of the holdings of `victim` to `owner`. */
function forgeGrantBody(
  cluster: World,
  victim: Machine,
  owner: string,
  pick: number,
): RecordBody | undefined {
  const { holdings } = victim.disk.register.estate;
  const holding = holdings[pick % Math.max(1, holdings.length)];
  if (holding === undefined) return undefined;
  const { pool, prefix, version, record } = holding;
  const network = networkIdOf(cluster.genesis);
  return {
    network,
    pool,
    prefix,
    version: version + 1,
    owner,
    predecessors: [record],
    kind: 'grant',
  };
}

const forgeryKindCount = 9;
/** From this `kind` on, a forged record carries a certificate from the attacker's own register. */
const firstCertifiedForgeryKind = 512;
/** The kind of forgery that is correctly signed: replicas store the record, but it has no effect. */
const validlySignedForgeryKind = 3;
/** The kind of forgery that forwards another member's real grant. */
const relayedGrantForgeryKind = 8;

/** Builds the forged input that `kind` selects, from `attacker` to `target`. */
function buildForgery(
  cluster: World,
  attacker: Machine,
  target: Machine,
  victim: Machine,
  kind: number,
) {
  const stolenBody = forgeGrantBody(cluster, victim, target.member, kind);
  const ownBody = forgeGrantBody(cluster, attacker, target.member, kind);
  if (stolenBody === undefined || ownBody === undefined) return undefined;
  const signed = signRecord(attacker.signer, stolenBody);
  const stolenRecord =
    kind < firstCertifiedForgeryKind
      ? signed
      : forgeCertifiedReclaim(attacker, stolenBody.network, stolenBody);
  const wrongWriterRecord = { ...stolenRecord, writer: victim.member };
  const zeroSignatureRecord = {
    ...signRecord(attacker.signer, ownBody),
    signature: new Uint8Array(64),
  };
  const unknownPredecessor = signRecord(attacker.signer, {
    ...stolenBody,
    predecessors: ['e'.repeat(64)],
  });
  const skippedVersion = signRecord(attacker.signer, { ...ownBody, version: ownBody.version + 1 });
  const wrongRecipient = signRecord(attacker.signer, { ...ownBody, owner: victim.member });
  const forgeries: readonly Input[] = [
    nextGrantMessage(attacker, target, stolenRecord),
    nextGossipMessage(attacker, wrongWriterRecord, entryId(wrongWriterRecord)),
    nextGossipMessage(
      attacker,
      stolenRecord,
      recordId(genesisRecords(cluster.genesis)[0] ?? stolenBody),
    ),
    nextGossipMessage(attacker, stolenRecord, entryId(stolenRecord)),
    nextGrantMessage(attacker, target, zeroSignatureRecord),
    nextGrantMessage(attacker, target, unknownPredecessor),
    nextGrantMessage(attacker, target, skippedVersion),
    nextGrantMessage(attacker, target, wrongRecipient),
  ];
  return forgeries[kind % forgeryKindCount];
}

/** A member sends records with forged signatures, or records that grant space that their writer does not own. */
export const forgeRecordEvent: FaultEvent = defineFault(
  'forge',
  (cluster, [pick, targetPick, kind = 0]) => {
    const attacker = nodeAt(cluster, pick);
    const target = nodeAt(cluster, targetPick);
    const victim = nodeAt(cluster, kind >> 4);
    if (kind % forgeryKindCount === relayedGrantForgeryKind)
      return interceptNextGrant(cluster, attacker);
    if (new Set([attacker, target, victim].map(({ member }) => member)).size < 3 || !target.isUp) {
      return undefined;
    }
    const forged = buildForgery(cluster, attacker, target, victim, kind);
    if (forged === undefined) return undefined;
    attack(target, forged, kind % forgeryKindCount === validlySignedForgeryKind);
    return `${attacker.name} forges a ${forged.type} about the space of ${victim.name}, for ${target.name}`;
  },
);

/** The attacker intercepts the next real grant, and delivers it first under its own name and counter. */
function interceptNextGrant(cluster: World, attacker: Machine): string {
  cluster.links.overhears = (to, record) => {
    if (to.member !== attacker.member && record.writer !== attacker.member)
      attack(to, nextGrantMessage(attacker, to, record));
  };
  return `${attacker.name} will pass on the next grant as its own`;
}

/** A member sends records and counters that exceed the protocol's limits. */
export const oversizedRecordEvent: FaultEvent = defineFault(
  'oversize',
  (cluster, [pick, targetPick, kind = 0]) => {
    const attacker = nodeAt(cluster, pick);
    const target = nodeAt(cluster, targetPick);
    if (attacker.member === target.member || !target.isUp) return undefined;
    const validBody = forgeGrantBody(cluster, attacker, target.member, kind);
    if (validBody === undefined) return undefined;
    const tooManyPredecessors = Array.from({ length: 17 }, (_, at) =>
      String(at).repeat(64).slice(0, 64),
    );
    const singleAddress = prefixOf(validBody.prefix).family === 4 ? '10.32.0.0/32' : 'fd00::/128';
    // Avoid a prefix that is a block of the pool: it would make a valid grant, which the fault `equivocate` covers.
    const isBlock = cluster.space.all.some(
      ({ prefix, blockLength }) =>
        blockLength === prefixOf(singleAddress).length &&
        covers(prefixOf(prefix), prefixOf(singleAddress)),
    );
    const invalidFields: readonly Partial<RecordBody>[] = [
      { version: 2 ** 52 },
      { predecessors: tooManyPredecessors },
      { predecessors: [] },
      { prefix: '0.0.0.0/0' },
      { prefix: isBlock ? '::1/128' : singleAddress },
      { pool: 'x'.repeat(63) },
      { network: `sha256:${'0'.repeat(64)}` },
    ];
    const body = { ...validBody, ...invalidFields[kind % invalidFields.length] };
    attack(target, nextGrantMessage(attacker, target, signRecord(attacker.signer, body)));
    return `${attacker.name} sends a grant of ${body.prefix} that is out of bounds to ${target.name}`;
  },
);

/** A grant that was accepted long ago is sent again as a new one. */
export const replayRecord: FaultEvent = defineFault(
  'replayRecord',
  (cluster, [pick, targetPick, kind = 0]) => {
    const attacker = nodeAt(cluster, pick);
    const target = nodeAt(cluster, targetPick);
    const { replica } = target;
    if (attacker.member === target.member || replica === undefined) return undefined;
    const acceptedRecords = replica
      .ids()
      .map((id) => replica.get(id))
      .filter((entry) => entry?.type === 'ownership' && entry.body.owner === target.member);
    const record = acceptedRecords[kind % Math.max(1, acceptedRecords.length)];
    if (record?.type !== 'ownership') return undefined;
    const writer = cluster.nodesOf(record.writer)[0] ?? attacker;
    if (writer.member === target.member) return undefined;
    const sender = kind % 4 === 0 ? attacker : writer;
    const input = nextGrantMessage(sender, target, record);
    // Allow the target's state to change if the sender is Byzantine. The target may have skipped this real grant
    // because a forged one used its counter. Accepting it now harms no other member.
    if (cluster.liars.has(sender.member)) target.take(input);
    else attack(target, input);
    return `${record.body.prefix} @${record.body.version} is given to ${target.name} once more`;
  },
);

/** A member sends a hundred requests for space in a row, and accepts the resulting grants normally. */
export const requestFloodEvent: FaultEvent = defineFault(
  'greedy',
  (cluster, [pick, targetPick]) => {
    const requester = nodeAt(cluster, pick);
    const donor = nodeAt(cluster, targetPick);
    if (requester.member === donor.member) return undefined;
    for (const pool of cluster.poolNames) {
      for (let each = 0; each < 100; each += 1) {
        const inCounter = requester.disk.register.estate.in[donor.member] ?? 0;
        const message = { type: 'request' as const, pool, length: 0, needed: true, inCounter };
        cluster.after(each, () => donor.take({ type: 'message', from: requester.member, message }));
      }
    }
    return `${requester.name} sends a hundred requests to ${donor.name}`;
  },
);

/** One member grants the same addresses to two others. */
export const equivocate: FaultEvent = defineFault(
  'equivocate',
  (cluster, [pick, targetPick, kind = 0]) => {
    const attacker = nodeAt(cluster, pick);
    const one = nodeAt(cluster, targetPick);
    const other = nodeAt(cluster, kind);
    const { estate } = attacker.disk.register;
    const pool = cluster.genesis.pools[kind % cluster.genesis.pools.length];
    const members = new Set([attacker, one, other].map(({ member }) => member));
    if (pool === undefined || members.size < 3) return undefined;
    if (ofUse(estate.holdings, pool.name, 'reserve').length === 0) return undefined;
    const prefix = pickGrant(estate, pool, pool.blockLength);
    if (prefix === undefined) return undefined;
    const holding = containing(estate.holdings, pool.name, prefixOf(prefix));
    if (holding === undefined) return undefined;
    const { from, to } = cluster.space.range(pool.name, holding.prefix);
    for (let block = from; block < to; block += 1) cluster.tainted.add(block);
    const grantedBlocks = cluster.space.range(pool.name, prefix);
    for (let block = grantedBlocks.from; block < grantedBlocks.to; block += 1) {
      cluster.keptBack.add(`${attacker.member} ${holding.record} ${block}`);
    }
    cluster.liars.add(attacker.member);
    for (const target of [one, other]) {
      const network = networkIdOf(cluster.genesis);
      const { version, record } = holding;
      const grantFields = {
        network,
        pool: pool.name,
        prefix,
        version: version + 1,
        owner: target.member,
      };
      const body: RecordBody = { ...grantFields, predecessors: [record], kind: 'grant' };
      cluster.equivocations.push(recordId(body));
      target.take(nextGrantMessage(attacker, target, signRecord(attacker.signer, body)));
    }
    return `${attacker.name} grants ${prefix} to ${one.name} and to ${other.name}`;
  },
);

/**
 * Disguises a theft as a reclaim, with a certificate from the attacker's own register, in which it has the only vote.
 */
function forgeCertifiedReclaim(
  attacker: Machine,
  network: NetworkId,
  forgedBody: RecordBody,
): SignedRecord {
  const body: RecordBody = { ...forgedBody, owner: attacker.member, kind: 'reclaim' };
  const record = recordId(body);
  const head = {
    version: 1,
    mark: '',
    estate: '0'.repeat(64),
    records: merkleRoot([record]),
    sealed: false,
  };
  const { member: owner } = attacker;
  const epoch = 1;
  const ballot = { counter: 1, proposer: owner, bootNonce: 'lie' };
  const guardian = { member: owner, store: attacker.disk.storeId };
  const digest = digestOfHead(network, owner, epoch, head);
  const statement = { kind: 'vote' as const, owner, epoch, ballot, digest, guardian };
  const signature = attacker.signer.sign(statementBytes(network, statement));
  const path = merklePath([record], record);
  const baseCertificate = { owner, epoch, ballot, head, votes: [{ guardian, signature }] };
  const certificate = encodeCertificate(
    path === undefined ? baseCertificate : { ...baseCertificate, path },
  );
  return { ...signRecord(attacker.signer, body), certificate };
}
