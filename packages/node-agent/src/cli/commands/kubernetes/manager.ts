/**
 * The loop of `hedgerow kubernetes manage`. Each round is idempotent, and all state is in the cluster or in its Secrets, so
 * Kubernetes may restart the manager on any node at any time.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { NetworkId, Signer } from '@hedgerow/core/crypto';
import { callAgent } from '../../../api/index.ts';
import { loadAuthorityKey, signerOf } from '../../../identity/keys/index.ts';
import { decodeToken } from '../../../identity/token/index.ts';
import { pause, readSecret, valueIn, writeValue } from '../../../integrations/kubernetes/index.ts';
import { withKey } from '../../keySecret.ts';
import { placeFile } from '../../placeFile.ts';
import { promoteAll } from '../../renewedToken.ts';
import { applyPools } from './applyPools.ts';
import { ensureCluster } from './founding.ts';
import { checkKeyOffline } from './missingKey.ts';
import { isRenewalDue } from './renewal.ts';
import { type Manager, tokenKey } from './setting.ts';

const pauseMs = 5_000;
/** After this refusal, each round lists all pods. */
const livePauseMs = 30_000;

/** Runs until the process is told to stop. After each round, `statusFile` has one line: `ok`, or what is wrong. */
export async function manage(
  manager: Manager,
  statusFile: string | undefined,
): Promise<Result<void>> {
  const { context, log } = manager;
  const stop = new AbortController();
  void context.io.untilStopped().then(() => stop.abort());
  let last = '';
  while (!stop.signal.aborted) {
    const outcome = await round(manager);
    const status = outcome.ok ? 'ok' : outcome.error.message.replaceAll('\n', ' ');
    if (status !== last) {
      if (outcome.ok) log.info({}, 'the join token, the roles and the pools are up to date');
      else log.warn({ code: outcome.error.code }, status);
      const line = Buffer.from(`${status}\n`);
      const written = statusFile === undefined ? ok(undefined) : placeFile(statusFile, line, 0o644);
      if (!written.ok) return written;
    }
    last = status;
    const isCostly = !outcome.ok && outcome.error.code === 'live-addresses';
    await pause(isCostly ? livePauseMs : pauseMs, stop.signal);
  }
  return ok(undefined);
}

async function round(manager: Manager): Promise<Result<unknown>> {
  const { context, client, authoritySecret, log } = manager;
  const cluster = await ensureCluster(context, manager);
  if (!cluster.ok) return cluster;
  if (cluster.value?.isFirst)
    log.info(
      {},
      `created the cluster ${cluster.value.network}, with this node as its first member`,
    );
  const status = await callAgent(context.config.run, 'GET /v1/status');
  if (!status.ok) {
    if (status.error.code !== 'agent-down') return status;
    return refuse(
      'agent-down',
      'Waiting for the agent of this node, in the DaemonSet hedgerow. If it cannot join a cluster that was removed, see "Uninstall" in docs/how-to/kubernetes.md.',
    );
  }
  const { network, member } = status.value;
  if (network !== (cluster.value?.network ?? network)) {
    return refuse(
      'other-network',
      `The agent of this node belongs to the cluster ${network}, but the join token to ${cluster.value?.network}. Remove Hedgerow's state from this node; see docs/how-to/kubernetes.md.`,
    );
  }
  return withKey(client, authoritySecret, async (keyFile) => {
    // One failure must not hold up the other duties: an unusable key or a bad pool never stops the renewal of the token.
    const signer = await useKey(manager, network, keyFile);
    const renewed = await renewToken(manager, member);
    const pools = await applyPools(manager, signer.ok ? signer.value : undefined);
    return [signer, renewed, pools].find((result) => !result.ok) ?? ok(undefined);
  });
}

/** Checks the authority key, and makes new members operators with it. Undefined if the key is deliberately kept elsewhere. */
async function useKey(
  manager: Manager,
  network: NetworkId,
  keyFile: string | undefined,
): Promise<Result<Signer | undefined>> {
  if (keyFile === undefined) return checkKeyOffline(manager);
  const { config } = manager.context;
  const key = loadAuthorityKey(keyFile);
  const secret = `The Secret ${manager.authoritySecret}`;
  if (!key.ok) return refuse(key.error.code, `${secret} has no usable key: ${key.error.message}`);
  const known = await callAgent(config.run, 'GET /v1/authorities');
  if (!known.ok) return known;
  const signer = signerOf(key.value);
  if (!known.value.authorities.some((authority) => authority.key === signer.member)) {
    return refuse(
      'not-authority',
      `${secret} contains the key ${signer.member}, which is not an authority of this cluster. Replace it with one that "hedgerow authority ls" lists.`,
    );
  }
  const promoted = await promoteAll(config, network, keyFile);
  return promoted.ok ? ok(signer) : promoted;
}

async function renewToken(manager: Manager, self: string): Promise<Result<unknown>> {
  const { client, joinSecret, ttlMs, context } = manager;
  const secret = await readSecret(client, joinSecret);
  if (!secret.ok) return secret;
  const members = await callAgent(context.config.run, 'GET /v1/members');
  if (!members.ok) return members;
  const token = decodeToken(`${valueIn(secret.value, tokenKey) ?? ''}`);
  const others = members.value.filter(({ member }) => member !== self);
  if (token.ok && !isRenewalDue(token.value, others, ttlMs, Date.now())) return ok(undefined);
  const ttlSeconds = Math.floor(ttlMs / 1000);
  const made = await callAgent(context.config.run, 'POST /v1/tokens', { ttlSeconds });
  if (!made.ok) return made;
  const written = await writeValue(client, secret.value, tokenKey, made.value.token);
  if (written.ok) manager.log.info({}, `stored a new join token in the Secret ${joinSecret}`);
  return written;
}
