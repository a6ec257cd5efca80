/**
 * `routes: installed` in the Kubernetes manifests stands for the mode that the cluster got when it was created. The manifests
 * cannot name that mode, because the same files install a new cluster and upgrade an old one.
 *
 * The manager records it in the join Secret, and the agent's pod gets it as a variable. Each node keeps a copy, so the mode
 * outlasts that Secret.
 */
import { join } from 'node:path';
import { ok, type Result } from '@hedgerow/core';
import { textOrEmpty } from '../../support/files.ts';
import { installFile } from '../installFile.ts';

/** The variable through which the agent's pod gets the mode. */
export const installedRoutesVariable = 'HEDGEROW_INSTALLED_ROUTES';

type Env = Readonly<Record<string, string | undefined>>;

function localCopyPath(stateDir: string): string {
  return join(stateDir, 'installed-routes');
}

/** The recorded mode. Undefined for a cluster of 0.5.0 or earlier, and for one that was created with `host-gw`. */
export function recordedRoutes(stateDir: string, env: Env): 'vxlan' | undefined {
  const text = env[installedRoutesVariable] || textOrEmpty(localCopyPath(stateDir));
  return text.trim() === 'vxlan' ? 'vxlan' : undefined;
}

/** Keeps this node's copy of the recorded mode. Code: `install`. */
export function saveRecordedRoutes(stateDir: string, env: Env): Result<void> {
  const mode = recordedRoutes(stateDir, env);
  if (mode === undefined || mode === recordedRoutes(stateDir, {})) return ok(undefined);
  return installFile(localCopyPath(stateDir), Buffer.from(`${mode}\n`), 0o600);
}
