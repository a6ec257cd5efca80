/** The first inputs of an agent: what the reducer starts from, and what this node says of itself. */
import { randomBytes } from 'node:crypto';
import { ok, type Result } from '@hedgerow/core';
import type { BlockUsage, Input } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { readMachine } from '../../host/machine/machine.ts';
import { tellRevoked } from '../admission/parting.ts';
import { resumeLeave } from '../operations/departures.ts';
import { noteBlind } from '../runtime/blind.ts';
import type { Parts } from '../runtime/parts.ts';
import { noteStart, whyIdIsNeeded } from './lastStart.ts';
import { loadNames } from './names.ts';
import { loadOfflineMarks } from './offline.ts';

/** How long somebody who was taken out stays connected, to hear of that. */
const partingMs = 1000;

/**
 * The members as the set has them are those to stay connected with, in a large cluster only some; those who left, were forgotten
 * or taken out are not. The last are cut off soon.
 */
export function learnPeers({ env, transport, state, shell, options }: Parts): void {
  const { members, registers, admissions } = env.replica;
  const known = shell.state.stayConnectedTo?.keys() ?? members.keys();
  const others = [...known].flatMap((member) => {
    const body = member === state.key.member ? undefined : members.get(member);
    return body === undefined ? [] : [body];
  });
  const isGone = ({ member }: { readonly member: MemberId }): boolean =>
    registers.isGone(member) || !admissions.isAdmitted(member);
  // A retired member is not listed, but a token or the configuration may still name it.
  const named = [...state.store.identity.bootstrap, ...(options.peers ?? [])];
  const retired = named
    .flatMap((address) => /\/p2p\/(\w+)$/.exec(address)?.[1] ?? [])
    .filter((member) => registers.isGone(member));
  transport.setPeers(
    others.filter((each) => !isGone(each)).map(({ member, dial }) => ({ member, dial })),
    new Set([...others.filter(isGone).map(({ member }) => member), ...retired]),
  );
  for (const member of transport.remoteAddresses().keys()) {
    if (!admissions.isRevoked(member)) continue;
    void tellRevoked(env, transport, member);
    setTimeout(() => void transport.disconnect(member), partingMs).unref();
  }
}

/** The input that starts the reducer. */
type Start = Extract<Input, { type: 'start' }>;

/** What the reducer starts from. From now on this start's boot nonce may be found in the register. */
export function startOf(parts: Parts): Result<Start> {
  const { options, register, state } = parts;
  const { adopt = false, alone = false, machine = readMachine() } = options;
  const acceptors = state.store.loadAcceptors();
  if (!acceptors.ok) return acceptors;
  const marks = loadOfflineMarks(state.store);
  if (!marks.ok) return marks;
  const bootNonce = randomBytes(16).toString('hex');
  const registered = register.estate.bootNonce;
  const noted = noteStart(state.store, { registered, next: bootNonce, machine, adopt });
  if (!noted.ok) return noted;
  const needed = whyIdIsNeeded(state.store, machine, options.offlineBlocks);
  if (needed !== undefined) noteBlind(parts, 'machine', needed);
  return ok({
    type: 'start',
    register,
    bootNonce,
    acceptors: acceptors.value,
    ...noted.value,
    offlineBlocks: options.offlineBlocks ?? 0,
    ...(marks.value === undefined ? {} : { offlineMarks: marks.value }),
    probesHoldDowns: options.holdDownProbe !== 'off',
    names: loadNames(state.store),
    ...(alone ? { isAlone: true } : {}),
  });
}

/** First input: the boot, with what lies in the run directory. What this node says of itself follows. */
export function greet(parts: Parts, start: Start, found: readonly BlockUsage[]): void {
  learnPeers(parts);
  parts.shell.dispatch({ ...start, isLeaving: resumeLeave(parts), found });
}
