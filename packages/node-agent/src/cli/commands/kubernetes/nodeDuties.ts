/** Starts the manager's work on Nodes, and signs its orders with the authority key. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { signGiveUp } from '@hedgerow/core/entries';
import type { NodeAlarm } from '../../../contract/status.ts';
import { runController } from '../../../integrations/controller/index.ts';
import { openKubernetes } from '../../../integrations/kubernetes/index.ts';
import { followNodes, rosterSecretOf } from '../../../integrations/nodeLifecycle/index.ts';
import { inText } from '../../authority.ts';
import { mountedKeyFile } from '../../config/places.ts';
import { inValuesFor } from '../../inValues.ts';
import { orderFromSecret, signerIn } from './secrets.ts';
import type { Manager } from './setting.ts';

/** Runs the duties until `stopped` resolves and this node's own drain is done. Code: `no-pod`. */
export async function runNodeDuties(
  {
    context,
    log,
    joinSecret,
    authoritySecret,
    deletedMeansDestroyed,
    forgetDeletedAfterMs,
  }: Manager,
  stopped: Promise<unknown>,
  otherProblems: () => ReadonlyMap<string, NodeAlarm>,
): Promise<Result<void>> {
  const end = new AbortController();
  const opened = openKubernetes(context.io.env, { signal: end.signal });
  if (!opened.ok) return opened;
  const [client, runDir] = [opened.value, context.config.run];
  const shared = { client, runDir, log, signal: end.signal };
  const following = followNodes({
    ...shared,
    rosterSecret: rosterSecretOf(joinSecret),
    deletedMeansDestroyed,
    otherProblems,
    forgetCommand: (members, isForced) =>
      `kubectl --namespace ${client.namespace} exec deployment/hedgerow-manager -- ${forgetCommand(members, isForced)}`,
    reword: inValuesFor(context.io.env),
    async signForce({ network, member: heir }, members) {
      const key = await signerIn(client, authoritySecret);
      if (!key.ok) return key;
      const signer = key.value;
      if (signer === undefined)
        return refuse(
          'key-missing',
          `a force-forget needs the key in the Secret ${authoritySecret}`,
        );
      return ok(members.map((member) => inText(signGiveUp(network, signer, { member, heir }))));
    },
  });
  const controller =
    forgetDeletedAfterMs !== undefined &&
    runController({
      ...shared,
      manager: following,
      lease: 'hedgerow-controller',
      afterMs: forgetDeletedAfterMs,
      lookMs: 15_000,
      health: undefined,
      hasEvents: false,
      order: orderFromSecret(client, authoritySecret, runDir),
    });
  const finished = stopped.then(following.finishOwnDrain).finally(() => end.abort());
  await Promise.all([following.ended, controller, finished]);
  return ok(undefined);
}

/** An Event has no room for a command with more member ids. */
const mostNamed = 6;

/** It names ids, because a new member can take a name before the operator reads the Event. */
function forgetCommand(members: readonly string[], isForced: boolean): string {
  if (members.length > mostNamed) return 'hedgerow doctor';
  const force = isForced ? ` --unsafe --authority-key ${mountedKeyFile}` : '';
  return `hedgerow forget ${members.join(' ')} --now --wait --yes${force}`;
}
