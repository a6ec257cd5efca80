/** `hedgerow join` and `rejoin`: make this node a member. */

import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import type { NetworkId } from '@hedgerow/core/internal/crypto';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../../api/index.ts';
import type { Status } from '../../contract/status.ts';
import type { Born } from '../../member/index.ts';
import type { StoredMember } from '../../member/setup/storedMember.ts';
import type { DamagedState } from '../../member/store/index.ts';
import { checkEphemeralOption } from '../../member/wording/ephemeral.ts';
import { formatList } from '../../support/text.ts';
import { joinOptions, nodeOptions } from '../config/index.ts';
import { detectEnvironment, startAdvice } from '../environment.ts';
import {
  addTokenOptions,
  addWaitOption,
  type JoinTerms,
  joinAgain,
  joinWithRetries,
  parseWaitOption,
  readTokenInput,
} from '../joining.ts';
import { printResult } from '../output.ts';
import { reconnectWithToken } from '../reconnect.ts';
import { addIgnoreLiveOption } from './init.ts';
import type { CallerContext, CommandContext, CommandSpec } from './types.ts';

interface Flags {
  readonly ifNeeded?: boolean;
  readonly wait: string;
  readonly tokenFile?: string;
}

/** `hedgerow join` makes this node a member. A sponsor must answer at one of the token's addresses. */
export const join: CommandSpec = {
  usage: 'join [token]',
  help: 'join a cluster with a token; pass - to read the token from standard input',
  options: [...joinOptions, ...nodeOptions],
  setUp: (command) => {
    addTokenOptions(command);
    command.option(
      '--if-needed',
      "if this host is already a member, only have it dial the token's addresses",
    );
    addWaitOption(command);
    addIgnoreLiveOption(command);
  },
  async run(context) {
    const { command, io } = context;
    const { ifNeeded = false, tokenFile } = command.opts<Flags>();
    const waitMs = parseWaitOption(command);
    if (!waitMs.ok) return waitMs;
    const existingMembership = ifNeeded ? await localMembership(context) : ok(undefined);
    if (!existingMembership.ok) return existingMembership;
    if (existingMembership.value !== undefined)
      return printAlreadyMember(context, existingMembership.value);
    const { checkInstalledRoutes } = await import('../../network/commands/publicAddress.ts');
    const routesCheck = checkInstalledRoutes(context.config);
    if (!routesCheck.ok) return routesCheck;
    const membership = await requestAdmission(context, {
      token: () => readTokenInput(command, io),
      isFile: tokenFile !== undefined,
      ifNeeded,
      waitMs: waitMs.value,
    });
    return membership.ok ? printJoined(context, membership.value) : membership;
  },
};

/** Joins, unless this node is a member of the token's cluster. It prints only why it retries. */
export async function joinIfNeeded(
  context: CallerContext,
  token: string,
  terms: JoinTerms,
): Promise<Result<Born>> {
  const existing = await localMembership(context);
  if (!existing.ok) return existing;
  if (existing.value === undefined)
    return requestAdmission(context, {
      token: async () => ok(token),
      isFile: false,
      ifNeeded: true,
      isBrief: true,
      ...terms,
    });
  const clusterMismatch = await reconnectIfSameCluster(context, existing.value.network, ok(token));
  return clusterMismatch ?? ok(existing.value);
}

interface AdmissionOptions extends JoinTerms {
  token(): Promise<Result<string>>;
  readonly isFile: boolean;
  /** If true, the join may replace the state of a member that has left. */
  readonly ifNeeded: boolean;
  /** If true, a failed connection is reported without advice, because the caller adds its own. */
  readonly isBrief?: boolean;
}

async function requestAdmission(
  context: CallerContext,
  { ifNeeded, isBrief, needsEncryption, ...attempts }: AdmissionOptions,
): Promise<Result<Born>> {
  const { config, io } = context;
  const { joinCluster } = await import('../../member/index.ts');
  const { checkBeforeJoin } = await import('../../containers/commands/earlierCluster.ts');
  return joinWithRetries({
    ...attempts,
    join: async (token) => {
      const precheck = checkBeforeJoin(context, token);
      if (!precheck.ok) return precheck;
      const joined = ifNeeded
        ? await joinAgain(io, config, token, needsEncryption)
        : await joinCluster({ stateDir: config.state, token, ephemeral: config.ephemeral });
      return isBrief && !joined.ok ? rewordConnectionRefusal(joined.error, token) : joined;
    },
    ...(ifNeeded ? { known: () => localMembership(context) } : {}),
    onFirstRetry: (why) => io.err(`Cannot join yet, retrying: ${why}`),
  });
}

