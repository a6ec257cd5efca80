/** What container runtimes need: the plugin, and a network that names it. */
import type { Facts } from '../../cli/doctor/facts.ts';
import { type Finding, okFinding, skippedFinding } from '../../cli/doctor/findings.ts';
import { agentFault } from '../../cli/doctor/messages.ts';
import { runtimeFault } from './messages.ts';

function notMountedFindings(what: string, flag: string): readonly Finding[] {
  return [
    skippedFinding(
      `the host's ${what} directory is not mounted in this container; mount it and pass ${flag} to check it`,
    ),
  ];
}

/** Checks that the plugin is installed where runtimes look, and that it runs. */
export function checkPlugin({ cni, version, runtimes }: Facts): readonly Finding[] {
  // The CNI plugin may be missing if Docker is the only usable runtime, because Docker does not call it.
  const isUnused = runtimes?.every(({ id, obstacle }) => id === 'docker' || obstacle);
  if (isUnused && cni.networks.length === 0) return [];
  if (cni.binDirs.length === 0) return notMountedFindings('CNI plugin', '--bin-dir');
  if (cni.plugins.length === 0)
    return [runtimeFault('plugin', 'missing', { directories: cni.binDirs })];
  return cni.plugins.map((plugin) => {
    const { path, problem: why, version: pluginVersion = '' } = plugin;
    if (why !== undefined) return runtimeFault('plugin', 'broken', { path, detail: why });
    if (pluginVersion === version) return okFinding(`${path}, version ${pluginVersion}`);
    return agentFault('version', 'plugin', { path, version: pluginVersion, ownVersion: version });
  });
}

/** Checks that a network uses the plugin, and that each such network is valid. */
export function checkNetworks({
  cni,
  config,
  pools,
  runtimes,
  pluginAdvice,
}: Facts): readonly Finding[] {
  // On a host that `up` has set up, leave missing network files to `checkRuntimes`, which knows which runtimes need
  // one.
  if (runtimes !== undefined && cni.networks.length === 0) return [];
  if (cni.confDirs.length === 0) return notMountedFindings('CNI network', '--conf-dir');
  if (cni.networks.length === 0)
    return [runtimeFault('network', 'none', { directories: cni.confDirs })];
  return cni.networks.map(({ file: path, problem, missing, runDir, refusal, pools: wanted }) => {
    if (problem !== undefined)
      return runtimeFault('network', 'unreadable', { path, detail: problem });
    if (missing.length > 0 && cni.binDirs.length > 0)
      return runtimeFault('network', 'plugins-missing', {
        path,
        plugins: missing,
        advice: pluginAdvice,
      });
    if (runDir !== undefined && runDir !== config.run)
      return runtimeFault('network', 'other-run-directory', {
        path,
        runDir,
        agentRunDir: config.run,
      });
    const known = pools.map(({ name }) => name);
    const unknown = wanted.filter((name) => !known.includes(name));
    if (known.length > 0 && unknown.length > 0)
      return runtimeFault('network', 'unknown-pools', { path, pools: unknown, known });
    if (refusal !== undefined) return runtimeFault('network', 'refused', { path, detail: refusal });
    return okFinding(path);
  });
}
