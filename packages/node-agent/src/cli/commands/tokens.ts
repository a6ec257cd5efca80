/** `hedgerow token`: the tokens by which nodes join. */

import { ok, type Result, refuse } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/internal/crypto';
import type { Role, SignedEntry } from '@hedgerow/core/internal/entries';
import { callAgent, type TokenRequest } from '../../api/index.ts';
import type { MemberReport } from '../../contract/members.ts';
import type { TokenReport } from '../../contract/tokens.ts';
import type { TokenOptions } from '../../member/identity/token/index.ts';
import { nameOrId, shortId } from '../../support/text.ts';
import { printAnswer, waitFor } from '../agentCalls.ts';
import {
  addAuthorityOptions,
  createAdmission,
  loadCurrentAuthority,
  publishEntries,
} from '../authority.ts';
import { type Config, parseDuration } from '../config/index.ts';
import { withFlagNames } from '../flagNames.ts';
import { operatorTokenAdvice } from '../formerOperators.ts';
import { printResult } from '../output.ts';
import { checkSomeSponsorAnswers } from '../sponsors.ts';
import { table } from '../text/terminal.ts';
import { findTokenTarget } from '../tokenTarget.ts';
import type { CommandContext, CommandSpec } from './types.ts';

/** How long the agent may take to store an admission. */
const admissionTimeoutMs = 10_000;

/** Looks up the member with this id. Undefined for a node that has not joined, or has departed. */
async function existingMember(
  { run }: Config,
  id: string | undefined,
): Promise<Result<MemberReport | undefined>> {
  if (id === undefined) return ok(undefined);
  const members = await callAgent(run, 'GET /v1/members');
  if (!members.ok) return members;
  return ok(members.value.find(({ member, isGone }) => member === id && !isGone));
}

/** Returns a line that tells the operator whether the member now has `role`. Only an authority can change a role. */
async function roleOutcomeText(
  config: Config,
  before: MemberReport,
  role: Role,
  isByAuthority: boolean,
): Promise<string> {
  const memberName = nameOrId(before);
  if (before.role === role) return `${memberName} already has the role ${role}.`;
  if (!isByAuthority)
    return `warning: ${memberName} keeps the role ${before.role}. To make it ${role}, repeat the command with --authority-key FILE.`;
  const after = await waitFor(
    () => existingMember(config, before.member),
    (member) => member?.role === role,
    admissionTimeoutMs,
  );
  if (!after.ok || after.value?.role !== role)
    return `warning: ${memberName} does not have the role ${role} yet. Check "hedgerow member ls", and repeat the command if it does not change.`;
  const tokenNote = before.name === '' ? '' : ' It does not need the token below.';
  return `${memberName} now has the role ${role} (was ${before.role}).${tokenNote}`;
}

const commandGroup = 'token';
/** A peer id of libp2p with an Ed25519 key. */
const memberIdPattern = /^12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$/;
const roles: readonly string[] = ['member', 'sponsor', 'operator'] satisfies readonly Role[];

interface Flags {
  readonly ttl: string;
  readonly uses?: string;
  readonly for?: string;
  readonly role: string;
  readonly authorityKey?: string;
}

/** Returns the flags of `token create`, with a full member id in `for`. */
async function resolveFlags({ command, config, io }: CommandContext): Promise<Result<Flags>> {
  const flags = command.opts<Flags>();
  if (flags.for === undefined || memberIdPattern.test(flags.for)) return ok(flags);
  const members = await callAgent(config.run, 'GET /v1/members');
  const found = await findTokenTarget(members.ok ? members.value : [], flags.for, io);
  return found.ok ? ok({ ...flags, for: found.value }) : found;
}

