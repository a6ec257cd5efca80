/** CNI plugins where a runtime looks for them: ours, the standard ones that images bring along, and what each of them knows. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ok, type Result } from '@hedgerow/core';
import { placeFile } from './placeFile.ts';

/** Copies the plugins that lie beside `own` and that the directory lacks; gives their paths. Others stay as they are. */
export function placeStandard(own: string, binDir: string): Result<readonly string[]> {
  const beside = dirname(own);
  const lacking = readdirSync(beside).filter(
    (name) => !name.startsWith('hedgerow') && !existsSync(join(binDir, name)),
  );
  const placed: string[] = [];
  for (const name of lacking) {
    const target = join(binDir, name);
    const done = placeFile(target, readFileSync(join(beside, name)), 0o755);
    if (!done.ok) return done;
    placed.push(target);
  }
  return ok(placed);
}

/** A network as its file has it. */
interface Network {
  readonly cniVersion?: unknown;
  readonly type?: unknown;
  readonly plugins?: readonly { readonly type?: unknown }[];
}

/** The text of a network, and what deserves a warning in it. */
interface Agreed {
  readonly contents: Uint8Array;
  readonly warnings: readonly string[];
}

/**
 * The same network in a version of CNI that all of its plugins know. Hosts have old ones, and a plugin refuses every container of a
 * network that is newer than it.
 */
export function agreedNetwork(contents: Uint8Array, binDir: string): Agreed {
  const network: Network = JSON.parse(Buffer.from(contents).toString());
  const { cniVersion, plugins = [network] } = network;
  const asked = typeof cniVersion === 'string' ? cniVersion : '';
  const types = plugins.flatMap(({ type }) => (typeof type === 'string' ? [type] : []));
  const warnings: string[] = [];
  let version = asked;
  for (const type of new Set(types)) {
    const path = join(binDir, type);
    if (!existsSync(path)) {
      warnings.push(`there is no plugin ${type} in ${binDir}, and the network needs it`);
      continue;
    }
    const known = versionsOf(path);
    if (known.length === 0 || known.includes(version)) continue;
    version =
      known
        .filter((each) => isNewer(version, each))
        .sort(byAge)
        .at(-1) ?? version;
  }
  if (version === asked) return { contents, warnings };
  const text = `${JSON.stringify({ ...network, cniVersion: version }, undefined, 2)}\n`;
  const older = `a plugin in ${binDir} does not support CNI ${asked}, so the network was installed with version ${version}, in which runtimes call neither STATUS nor GC`;
  return { contents: Buffer.from(text), warnings: [...warnings, older] };
}

/** None where the plugin cannot be asked: it may be for another C library than this process has. */
function versionsOf(path: string): readonly string[] {
  const env = { CNI_COMMAND: 'VERSION' };
  const { stdout } = spawnSync(path, { input: '{"cniVersion":"0.4.0"}', env, timeout: 10_000 });
  try {
    const { supportedVersions } = JSON.parse(`${stdout}`);
    return Array.isArray(supportedVersions) ? supportedVersions.map(String) : [];
  } catch {
    return [];
  }
}

function isNewer(one: string, other: string): boolean {
  return byAge(other, one) < 0;
}

function byAge(one: string, other: string): number {
  return one.localeCompare(other, 'en', { numeric: true });
}
