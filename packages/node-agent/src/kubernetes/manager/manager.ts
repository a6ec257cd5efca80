/**
 * The loop of `hedgerow kubernetes manage`. Each round is idempotent, and all state is in the cluster or in its Secrets, so
 * Kubernetes may restart the manager on any node at any time.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { rangeWarnings } from '@hedgerow/core/internal/book';
import type { NetworkId, Signer } from '@hedgerow/core/internal/crypto';
import { signAddition } from '@hedgerow/core/internal/entries';
import { type Pool, poolWarnings } from '@hedgerow/core/internal/pool';
import { callAgent } from '../../api/index.ts';
import { waitFor } from '../../cli/agentCalls.ts';
import { publishEntries } from '../../cli/authority.ts';
import { parsePools } from '../../cli/commands/init.ts';
import { addedPrefixPools, growPool } from '../../cli/commands/poolSpace.ts';
import { changePoolAs } from '../../cli/commands/pools.ts';
import { installFile } from '../../cli/installFile.ts';
import { ignoresLiveAddresses } from '../../containers/commands/earlierCluster.ts';
import { hostWarnings } from '../../containers/commands/poolWarnings.ts';
import type { NodeAlarm } from '../../contract/status.ts';
import { loadAuthorityKey, signerOf } from '../../member/identity/keys/index.ts';
import { decodeToken } from '../../member/identity/token/index.ts';
import {
  type PoolStep,
  pause,
  planPools,
  readPodAddresses,
  readSecret,
  type Secret,
  secretValue,
  unrevertedPoolWarnings,
  updateSecret,
} from '../client/index.ts';
import { checkClusterAddresses, clusterAddressWarning } from './clusterAddresses.ts';
import { checkNoPodInPools, ensureCluster } from './founding.ts';
import { checkRosterMembersKnown, recordFounder, recoverIfWithoutMember } from './lostCluster.ts';
import { runNodeDuties } from './nodeDuties.ts';
import {
  allSponsorsUnreachable,
  hasMovedSponsor,
  isRenewalDue,
  promoteAllMembers,
} from './renewal.ts';
import { restoredClusterRefusal, withholdTokenIfRestored } from './restored.ts';
import {
  checkKeyOffline,
  refuseMissingKey,
  storeToken,
  syncSecrets,
  withAuthorityKeyFile,
} from './secrets.ts';
import { appliedPoolsAnnotation, type Manager, tokenDataKey } from './settings.ts';

const roundIntervalMs = 5_000;
/** The longer pause after the refusal `live-addresses`, because each such round lists all pods. */
const liveAddressesRetryMs = 30_000;
/** The refusals of a round that the manager's Node shows. */
const nodeAlarmCodes: ReadonlySet<string> = new Set(['cluster-lost', 'restored']);

/**
 * Runs the rounds of `hedgerow kubernetes manage` until the process is told to stop. After each round, `statusFile` has
 * one line: `ok`, or what is wrong.
 */
export async function runManager(
  manager: Manager,
  statusFile: string | undefined,
): Promise<Result<void>> {
  const stop = new AbortController();
  const problems = new Map<string, NodeAlarm>();
  const rounds = runRounds(manager, statusFile, stop.signal, problems);
  const stopped = Promise.race([manager.context.io.untilStopped(), rounds]);
  const dutiesResult = await runNodeDuties(manager, stopped, () => problems).finally(() =>
    stop.abort(),
  );
  return dutiesResult.ok ? rounds : dutiesResult;
}

/** Keeps in `problems` what the manager's Node must show. */
async function runRounds(
  manager: Manager,
  statusFile: string | undefined,
  signal: AbortSignal,
  problems: Map<string, NodeAlarm>,
): Promise<Result<void>> {
  const { log, nodeName = '' } = manager;
  let lastStatus = '';
  while (!signal.aborted) {
    const outcome = await runRound(manager);
    const status = outcome.ok ? 'ok' : outcome.error.message.replaceAll('\n', ' ');
    if (status !== lastStatus) {
      if (outcome.ok) await reportUpToDate(manager);
      else log.warn({ code: outcome.error.code }, status);
      const line = Buffer.from(`${status}\n`);
      const written =
        statusFile === undefined ? ok(undefined) : installFile(statusFile, line, 0o644);
      if (!written.ok) return written;
    }
    lastStatus = status;
    if (!outcome.ok && nodeAlarmCodes.has(outcome.error.code))
      problems.set(nodeName, outcome.error);
    else problems.clear();
    const hasLiveAddresses = !outcome.ok && outcome.error.code === 'live-addresses';
    await pause(hasLiveAddresses ? liveAddressesRetryMs : roundIntervalMs, signal);
  }
  return ok(undefined);
}