/** `hedgerow token create` */
const tokenCreate: CommandSpec = {
  group: commandGroup,
  usage: 'create',
  help: 'create a join token and print it',
  setUp: (command) => {
    command
      .option('--ttl <time>', 'how long the token is valid, such as 30m or 7d', '24h')
      .option('--uses <n>', 'how many hosts may join with the token (default: 1,024)')
      .option(
        '--for <host>',
        'admit only the host with this member id, which "hedgerow key" prints on that host; for a host that has joined, also its name or id in "member ls"',
      )
      .option(
        '--role <role>',
        'role of the joining hosts: member, sponsor (may admit hosts) or operator (may also forget hosts)',
        'member',
      );
    addAuthorityOptions(
      command,
      'sign the token with this authority key; required if this host is not a sponsor',
    );
  },
  async run(context) {
    const { maxTokenTtlMs, tokenWarnings } = await import('../../member/identity/token/index.ts');
    const flags = await resolveFlags(context);
    if (!flags.ok) return flags;
    const options = parseTokenOptions(flags.value, maxTokenTtlMs);
    if (!options.ok) return options;
    const { config, io, command } = context;
    const isByAuthority = command.opts<Flags>().authorityKey !== undefined;
    const request = isByAuthority
      ? await signedRequest(context, options.value)
      : ok(unsignedRequest(options.value));
    if (!request.ok) return request;
    const created = await callAgent(config.run, 'POST /v1/tokens', request.value.body);
    if (!created.ok) return created;
    const memberBefore = await existingMember(config, options.value.member);
    if (!memberBefore.ok) return memberBefore;
    const admitted = await publishEntries(config, request.value.admissions);
    if (!admitted.ok) return admitted;
    if (memberBefore.value !== undefined)
      io.err(
        await roleOutcomeText(
          config,
          memberBefore.value,
          options.value.role ?? 'member',
          isByAuthority,
        ),
      );
    for (const warning of tokenWarnings(created.value.token).map(withFlagNames))
      io.err(`warning: ${warning}`);
    if (command.getOptionValueSource('role') === 'default' && options.value.member === undefined)
      await printOperatorTokenAdvice(context);
    return printResult(context, created.value, ({ token }) => token);
  },
};

async function printOperatorTokenAdvice({ config, io }: CommandContext): Promise<void> {
  const members = await callAgent(config.run, 'GET /v1/members');
  if (members.ok)
    for (const advice of operatorTokenAdvice(members.value)) io.err(`note: ${advice}`);
}

/** `hedgerow token ls` */
const tokenLs: CommandSpec = {
  group: commandGroup,
  usage: 'ls',
  help: 'list the tokens created or used on this host, and how many hosts joined with each',
  run: (context) =>
    printAnswer(context, callAgent(context.config.run, 'GET /v1/tokens'), tokensText),
};

/** `hedgerow token revoke` */
const tokenRevoke: CommandSpec = {
  group: commandGroup,
  usage: 'revoke <id>',
  help: 'revoke a token by its id or id prefix, as "token ls" prints it',
  setUp: (command) =>
    addAuthorityOptions(command, 'authority key; with it, all sponsors reject the token'),
  async run(context) {
    const { config, command } = context;
    const id = (command.args[0] ?? '').replace(/\.+$/, '');
    if (id === '')
      return refuse('usage', 'Name a token by its id: "hedgerow token ls" lists them.');
    // Check the authority key before revoking. If it failed later, the token would be revoked on this node only.
    const signer = await loadCurrentAuthority(context);
    if (!signer.ok && signer.error.code !== 'key-missing') return signer;
    const revoked = await callAgent(config.run, 'POST /v1/tokens/revoke', { id });
    if (signer.ok) return revokeEverywhere(context, signer.value, revoked, id);
    if (!revoked.ok) return revoked;
    const others = await otherSponsorNames(config, revoked.value);
    if (!others.ok) return others;
    const scopeText = others.value.length === 0 ? '' : revokedOnlyHereText(others.value);
    return printResult(context, revoked.value, (token) => `Revoked token ${token.id}${scopeText}`);
  },
};

/** The names of the other members that accept this token. */
async function otherSponsorNames(
  { run }: Config,
  { acceptedBy }: TokenReport,
): Promise<Result<readonly string[]>> {
  const status = await callAgent(run, 'GET /v1/status');
  if (!status.ok) return status;
  const { member: self, peers } = status.value;
  const nameOf = (id: string): string =>
    peers.find(({ member }) => member === id)?.name || shortId(id);
  return ok(acceptedBy.filter((member) => member !== self).map(nameOf));
}

function revokedOnlyHereText(sponsors: readonly string[]): string {
  return (
    ' on this host only. Other sponsors still accept it: pass --authority-key, or repeat the command on ' +
    `each of ${sponsors.join(', ')}`
  );
}

/**
 * Publishes a token's revocation, so that all sponsors refuse the token. If another node created the token, `id` must
 * be its whole id.
 */
