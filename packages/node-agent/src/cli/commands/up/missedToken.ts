/** Detects a token that was meant for `up` and did not arrive, so that `up` founds no second cluster by accident. */
import { textOrEmpty } from '../../../support/files.ts';
import type { Io } from '../../io.ts';

type ReadFile = (path: string) => string;

/** How many parent processes to search for sudo. A few shells may stand between it and this process. */
const maxParentProcesses = 4;

/**
 * Explains how a token that was meant for `up` got lost. Undefined if nothing suggests that the user wanted to join.
 * Call it only if there is no token.
 */
export function explainMissingToken(
  env: Io['env'],
  read: ReadFile = textOrEmpty,
): string | undefined {
  if (env['HEDGEROW_TOKEN'] !== undefined) return 'HEDGEROW_TOKEN is set, but empty';
  const similarVariable = Object.keys(env).find((name) => /^HEDGEROW_.*TOKEN/i.test(name));
  if (similarVariable !== undefined)
    return `${similarVariable} is set, but "up" reads only HEDGEROW_TOKEN`;
  if (env['SUDO_USER'] === undefined || !isDroppedBySudo(read)) return undefined;
  return 'HEDGEROW_TOKEN is set, but sudo passes it on only as "sudo -E"';
}

/**
 * True if sudo removed HEDGEROW_TOKEN from the environment. It looks only for the variable's name, because using the
 * value would bypass the policy of sudo.
 */
function isDroppedBySudo(read: ReadFile): boolean {
  let pid = 'self';
  for (let depth = 0; depth < maxParentProcesses; depth++) {
    pid = /^PPid:\s*(\d+)/m.exec(read(`/proc/${pid}/status`))?.[1] ?? '0';
    if (read(`/proc/${pid}/comm`).trim() !== 'sudo') continue;
    return read(`/proc/${pid}/environ`)
      .split('\0')
      .some((entry) => entry.startsWith('HEDGEROW_TOKEN='));
  }
  return false;
}