async function reportUpToDate({ context, client, log, warnOnce }: Manager): Promise<void> {
  log.info({}, 'the join token, the roles and the pools are up to date');
  const warning = await clusterAddressWarning(context, client, declaredPools(context));
  if (warning !== undefined) warnOnce(warning);
}

function declaredPools({ config }: Manager['context']): readonly Pool[] {
  const pools = parsePools(config.newCluster.pools);
  return pools.ok ? pools.value : [];
}

async function runRound(manager: Manager): Promise<Result<unknown>> {
  const { context, client, authoritySecret, log } = manager;
  const cluster = await ensureCluster(context, manager, (founder) => {
    log.info({}, 'created the cluster, with this node as its first member');
    // If this fails, the roster starts once the agent runs.
    return recordFounder(manager, founder);
  });
  if (!cluster.ok) return cluster;
  const isRestored = await withholdTokenIfRestored(manager, cluster.value?.network);
  if (!isRestored.ok) return isRestored;
  if (isRestored.value) {
    const isReplaced = await recoverIfWithoutMember(manager);
    if (!isReplaced.ok) return isReplaced;
    if (!isReplaced.value) return restoredClusterRefusal(manager);
  }
  const status = await callAgent(context.config.run, 'GET /v1/status');
  if (!status.ok) {
    if (status.error.code !== 'agent-down') return status;
    const recovered = await recoverIfWithoutMember(manager);
    if (!recovered.ok) return recovered;
    return refuse(
      'agent-down',
      'Waiting for the agent of this node, in the DaemonSet hedgerow. If it cannot join a cluster that was removed, see "Start afresh" in docs/how-to/kubernetes.md.',
    );
  }
  const { network, member } = status.value;
  if (network !== (cluster.value?.network ?? network)) {
    return refuse(
      'other-network',
      `The agent of this node belongs to the cluster ${network}, but the join token to ${cluster.value?.network}. Remove Hedgerow's state from this node; see docs/how-to/kubernetes.md.`,
    );
  }
  return withAuthorityKeyFile(client, authoritySecret, async (keyFile) => {
    // One failure must not hold up the other duties: an unusable key or a bad pool never stops the renewal of the token.
    const signer = await loadKeyAndPromoteMembers(manager, network, keyFile);
    const renewed = await renewToken(manager, member);
    const pools = await applyConfiguredPools(manager, signer.ok ? signer.value : undefined);
    return [signer, renewed, pools].find((result) => !result.ok) ?? ok(undefined);
  });
}

/** Checks the authority key, and makes new members operators with it. Undefined if the key is deliberately kept elsewhere. */
async function loadKeyAndPromoteMembers(
  manager: Manager,
  network: NetworkId,
  keyFile: string | undefined,
): Promise<Result<Signer | undefined>> {
  if (keyFile === undefined) return checkKeyOffline(manager, manager.context);
  const { config } = manager.context;
  const key = loadAuthorityKey(keyFile);
  const secret = `The Secret ${manager.authoritySecret}`;
  if (!key.ok) return refuse(key.error.code, `${secret} has no usable key: ${key.error.message}`);
  const report = await callAgent(config.run, 'GET /v1/authorities');
  if (!report.ok) return report;
  const signer = signerOf(key.value);
  if (!report.value.authorities.some((authority) => authority.key === signer.member)) {
    return refuse(
      'not-authority',
      `${secret} contains the key ${signer.member}, which is not an authority of this cluster. Replace it with one that "hedgerow authority ls" lists.`,
    );
  }
  const promoted = await promoteAllMembers(config, network, keyFile);
  return promoted.ok ? ok(signer) : promoted;
}

