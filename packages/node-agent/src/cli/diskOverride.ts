/** Decides what a confirmation of the disk overrides. One confirmation overrides only the check that stops the node now. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { DiskConfirmation } from '../api/index.ts';
import type { Status } from '../contract/status.ts';

/** The causes of the waiting code `start` for which the node needs its peers to confirm its disk. */
const peerConfirmationCauses: ReadonlySet<string> = new Set([
  'copied',
  'restored',
  'confirmation',
  'doubted',
  'suspended',
]);

/** The override that this node waits for, if any. Code: `quarantined`, if a confirmation is unsafe or cannot help. */
export function neededDiskConfirmation(status: Status): Result<DiskConfirmation | undefined> {
  const { alarms, recovery = [] } = status;
  if (recovery.some(({ action }) => action === 'adopt')) return ok('adopt');
  const obstacle = alarms.find(({ code }) =>
    ['clone', 'forgotten', 'revoked', 'rolled-back', 'frozen'].includes(code),
  );
  if (obstacle !== undefined)
    return refuse('quarantined', `Cannot confirm this disk: ${obstacle.message}`);
  return ok(awaitsPeers(status) || mayLackDurable(status) ? 'alone' : undefined);
}

/** True if the node waits for other hosts to confirm its disk. */
export function awaitsPeers({ waiting, notices = [] }: Status): boolean {
  return (
    waiting.some(({ code, cause = '' }) => code === 'start' && peerConfirmationCauses.has(cause)) ||
    notices.some(({ code, cause }) => code === 'state-copied' && cause === 'unconfirmed')
  );
}

function mayLackDurable({ notices = [] }: Status): boolean {
  return notices.some(({ code }) => code === 'durable-unverified');
}

/** Refuses an override that the node does not wait for. Codes: `quarantined`, `not-confirmed`. */
export function checkDiskConfirmation(status: Status, override: DiskConfirmation): Result<void> {
  const needed = neededDiskConfirmation(status);
  if (!needed.ok) return needed;
  if (needed.value === override) return ok(undefined);
  return refuse(
    'not-confirmed',
    'This host does not wait for that confirmation. Nothing was changed. Run "hedgerow status".',
  );
}
