/** Adds, grows and changes pools until the cluster has those of the configuration. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/crypto';
import { signAddition, signProperties } from '@hedgerow/core/entries';
import { rangeWarnings } from '@hedgerow/core/internal/pool';
import { poolWarnings } from '@hedgerow/core/pool';
import { callAgent } from '../../../api/index.ts';
import {
  type PoolStep,
  planPools,
  readPodAddresses,
  readSecret,
  type Secret,
  unrevertedPools,
  updateSecret,
} from '../../../integrations/kubernetes/index.ts';
import { publish } from '../../authority.ts';
import { ignoresLive } from '../../earlierCluster.ts';
import { hostWarnings } from '../../hostWarnings.ts';
import { waitFor } from '../../waitFor.ts';
import { grow, newParts } from '../poolGrow.ts';
import { syncSecrets } from './backup.ts';
import { checkUnused } from './founding.ts';
import { appliedKey, type Manager } from './setting.ts';

/** An addition takes milliseconds, unless the node that adds pools is unreachable. */
const additionMs = 5_000;

/** `signer` is undefined while the authority key is not in its Secret. */
export async function applyPools(
  manager: Manager,
  signer: Signer | undefined,
): Promise<Result<void>> {
  const { client, joinSecret, context } = manager;
  let secret = await readSecret(client, joinSecret);
  if (!secret.ok) return secret;
  const existing = await callAgent(context.config.run, 'GET /v1/pools');
  if (!existing.ok) return existing;
  const applied = appliedIn(secret.value);
  const specs = context.config.newCluster.pools;
  const steps = planPools(specs, applied, existing.value);
  if (!steps.ok) return steps;
  for (const warning of unrevertedPools(specs, applied, existing.value)) manager.warnOnce(warning);
  for (const step of steps.value) {
    const grown = step.isWider ? await widen(manager, step, signer) : ok(undefined);
    if (!grown.ok && grown.error.code !== 'same') return grown;
    const done = await (step.changes === undefined ? add : change)(manager, step, signer);
    if (!done.ok && done.error.code !== 'same') return done;
    applied.set(step.pool.name, step.spec);
    const annotations = { [appliedKey]: [...applied.values()].join('\n') };
    secret = await updateSecret(client, secret.value, { annotations });
    // Into the backup at once: a rollback that replaces the Secret may follow at any moment.
    if (secret.ok) secret = await syncSecrets(manager);
    if (!secret.ok) return secret;
  }
  return ok(undefined);
}

function appliedIn({ metadata }: Secret): Map<string, string> {
  const specs = metadata.annotations?.[appliedKey]?.split('\n') ?? [];
  return new Map(specs.map((spec) => [spec.replace(/=.*/, '').trim(), spec]));
}

async function change(
  manager: Manager,
  { pool, changes = [] }: PoolStep,
  signer: Signer | undefined,
): Promise<Result<unknown>> {
  if (changes.length === 0) return ok(undefined);
  const { config } = manager.context;
  // Planning needs only an authority's name, and tells whether anything differs.
  const known = await callAgent(config.run, 'GET /v1/authorities');
  if (!known.ok) return known;
  const writer = signer?.member ?? known.value.authorities[0]?.key ?? '';
  const query = { pool: pool.name, set: changes.join('\n'), writer };
  const plan = await callAgent(config.run, 'GET /v1/pools/change', query);
  if (!plan.ok) return plan;
  if (signer === undefined) return needsKey(manager, `change pool ${pool.name}`);
  const published = await publish(config, [signProperties(signer, plan.value.change)]);
  if (!published.ok) return published;
  manager.log.info({}, `changed pool ${pool.name}: ${changes.join(', ')}`);
  for (const warning of plan.value.warnings) manager.log.warn({}, warning);
  return published;
}

async function add(
  manager: Manager,
  { spec, pool }: PoolStep,
  signer: Signer | undefined,
): Promise<Result<unknown>> {
  if (signer === undefined) return needsKey(manager, `add pool ${pool.name}`);
  const { context, client, log } = manager;
  const query = { pool: spec, writer: signer.member };
  const ask = () => callAgent(context.config.run, 'GET /v1/pools/addition', query);
  const plan = await ask();
  if (!plan.ok) return plan;
  if (!plan.value.isAsked) {
    const pods = ignoresLive(context.command) ? ok([]) : await readPodAddresses(client);
    const unused = pods.ok ? await checkUnused(pods.value, [pool]) : pods;
    if (!unused.ok) return unused;
    for (const warning of [
      ...poolWarnings([pool]),
      ...rangeWarnings(pool),
      ...(await hostWarnings([pool], false)),
    ])
      log.warn({}, warning);
    const published = await publish(context.config, [signAddition(signer, plan.value.addition)]);
    if (!published.ok) return published;
  }
  const last = await waitFor(ask, () => false, additionMs);
  if (last.ok)
    return refuse('timeout', `Pool ${pool.name} is not added yet: it waits ${last.value.waits}.`);
  if (last.error.code === 'same') log.info({}, `added pool ${spec}`);
  return last;
}

async function widen(
  manager: Manager,
  { pool }: PoolStep,
  signer: Signer | undefined,
): Promise<Result<unknown>> {
  if (signer === undefined) return needsKey(manager, `grow pool ${pool.name}`);
  const { context, client, log } = manager;
  const query = { pool: pool.name, prefix: pool.prefix, writer: signer.member };
  const plan = await callAgent(context.config.run, 'GET /v1/pools/growth', query);
  if (!plan.ok) return plan;
  if (!plan.value.isAsked) {
    const added = newParts(plan.value);
    const pods = ignoresLive(context.command) ? ok([]) : await readPodAddresses(client);
    const unused = pods.ok ? await checkUnused(pods.value, added) : pods;
    if (!unused.ok) return unused;
    for (const warning of [...(await hostWarnings(added)), ...plan.value.warnings])
      log.warn({}, warning);
  }
  const grown = await grow(context.config, signer, plan.value, additionMs);
  if (grown.ok) log.info({}, `grew pool ${pool.name} to ${pool.prefix}`);
  return grown;
}

function needsKey({ authoritySecret }: Manager, action: string): Result<never> {
  return refuse(
    'key-missing',
    `Cannot ${action} without the authority key. Put the key back into the Secret ${authoritySecret}; see docs/how-to/kubernetes.md.`,
  );
}