async function renewToken(manager: Manager, self: string): Promise<Result<unknown>> {
  const { client, joinSecret, ttlMs, context } = manager;
  const secret = await readSecret(client, joinSecret);
  if (!secret.ok) return secret;
  const members = await callAgent(context.config.run, 'GET /v1/members');
  if (!members.ok) return members;
  const token = decodeToken(`${secretValue(secret.value, tokenDataKey) ?? ''}`);
  const others = members.value.filter(({ member }) => member !== self);
  const isTokenUsable =
    token.ok &&
    !allSponsorsUnreachable(token.value, members.value) &&
    !hasMovedSponsor(token.value, members.value);
  if (isTokenUsable && !isRenewalDue(token.value, others, ttlMs, Date.now())) return ok(undefined);
  const rosterCheck = await checkRosterMembersKnown(manager);
  if (!rosterCheck.ok) return rosterCheck;
  const ttlSeconds = Math.floor(ttlMs / 1000);
  const created = await callAgent(context.config.run, 'POST /v1/tokens', { ttlSeconds });
  if (!created.ok) return created;
  const written = await storeToken(manager, context, secret.value, created.value.token);
  if (written.ok) manager.log.info({}, `stored a new join token in the Secret ${joinSecret}`);
  return written;
}

/** How long to wait for a pool to be added. It takes milliseconds, unless the keystone's owner is unreachable. */
const poolAdditionTimeoutMs = 5_000;

/**
 * Adds, grows and changes pools until the cluster has those of the configuration. `signer` is undefined while the
 * authority key is not in its Secret.
 */
async function applyConfiguredPools(
  manager: Manager,
  signer: Signer | undefined,
): Promise<Result<void>> {
  const { client, joinSecret, context } = manager;
  let secret = await readSecret(client, joinSecret);
  if (!secret.ok) return secret;
  const existing = await callAgent(context.config.run, 'GET /v1/pools');
  if (!existing.ok) return existing;
  const applied = appliedPoolSpecs(secret.value);
  const specs = context.config.newCluster.pools;
  const steps = planPools(specs, applied, existing.value);
  if (!steps.ok) return steps;
  for (const warning of unrevertedPoolWarnings(specs, applied, existing.value))
    manager.warnOnce(warning);
  for (const step of steps.value) {
    const done = await applyPoolStep(manager, step, signer);
    if (!done.ok && done.error.code === 'removed') {
      manager.warnOnce(done.error.message);
      continue;
    }
    if (!done.ok) return done;
    applied.set(step.pool.name, step.spec);
    const annotations = { [appliedPoolsAnnotation]: [...applied.values()].join('\n') };
    secret = await updateSecret(client, secret.value, { annotations });
    // Update the backup Secret immediately, because rolling back the deployment could replace the join Secret at any
    // moment.
    if (secret.ok) secret = await syncSecrets(manager);
    if (!secret.ok) return secret;
  }
  return ok(undefined);
}

/** Adds one pool, or grows and changes it, unless it is as declared already. Codes: those of the agent and of the client. */
export async function applyPoolStep(
  manager: Manager,
  step: PoolStep,
  signer: Signer | undefined,
): Promise<Result<unknown>> {
  const grown = step.isWider ? await widenPool(manager, step, signer) : ok(undefined);
  if (!grown.ok && grown.error.code !== 'same') return grown;
  const done = await (step.changes === undefined ? addPool : changePool)(manager, step, signer);
  return done.ok || done.error.code === 'same' ? ok(undefined) : done;
}

function appliedPoolSpecs({ metadata }: Secret): Map<string, string> {
  const specs = metadata.annotations?.[appliedPoolsAnnotation]?.split('\n') ?? [];
  return new Map(specs.map((spec) => [spec.replace(/=.*/, '').trim(), spec]));
}

async function changePool(
  manager: Manager,
  { pool, changes = [] }: PoolStep,
  signer: Signer | undefined,
): Promise<Result<unknown>> {
  if (changes.length === 0) return ok(undefined);
  const { config } = manager.context;
  // Plan the change even without the private key. That needs only an authority's id, and shows whether anything
  // differs.
  const report = await callAgent(config.run, 'GET /v1/authorities');
  if (!report.ok) return report;
  const writer = signer?.member ?? report.value.authorities[0]?.key ?? '';
  const query = { pool: pool.name, set: changes.join('\n'), writer };
  const plan = await callAgent(config.run, 'GET /v1/pools/change', query);
  if (!plan.ok) return plan;
  if (signer === undefined) return refuseMissingKey(manager, `change pool ${pool.name}`);
  const changed = await changePoolAs(config, signer, pool.name, changes);
  if (!changed.ok) return changed;
  manager.log.info({}, `changed pool ${pool.name}: ${changes.join(', ')}`);
  for (const warning of changed.value.warnings) manager.log.warn({}, warning);
  return changed;
}

