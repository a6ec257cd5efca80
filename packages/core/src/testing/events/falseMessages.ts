/** False counters, hints, hashes, lists and refusals from members, and messages from another cluster. */
import type { Input, Message } from '../../cluster/contract/index.ts';
import { fakeSigner } from '../../crypto/index.ts';
import { entryId, recordId, signRecord } from '../../entries/idsAndSignatures.ts';
import type { RecordBody } from '../../entries/types.ts';
import { genesisRecords } from '../../membership/genesis.ts';
import type { FaultEvent, Machine, World } from '../contract/index.ts';
import { attack } from './attack.ts';
import { defineFault } from './define.ts';
import { nodeAt, pendingGrants } from './pick.ts';

const zeroHash = '0'.repeat(64);

/** The false message that `kind` selects. */
function pickFalseMessage(
  cluster: World,
  attacker: Machine,
  target: Machine,
  kind: number,
): FalseMessage {
  const pool = cluster.poolNames[0] ?? '';
  const { estate } = target.disk.register;
  const falseSpaceHint = {
    left: 1_000_000,
    better: cluster.nodes.slice(0, 3).map(({ member }) => member),
  };
  const grantCounter = estate.out[attacker.member] ?? 0;
  const falseMessages: readonly FalseMessage[] = [
    { message: { type: 'ack', counter: grantCounter + 1 + (kind % 7) } },
    { message: { type: 'request', pool, length: 0, needed: true, inCounter: grantCounter + 1 } },
    { message: { type: 'request', pool: 'nowhere', length: 0, needed: true, inCounter: 0 } },
    {
      message: { type: 'refusal', pool, reason: 'no-reserve', message: 'no', hint: falseSpaceHint },
      mayChangeState: true,
    },
    {
      message: {
        type: 'refusal',
        pool,
        reason: 'rolled-back',
        message: 'you lie',
        hint: falseSpaceHint,
      },
      mayChangeState: true,
    },
    { message: { type: 'resend', after: 0 } },
    { message: { type: 'resend', after: 1_000_000 } },
    { message: { type: 'syncHash', hash: zeroHash } },
    {
      message: {
        type: 'syncVector',
        hash: zeroHash,
        vector: cluster.replicas.vectorOf(new Map([[1, 1_000]])),
        reply: true,
      },
    },
    {
      message: {
        type: 'syncVector',
        hash: zeroHash,
        vector: new Uint8Array([255, 255]),
        reply: true,
      },
    },
    { message: { type: 'syncUpdate', update: new Uint8Array(64), more: true } },
    { message: { type: 'syncIds', slice: '', ids: [], reply: true }, mayChangeState: true },
  ];
  return falseMessages[kind % falseMessages.length] as FalseMessage;
}

interface FalseMessage {
  readonly message: Message;
  /** The target may legitimately act on the message, as on an honest one, so its state is allowed to change. */
  readonly mayChangeState?: true;
}

/** A member sends another a false message about grant counters, available space or its replicated set. */
export const falseMessageEvent: FaultEvent = defineFault(
  'lie',
  (cluster, [pick, targetPick, kind = 0]) => {
    const [pendingGrant] = kind % 12 === 0 ? pendingGrants(cluster) : [];
    const attacker = pendingGrant?.to ?? nodeAt(cluster, pick);
    const target = pendingGrant?.from ?? nodeAt(cluster, targetPick);
    if (attacker.member === target.member) return undefined;
    const { message, mayChangeState } = pickFalseMessage(cluster, attacker, target, kind);
    const input: Input = { type: 'message', from: attacker.member, message };
    if (mayChangeState) target.take(input);
    else attack(target, input);
    return `${attacker.name} sends a false message to ${target.name}: ${message.type}`;
  },
);

/** A node of another cluster contacts this one, with records that are valid in its own cluster. */
export const otherClusterEvent: FaultEvent = defineFault('initTwice', (cluster, [pick = 0]) => {
  const target = nodeAt(cluster, pick);
  const input = otherClusterInput(cluster, target, pick >> 5);
  attack(target, input);
  const inputType = input.type === 'message' ? input.message.type : input.type;
  return `a node of another cluster sends ${inputType} to ${target.name}`;
});

function otherClusterInput(cluster: World, target: Machine, kind: number): Input {
  const from = 'stranger';
  const network = `sha256:${zeroHash}`;
  const [root] = genesisRecords(cluster.genesis);
  const foreignRoot = { ...(root as RecordBody), network };
  const predecessors = [recordId(foreignRoot)];
  const body = {
    ...foreignRoot,
    owner: target.member,
    version: 2,
    predecessors,
    kind: 'grant' as const,
  };
  const signer = fakeSigner(from);
  const record = signRecord(signer, body);
  const update = cluster.replicas.published(signer, 'strange', entryId(record), record);
  const counters = { epoch: 0, taken: 0, given: 0 };
  const messages: readonly Message[] = [
    { type: 'hello', network, bootNonce: 'x', hash: zeroHash, about: counters },
    { type: 'grant', record, counter: 1 },
    { type: 'syncUpdate', update, more: false },
    { type: 'ack', counter: 1, update },
  ];
  const message = messages[kind % (messages.length + 1)];
  if (message === undefined) return { type: 'gossip', from, update };
  return { type: 'message', from, message };
}
