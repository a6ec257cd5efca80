/** The state of one start of a listed replica. */

import { hkdfSync, randomUUID } from 'node:crypto';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { AgentOptions } from '../../contract/agent.ts';
import { type Log, silentLog } from '../../contract/log.ts';
import type { PollKeys } from '../../member/transport/types.ts';
import type { Settings } from '../options.ts';
import type { RunningMember } from '../runningMember.ts';
import type { ReplicaList } from './list.ts';
import type { Offer } from './messages.ts';
import { openReplicaNotes, type ReplicaNotes } from './notes.ts';

/** What the steps of a listed replica share. */
export interface LocalReplica {
  readonly options: AgentOptions;
  readonly role: Settings['role'];
  readonly entries: readonly string[];
  readonly keys: PollKeys;
  /** A random id, by which the replica recognizes its own answer. */
  readonly start: string;
  readonly notes: ReplicaNotes;
  readonly log: Log;
  /** The replica's member id, or the one with which it will join. */
  member: string;
  running?: RunningMember;
  /** What an unlisted peer has told this replica while it had no agent. It proves that a cluster exists. */
  offer?: Offer;
}

/** Refuses the option `ephemeral` if a poll has found this peer at an entry of the list. Code: `bad-option`. */
export function checkEphemeralIsUnlisted({ options, entries, notes }: LocalReplica): Result<void> {
  const { entry = '' } = notes.value;
  if (!options.ephemeral || !entries.includes(entry)) return ok(undefined);
  return refuse(
    'bad-option',
    `\`replicas\` lists this peer as ${entry}, and a listed peer must be a lasting member. Omit \`ephemeral\`, or remove that entry from the list.`,
  );
}

/** Reads the replica's notes, and derives its keys. Code: `state-io`. */
export function createLocalReplica(
  { agent: options, role }: Pick<Settings, 'agent' | 'role'>,
  { entries, secret }: ReplicaList,
): Result<LocalReplica> {
  const notes = openReplicaNotes(options.stateDir);
  if (!notes.ok) return notes;
  const derive = (purpose: string): Uint8Array =>
    new Uint8Array(hkdfSync('sha256', secret, 'hedgerow/replicas/1', purpose, 32));
  return ok({
    options,
    role,
    entries,
    keys: { psk: derive('psk'), mac: derive('mac') },
    start: randomUUID(),
    notes: notes.value,
    log: options.log ?? silentLog,
    member: '',
  });
}