async function addPool(
  manager: Manager,
  { spec, pool }: PoolStep,
  signer: Signer | undefined,
): Promise<Result<unknown>> {
  if (signer === undefined) return refuseMissingKey(manager, `add pool ${pool.name}`);
  const { context, client, log } = manager;
  const query = { pool: spec, writer: signer.member, source: 'declared' } as const;
  // The search for live addresses comes last, because only Kubernetes can name a pod.
  const fetchPlan = () =>
    callAgent(context.config.run, 'GET /v1/pools/addition', { ...query, live: 'ignore' });
  const plan = await fetchPlan();
  if (!plan.ok) return plan;
  if (!plan.value.isAsked) {
    const addressCheck = await checkClusterAddresses(
      context,
      client,
      [pool],
      declaredPools(context),
    );
    if (!addressCheck.ok) return addressCheck;
    const isUnchecked = ignoresLiveAddresses(context.command);
    const pods = isUnchecked ? ok([]) : await readPodAddresses(client);
    const podCheck = pods.ok ? await checkNoPodInPools(pods.value, [pool]) : pods;
    if (!podCheck.ok) return podCheck;
    const searched = isUnchecked
      ? plan
      : await callAgent(context.config.run, 'GET /v1/pools/addition', query);
    if (!searched.ok) return searched;
    for (const warning of [
      ...(searched.value.warnings ?? []),
      ...poolWarnings([pool]),
      ...rangeWarnings(pool),
      ...(await hostWarnings([pool], false)),
    ])
      log.warn({}, warning);
    const published = await publishEntries(context.config, [
      signAddition(signer, plan.value.addition),
    ]);
    if (!published.ok) return published;
  }
  const additionWait = await waitFor(fetchPlan, () => false, poolAdditionTimeoutMs);
  if (additionWait.ok)
    return refuse(
      'timeout',
      `Pool ${pool.name} is not added yet: it waits ${additionWait.value.waits}.`,
    );
  if (additionWait.error.code === 'same') log.info({}, `added pool ${spec}`);
  return additionWait;
}

async function widenPool(
  manager: Manager,
  { pool }: PoolStep,
  signer: Signer | undefined,
): Promise<Result<unknown>> {
  if (signer === undefined) return refuseMissingKey(manager, `grow pool ${pool.name}`);
  const { context, client, log } = manager;
  const query = { pool: pool.name, prefix: pool.prefix, writer: signer.member };
  const plan = await callAgent(context.config.run, 'GET /v1/pools/growth', {
    ...query,
    live: 'ignore',
  });
  if (!plan.ok) return plan;
  if (!plan.value.isAsked) {
    const added = addedPrefixPools(plan.value);
    // The declaration's range and exclusions apply before the added space can be used.
    const gained = added.map(({ prefix }) => ({ ...pool, prefix }));
    const addressCheck = await checkClusterAddresses(
      context,
      client,
      gained,
      declaredPools(context),
    );
    if (!addressCheck.ok) return addressCheck;
    const isUnchecked = ignoresLiveAddresses(context.command);
    const pods = isUnchecked ? ok([]) : await readPodAddresses(client);
    const podOverlapCheck = pods.ok ? await checkNoPodInPools(pods.value, added) : pods;
    if (!podOverlapCheck.ok) return podOverlapCheck;
    const searched = isUnchecked
      ? plan
      : await callAgent(context.config.run, 'GET /v1/pools/growth', query);
    if (!searched.ok) return searched;
    for (const warning of [...(await hostWarnings(added)), ...searched.value.warnings])
      log.warn({}, warning);
  }
  const grown = await growPool(context.config, signer, plan.value, poolAdditionTimeoutMs);
  if (grown.ok) log.info({}, `grew pool ${pool.name} to ${pool.prefix}`);
  return grown;
}