async function revokeEverywhere(
  context: CommandContext,
  signer: Signer,
  revoked: Result<TokenReport>,
  id: string,
): Promise<Result<unknown>> {
  if (!revoked.ok && !memberIdPattern.test(id)) return revoked;
  const { config } = context;
  const members = await callAgent(config.run, 'GET /v1/members');
  if (!members.ok) return members;
  if (members.value.some(({ member }) => member === id)) {
    return refuse(
      'unknown-token',
      `${id} is a member, not a token. To revoke a host, run "hedgerow member revoke". Nothing was changed.`,
    );
  }
  const token = revoked.ok ? revoked.value : { id, state: 'revoked' };
  const status = await callAgent(config.run, 'GET /v1/status');
  if (!status.ok) return status;
  const { signRevocation } = await import('@hedgerow/core/internal/entries');
  // A token's id is a public key, like a member's, so the same kind of entry revokes both.
  const body = { network: status.value.network, member: token.id, sequence: 1 };
  const published = await publishEntries(config, [signRevocation(signer, body)]);
  if (!published.ok) return published;
  const member = revoked.ok ? revoked.value.member : undefined;
  const stillMemberText =
    member !== undefined && members.value.some((each) => each.member === member)
      ? `. It was for ${shortId(member)}, which remains a member until you run "hedgerow member revoke".`
      : '';
  return printResult(context, token, () => `Revoked token ${token.id}${stillMemberText}`);
}

function parseTokenOptions(
  { ttl, uses, for: member, role }: Flags,
  maxTtlMs: number,
): Result<TokenOptions> {
  const ttlMs = parseDuration(ttl);
  if (ttlMs === undefined || ttlMs < 1000 || ttlMs > maxTtlMs) {
    return refuse('usage', '--ttl must be a duration from 1s to 365d, such as 24h or 1h30m.');
  }
  if (uses !== undefined && !/^[1-9]\d{0,4}$/.test(uses)) {
    return refuse('usage', `--uses must be a whole number from 1 to 99999, not "${uses}".`);
  }
  if (!roles.includes(role)) {
    return refuse('usage', `--role must be one of ${roles.join(', ')}, not "${role}".`);
  }
  return ok({
    ttlMs,
    role: role as Role,
    ...(uses === undefined ? {} : { uses: Number(uses) }),
    ...(member === undefined ? {} : { member }),
  });
}

/** A request to create a token, and the admissions to publish once the agent has accepted that request. */
interface PreparedTokenRequest {
  readonly body: TokenRequest;
  readonly admissions: readonly SignedEntry[];
}

function unsignedRequest({ ttlMs = 0, ...options }: TokenOptions): PreparedTokenRequest {
  return { body: { ...options, ttlSeconds: Math.floor(ttlMs / 1000) }, admissions: [] };
}

/**
 * Signs the invitation with the authority key. If it names a member, also signs that member's admission, so that the
 * token works even if no sponsor remains.
 */
async function signedRequest(
  context: CommandContext,
  options: TokenOptions,
): Promise<Result<PreparedTokenRequest>> {
  const { config } = context;
  const signer = await loadCurrentAuthority(context);
  if (!signer.ok) return signer;
  const status = await callAgent(config.run, 'GET /v1/status');
  if (!status.ok) return status;
  const { network, member: counter } = status.value;
  const { member, role = 'member' } = options;
  const { createKey, seedOf } = await import('../../member/identity/keys/index.ts');
  const { invite } = await import('../../member/identity/token/index.ts');
  const key = createKey();
  const issuer = { network, signer: signer.value, counter, nowMs: Date.now() };
  const signed = Buffer.from(invite(issuer, key.member, options)).toString('base64');
  if (member === undefined) {
    // Skip the sponsor check on a revoked node, which no member answers. Its agent refuses the token, and says why.
    const isRevoked = status.value.alarms.some(({ code }) => code === 'revoked');
    const sponsorCheck = isRevoked
      ? ok(undefined)
      : await checkSomeSponsorAnswers(config.run, counter, role);
    if (!sponsorCheck.ok) return sponsorCheck;
    const bearerSeed = Buffer.from(seedOf(key)).toString('base64');
    return ok({ body: { prepared: { signed, bearer: bearerSeed } }, admissions: [] });
  }
  const admitted = await createAdmission(signer.value, { network, member, role });
  return ok({ body: { prepared: { signed } }, admissions: [admitted] });
}

/** The commands of this file, in the order of the help. */
export const tokenCommands: readonly CommandSpec[] = [tokenCreate, tokenLs, tokenRevoke];

/** Text of `token ls`. */
export function tokensText(tokens: readonly TokenReport[]): string {
  if (tokens.length === 0) return 'no join tokens were created or used on this host';
  return table(
    tokens.map(({ id, role, state, expiresAt, uses, member, joined }) => [
      shortId(id),
      state,
      `as ${role}`,
      `${joined.length}${uses === undefined ? '' : ` of ${uses}`} joined`,
      `until ${expiresAt}`,
      member === undefined ? '' : `for ${shortId(member)}`,
    ]),
  );
}