/** The likely reason for each way in which the token's host can be missing. */
const unreachableHints: Readonly<Record<string, string>> = {
  'no-answer': 'It may be off or overloaded, or a firewall may drop that TCP port.',
  unreachable: 'It may be off, or this host may have no route to it.',
  refused: 'Hedgerow may be stopped there, or a firewall may reject that TCP port.',
  'wrong-identity': 'Another host has its address now.',
};

/** Rewords a failed connection with plain addresses. Other refusals are unchanged. */
async function rewordConnectionRefusal(error: Refusal, token: string): Promise<Result<never>> {
  const { decodeToken } = await import('../../member/identity/token/index.ts');
  const decoded = decodeToken(token);
  const reason = unreachableHints[error.code];
  if (!decoded.ok || reason === undefined) return { ok: false, error };
  const endpoints = decoded.value.dial.map((multiaddr) => {
    const [, , host, , port] = multiaddr.split('/');
    return `${host} port ${port}`;
  });
  return refuse(
    error.code,
    `No connection to the token's host (${formatList(endpoints)}). ${reason}`,
  );
}

/** Prints that this node is now a member, and how to start its agent. */
function printJoined(context: CommandContext, membership: Born): Result<unknown> {
  const { start, routes } = startAdvice(context.command, detectEnvironment(context.io.env));
  return printResult(
    context,
    membership,
    ({ member, network }) => `This host is now a member.
  member   ${member}
  cluster  ${network}
  state    ${context.config.state}

Start it:  ${start}
           ${routes}`,
  );
}

/**
 * This node's membership, according to its agent or, if that is stopped, its state directory. A member that has left
 * counts as none, so that `join` can replace it.
 */
export async function localMembership({
  config,
}: CallerContext): Promise<Result<StoredMember | undefined>> {
  const status = await callAgent(config.run, 'GET /v1/status');
  if (status.ok) {
    const isRevoked = status.value.alarms.some(({ code }) => code === 'revoked');
    return isRevoked ? refuse('revoked', revokedText) : status;
  }
  const { findStoredMember } = await import('../../containers/liveContainers.ts');
  const stored = findStoredMember({
    stateDir: config.state,
    runDir: config.run,
    replaceableEnds: ['left'],
  });
  return stored.ok && stored.value?.end === 'revoked' ? refuse('revoked', revokedText) : stored;
}

/** The refusal message for a revoked node that tries to join again. */
const revokedText: string =
  'An authority revoked this host, so it cannot rejoin with its old key. To admit it again, move its state directory away ' +
  'and run "hedgerow join" with a new token. Nothing was changed.';

/** Reports that this node is already a member. Refuses if the token is readable and belongs to another cluster. */
async function printAlreadyMember(
  context: CommandContext,
  existing: StoredMember,
): Promise<Result<unknown>> {
  const { command, io } = context;
  const { member, network } = existing;
  const token = await readTokenInput(command, io);
  if (!token.ok && token.error.code === 'usage') return token;
  const clusterMismatch = await reconnectIfSameCluster(context, network, token);
  if (clusterMismatch !== undefined) return clusterMismatch;
  const markCheck = checkEphemeralOption(context.config.ephemeral, existing.ephemeral ?? false);
  if (!markCheck.ok) return markCheck;
  return printResult(
    context,
    { member, network },
    () => `This host is already a member: ${member}`,
  );
}

/** Has this member dial the addresses in a readable token. Returns a refusal if the token is of another cluster. */
async function reconnectIfSameCluster(
  { config, io }: CallerContext,
  network: NetworkId,
  token: Result<string>,
): Promise<ReturnType<typeof refuse> | undefined> {
  const { decodeToken } = await import('../../member/identity/token/index.ts');
  if (!token.ok) return undefined;
  const decoded = decodeToken(token.value);
  if (!decoded.ok) return undefined;
  if (decoded.value.invitation.network === network) {
    await reconnectWithToken({ config, io }, token.value);
    return undefined;
  }
  return refuse(
    'other-network',
    `This host is a member of another cluster (${network}), so it cannot use this token. Nothing was changed. To change clusters, ` +
      `run "hedgerow leave", move ${config.state} away, and join again.`,
  );
}

