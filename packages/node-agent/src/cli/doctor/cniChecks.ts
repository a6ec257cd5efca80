/** What container runtimes need: the plugin, and a network that names it. */
import type { Facts } from './facts.ts';
import { type Finding, fine, problem, skipped, warning } from './findings.ts';

function notMounted(what: string, flag: string): readonly Finding[] {
  return [
    skipped(
      `skipped: the host's ${what} directory is not mounted in this container; mount it and pass ${flag} to check it`,
    ),
  ];
}

/** Is the plugin where runtimes look, and does it run? */
export function checkPlugin({ cni, version }: Facts): readonly Finding[] {
  if (cni.binDirs.length === 0) return notMounted('CNI plugin', '--bin-dir');
  if (cni.plugins.length === 0) {
    const where = cni.binDirs.join(', ');
    return [
      problem(
        `the plugin hedgerow-ipam was not found in ${where}`,
        'install it with "hedgerow install --bin-dir DIRECTORY", or specify its directory with --bin-dir',
      ),
    ];
  }
  return cni.plugins.map((plugin) => {
    const { path, problem: why, version: its = '' } = plugin;
    if (why !== undefined)
      return problem(
        `${path} does not run: ${why}`,
        'reinstall it with "hedgerow install --bin-dir DIRECTORY"',
      );
    if (its === version) return fine(`${path}, version ${its}`);
    return warning(
      `${path} has version ${its}, and this program is ${version}`,
      'reinstall it with "hedgerow install --bin-dir DIRECTORY"',
    );
  });
}

function installAdvice(plugin: string): string {
  return plugin === 'hedgerow-ipam'
    ? 'run "hedgerow install --bin-dir DIRECTORY"'
    : 'install the standard plugins there (Debian: containernetworking-plugins)';
}

/** Is there a network that uses it, and would it work? */
export function checkNetworks({ cni, config, pools }: Facts): readonly Finding[] {
  if (cni.confDirs.length === 0) return notMounted('CNI network', '--conf-dir');
  if (cni.networks.length === 0) {
    const where = cni.confDirs.join(', ');
    return [
      warning(
        `no network in ${where} uses hedgerow-ipam`,
        'write one as docs/how-to/cni-runtimes.md shows, or specify its directory with --conf-dir',
      ),
    ];
  }
  return cni.networks.map(({ file, problem: why, missing, runDir, refusal, pools: wanted }) => {
    if (why !== undefined) return problem(`${file} cannot be read: ${why}`);
    if (missing.length > 0 && cni.binDirs.length > 0) {
      const todo = [...new Set(missing.map(installAdvice))].join(', and ');
      return problem(`${file} needs plugins that are not installed: ${missing.join(', ')}`, todo);
    }
    if (runDir !== undefined && runDir !== config.run) {
      const todo = `write "runDir": "${config.run}" into its "ipam", or start the agent with --run ${runDir}`;
      return problem(
        `${file} uses the run directory ${runDir}, but the agent uses ${config.run}`,
        todo,
      );
    }
    const unknown = wanted.filter((name) => !pools.some((pool) => pool.name === name));
    if (pools.length > 0 && unknown.length > 0) {
      const known = pools.map(({ name }) => name).join(', ');
      return problem(
        `${file} refers to unknown pools: ${unknown.join(', ')}`,
        `use one of: ${known}`,
      );
    }
    return refusal === undefined ? fine(file) : problem(`${file}: ${refusal}`);
  });
}
