/** `hedgerow member` and `key`: the members and their keys. */
import { existsSync } from 'node:fs';
import { ok } from '@hedgerow/core';
import { shellSafeName } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../../api/index.ts';
import type { KeyChangeReport, MemberReport, RevocationPlan } from '../../contract/members.ts';
import type { PeerStatus } from '../../contract/status.ts';
import { nameOrId, shortId } from '../../support/text.ts';
import { printAnswer } from '../agentCalls.ts';
import { addAuthorityOptions, loadCurrentAuthority, publishEntries } from '../authority.ts';
import { lostRolesAdvice } from '../formerOperators.ts';
import { addTokenOptions, readTokenInput } from '../joining.ts';
import { printMembershipNotice } from '../membershipAdvice.ts';
import { confirm, printResult } from '../output.ts';
import { tableWithHeader } from '../text/terminal.ts';
import type { CommandSpec } from './types.ts';

/** `hedgerow member ls` */
const memberLs: CommandSpec = {
  group: 'member',
  usage: 'ls',
  help: 'list all hosts with their roles and sponsors',
  async run(context) {
    const status = await callAgent(context.config.run, 'GET /v1/status');
    const members = await callAgent(context.config.run, 'GET /v1/members');
    const shown = await printAnswer(context, Promise.resolve(members), (all) =>
      membersText(all, status.ok ? status.value.peers : []),
    );
    if (!members.ok) return shown;
    const lostRoles = context.config.json ? [] : lostRolesAdvice(members.value);
    for (const advice of lostRoles) context.io.err(`note: ${advice}`);
    if (lostRoles.length === 0) await printMembershipNotice(context, 'one-operator');
    return shown;
  },
};

/** `hedgerow member revoke` */
const memberRevoke: CommandSpec = {
  group: 'member',
  usage: 'revoke <host>',
  help: 'permanently bar a host (name, id or id prefix) from the cluster',
  setUp: (command) => {
    command.option('--yes', 'do not ask for confirmation');
    addAuthorityOptions(command);
  },
  async run(context) {
    const { config, command, io } = context;
    const signer = await loadCurrentAuthority(context);
    if (!signer.ok) return signer;
    const query = { member: command.args[0] ?? '' };
    const plan = await callAgent(config.run, 'GET /v1/members/revocation', query);
    if (!plan.ok) return plan;
    io.err(revocationPlanText(plan.value));
    const { yes = false } = command.opts<{ yes?: boolean }>();
    const confirmation = yes ? ok(undefined) : await confirm(io, nameOrId(plan.value));
    if (!confirmation.ok) return confirmation;
    const { signAdmission, signRevocation } = await import('@hedgerow/core/internal/entries');
    const { admissions, revocation } = plan.value;
    const published = await publishEntries(config, [
      ...admissions.map((body) => signAdmission(signer.value, body)),
      signRevocation(signer.value, revocation),
    ]);
    return published.ok ? printResult(context, plan.value, revokedText) : published;
  },
};

/** The `member` commands, in the order of the help. */
export const memberCommands: readonly CommandSpec[] = [memberLs, memberRevoke];

/** Prints the member id that this node has, or will have. */
const keyCommand: CommandSpec = {
  usage: 'key',
  help: 'print the member id of this host, and create its key if it has not joined yet; the subcommands manage the pre-shared key',
  async run(context) {
    const { config, io } = context;
    const { keyPath, prepareKey } = await import('../../member/store/index.ts');
    const { loadKey } = await import('../../member/identity/keys/index.ts');
    const hasJoined = existsSync(keyPath(config.state));
    const found = hasJoined ? loadKey(keyPath(config.state)) : prepareKey(config.state);
    if (!found.ok) return found;
    if (hasJoined)
      io.err(
        'This host has already joined with this id. "hedgerow rejoin" would create a new one.',
      );
    return printResult(context, { member: found.value.member }, ({ member }) => member);
  },
};

interface RotateFlags {
  readonly end?: boolean;
  readonly force?: boolean;
}