/**
 * `hedgerow rejoin TOKEN` readmits a machine that was forgotten, has left, or has a damaged database. It is safe to run
 * at every boot, because a current member only dials the token's addresses.
 */
export const rejoin: CommandSpec = {
  usage: 'rejoin [token]',
  help: 'join as a new member after forget, leave or damage to the database, and archive the old state; pass - to read the token from standard input',
  options: [...joinOptions, ...nodeOptions],
  setUp: (command) => {
    addTokenOptions(command);
    addWaitOption(command);
    addIgnoreLiveOption(command);
  },
  async run(context) {
    const { config, command, io } = context;
    const waitMs = parseWaitOption(command);
    if (!waitMs.ok) return waitMs;
    const { wait, tokenFile } = command.opts<Flags>();
    const token = await readTokenInput(command, io);
    const tokenCheck = await checkToken(token, waitMs.value > 0);
    if (!tokenCheck.ok) return tokenCheck;
    const status = await callAgent(config.run, 'GET /v1/status');
    if (status.ok) {
      if (status.value.state === 'leaving') return refusal('leaving', 'rejoin', {});
      const clusterMismatch = await reconnectIfSameCluster(context, status.value.network, token);
      return clusterMismatch ?? reportRunningMember(context, status.value);
    }
    const { findStoredMember } = await import('../../containers/liveContainers.ts');
    const { state: stateDir, run: runDir } = config;
    const stored = findStoredMember({
      stateDir,
      runDir,
      replaceableEnds: ['left', 'forgotten', 'damaged'],
    });
    if (!stored.ok) return stored;
    if (stored.value?.end === 'revoked') return refuse('revoked', revokedText);
    if (stored.value !== undefined) {
      const clusterMismatch = await reconnectIfSameCluster(context, stored.value.network, token);
      return clusterMismatch ?? printStillMember(context, stored.value);
    }
    const { damagedState } = await import('../../member/store/index.ts');
    const damaged = damagedState(stateDir);
    const { checkBeforeJoin } = await import('../../containers/commands/earlierCluster.ts');
    const membership = await joinWithRetries({
      token: async () => (tokenFile === undefined ? token : readTokenInput(command, io)),
      isFile: tokenFile !== undefined,
      join: async (text) => {
        const precheck = checkBeforeJoin(context, text);
        return precheck.ok ? joinAgain(io, config, text) : precheck;
      },
      onFirstRetry: (why) => io.err(`Cannot join yet, retrying for ${wait}: ${why}`),
      waitMs: waitMs.value,
    });
    if (!membership.ok) return membership;
    const { clearReasons, nodeFiles } = await import('../../containers/rundir/index.ts');
    clearReasons(nodeFiles, runDir);
    if (damaged !== undefined) io.err(`warning: ${damagedText(damaged)}`);
    return printJoined(context, membership.value);
  },
};

function damagedText({ member, folder }: DamagedState): string {
  return `the damaged state is kept in ${folder}. The old member owns its address space until you run "hedgerow forget ${member}" on an operator host.`;
}

/** Refuses a malformed token before any state is moved. With `allowMissingFile`, a missing token file is accepted for now. */
async function checkToken(
  token: Result<string>,
  allowMissingFile: boolean,
): Promise<Result<unknown>> {
  if (!token.ok)
    return allowMissingFile && token.error.code === 'token-file' ? ok(undefined) : token;
  const { decodeToken } = await import('../../member/identity/token/index.ts');
  return decodeToken(token.value);
}

/** The result of `rejoin` while the agent runs. It succeeds only if no rejoin is needed. */
function reportRunningMember(context: CommandContext, status: Status): Result<unknown> {
  const { member, alarms } = status;
  const removalAlarm = alarms.find(({ code }) => code === 'forgotten' || code === 'revoked');
  if (removalAlarm?.code === 'revoked') return refuse('revoked', revokedText);
  if (alarms.some(({ code }) => code === 'rolled-back'))
    return refusal('rolled-back', 'rejoin', { member });
  if (removalAlarm === undefined) return printStillMember(context, status);
  return refusal('agent-runs', 'rejoin', { detail: removalAlarm.message });
}

function printStillMember(
  context: CommandContext,
  { member, network, ephemeral }: StoredMember,
): Result<unknown> {
  const markCheck = checkEphemeralOption(context.config.ephemeral, ephemeral ?? false);
  if (!markCheck.ok) return markCheck;
  return printResult(
    context,
    { member, network },
    () => `This host is still a member and has no record of being forgotten: ${member}`,
  );
}
