/** Starts the manager's work on Nodes, and signs its orders with the authority key. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Signer } from '@hedgerow/core/internal/crypto';
import { signGiveUp, signRevocation } from '@hedgerow/core/internal/entries';
import { callAgent } from '../../api/index.ts';
import { encodeOrder, publishEntries } from '../../cli/authority.ts';
import { mountedKeyFile } from '../../cli/config/paths.ts';
import type { RemovalStep } from '../../contract/departures.ts';
import type { NodeAlarm } from '../../contract/status.ts';
import { shortId } from '../../support/text.ts';
import { openKubernetes } from '../client/index.ts';
import { followNodes, maxMembersPerCommand, rosterSecretName } from '../nodeLifecycle/index.ts';
import { orderSignerFromSecret, signerFromSecret } from './secrets.ts';
import type { Manager } from './settings.ts';

/** Runs the duties until `stopped` resolves and this node's own drain is done. Code: `no-pod`. */
export async function runNodeDuties(
  {
    context,
    log,
    nodeName,
    joinSecret,
    authoritySecret,
    deletedMeansDestroyed,
    forgetDeletedAfterMs,
  }: Manager,
  stopped: Promise<unknown>,
  otherProblems: () => ReadonlyMap<string, NodeAlarm>,
): Promise<Result<void>> {
  const shutdown = new AbortController();
  const opened = openKubernetes(context.io.env, { signal: shutdown.signal });
  if (!opened.ok) return opened;
  const [client, runDir] = [opened.value, context.config.run];
  const loadAuthoritySigner = async (): Promise<Result<Signer>> => {
    const key = await signerFromSecret(client, authoritySecret);
    if (!key.ok) return key;
    if (key.value !== undefined) return ok(key.value);
    return refuse('key-missing', `this removal needs the key in the Secret ${authoritySecret}`);
  };
  const nodeWatcher = followNodes({
    client,
    runDir,
    log,
    signal: shutdown.signal,
    rosterSecret: rosterSecretName(joinSecret),
    nodeName,
    deletedMeansDestroyed,
    forgetDeletedAfterMs,
    order: orderSignerFromSecret(client, authoritySecret, runDir),
    otherProblems,
    commands: {
      managerLog: `kubectl --namespace ${client.namespace} logs deployment/hedgerow-manager`,
      podsOn: (node) =>
        `kubectl --namespace ${client.namespace} get pods --output wide --field-selector spec.nodeName=${node}`,
      describePod: (holder) => `kubectl --namespace ${holder.replace('/', ' describe pod ')}`,
    },
    forgetCommand: (step) =>
      `kubectl --namespace ${client.namespace} exec deployment/hedgerow-manager -- ${forgetCommand(step)}`,
    async signForceForget({ network, member: heir }, members) {
      const key = await loadAuthoritySigner();
      if (!key.ok) return key;
      return ok(
        members.map((member) => encodeOrder(signGiveUp(network, key.value, { member, heir }))),
      );
    },
    async revoke(member) {
      const key = await loadAuthoritySigner();
      if (!key.ok) return key;
      const plan = await callAgent(runDir, 'GET /v1/members/revocation', { member });
      if (!plan.ok) return plan;
      log.info({ member }, 'revoking a member whose Node was deleted before its agent started');
      return publishEntries(context.config, [signRevocation(key.value, plan.value.revocation)]);
    },
  });
  const finished = stopped.then(nodeWatcher.finishOwnDrain).finally(() => shutdown.abort());
  await Promise.all([nodeWatcher.ended, finished]);
  return ok(undefined);
}

/** An Event has no room for more ids at their full length. */
const maxFullIds = 6;

/** It names ids, because a new member can take a name before the operator reads the Event. */
function forgetCommand({ action, members }: RemovalStep): string {
  if (members.length > maxMembersPerCommand) return 'hedgerow doctor';
  const key = `--authority-key ${mountedKeyFile}`;
  if (action === 'revoke') return `hedgerow member revoke ${members[0]} --yes ${key}`;
  const force = action === 'force-forget' ? ` --unsafe ${key}` : '';
  const ids = members.length > maxFullIds ? members.map(shortId) : members;
  return `hedgerow forget ${ids.join(' ')} --now --wait --yes${force}`;
}