/** `hedgerow key rotate` */
const keyRotate: CommandSpec = {
  group: 'key',
  usage: 'rotate',
  help: 'distribute a new pre-shared key; hosts accept the previous key until --end',
  setUp: (command) => {
    command
      .option(
        '--end',
        'retire the previous key; this invalidates older tokens and stolen copies of the key',
      )
      .option('--force', 'with --end: proceed even if some hosts lack the new key');
  },
  run: (context) => {
    const { end = false, force = false } = context.command.opts<RotateFlags>();
    return printAnswer(
      context,
      callAgent(context.config.run, 'POST /v1/key', { end, force }),
      keyChangeText,
    );
  },
};

/** `hedgerow key renew` */
const keyRenew: CommandSpec = {
  group: 'key',
  usage: 'renew [token]',
  help: 'install the current pre-shared key from a new token, on a host that missed a rotation',
  setUp: addTokenOptions,
  async run(context) {
    const { config, command, io } = context;
    const token = await readTokenInput(command, io);
    if (!token.ok) return token;
    const { applyTokenToMember } = await import('../../member/index.ts');
    const renewed = applyTokenToMember(config.state, token.value);
    if (!renewed.ok) return renewed;
    const text = renewed.value
      ? 'Added the pre-shared key of the token to this host. Start the agent: it learns from other hosts which key is current.'
      : 'This host already has the pre-shared key of the token. Start the agent: it dials the addresses in the token.';
    return printResult(context, { state: config.state, changed: renewed.value }, () => text);
  },
};

/** The `key` commands, in the order of the help. */
export const keyCommands: readonly CommandSpec[] = [keyCommand, keyRotate, keyRenew];

/** Text of `member ls`. */
export function membersText(
  members: readonly MemberReport[],
  peers: readonly Pick<PeerStatus, 'member' | 'apart'>[] = [],
): string {
  const unconnectedByDesign = new Set(
    peers.filter((peer) => peer.apart).map(({ member }) => member),
  );
  const unconnectedText = (member: string): string =>
    unconnectedByDesign.has(member) ? 'no direct connection needed' : 'unreachable';
  const sortKey = (member: MemberReport): string =>
    `${member.isGone ? 1 : 0} ${member.name || '~'}`;
  const sorted = [...members].sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));
  return tableWithHeader(
    ['NAME', 'ROLE', 'STATE', 'ADMITTED BY', 'ID'],
    sorted.map(({ member, name, role, ephemeral, connected, isGone, by, byName }) => [
      name || '(not started yet)',
      ephemeral ? `${role}, ephemeral` : role,
      isGone ? 'left or forgotten' : connected ? 'connected' : unconnectedText(member),
      by === undefined ? 'founder' : byName || shortId(by),
      shortId(member),
    ]),
  );
}

/** Describes what `member revoke` will do, for its confirmation prompt. */
export function revocationPlanText({ member, name, admitted }: RevocationPlan): string {
  const others = admitted.map(nameOrId).join(', ');
  const keptSpaceText =
    'Its containers keep their addresses, and it keeps its address space. To reclaim the space, power it off, then run "hedgerow forget".';
  return [
    `Revoke ${name || 'the host that never started'} (${shortId(member)}): all hosts will refuse its connections, and its key can never join again.`,
    ...(name === '' ? [] : [keptSpaceText]),
    ...(others === ''
      ? []
      : [`It admitted ${others}. They remain members: also revoke any that you do not recognize.`]),
  ].join('\n');
}

/** The message that `member revoke` prints on success. */
export function revokedText({ member, name }: RevocationPlan): string {
  if (name === '') return `${shortId(member)} is revoked. It never started, so it owned nothing.`;
  return `${name} is revoked. Power it off, then reclaim its address space with: hedgerow forget ${shellSafeName(name, member)}`;
}

/** Text of `key rotate`. */
export function keyChangeText({ keys, lacking }: KeyChangeReport): string {
  const names = lacking.map(nameOrId).join(', ');
  if (keys === 1) {
    const lockedOutText =
      names === ''
        ? ''
        : ` These hosts cannot connect until you run "hedgerow key renew" on them with a new token: ${names}.`;
    return `Only the current pre-shared key is accepted now. Tokens with an earlier key are invalid.${lockedOutText}`;
  }
  const waitAdvice =
    names === '' ? '' : `\nFirst wait until these hosts have the new key: ${names}`;
  return `A new pre-shared key is being distributed, and new tokens contain it. Retire the previous key with: hedgerow key rotate --end${waitAdvice}`;
}
