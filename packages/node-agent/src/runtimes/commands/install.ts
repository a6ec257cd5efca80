/**
 * `hedgerow install` puts programs and a network file where a container runtime finds them. `uninstall` removes them.
 */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Command } from 'commander';
import type { CommandContext, CommandSpec } from '../../cli/commands/types.ts';
import { detectEnvironment, isInContainer } from '../../cli/environment.ts';
import { checkDirectory, installFile } from '../../cli/installFile.ts';
import { printResult } from '../../cli/output.ts';
import { removeDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { readInputText } from '../../support/inputFile.ts';
import {
  earlierNetworkWarning,
  installStandardPlugins,
  limitCniVersions,
  networkFilesUsing,
  pluginsOf,
} from './cniPlugins.ts';

/** Each program's installed name, with its paths relative to this bundle: in a checkout, and in the packages. */
const bundledPathsByProgram = {
  'hedgerow-ipam': ['../bin/hedgerow-ipam', '../cni/hedgerow-ipam'],
  hedgerow: ['../bin/hedgerow-netavark', '../netavark/hedgerow'],
} as const;

interface Flags {
  readonly binDir?: string;
  readonly netavarkDir?: string;
  readonly confDir?: string;
  readonly conf?: string;
  readonly standard?: boolean;
  readonly hostRoot?: string;
  readonly fitMtu?: boolean;
}

/** A file to install. */
interface InstallTarget {
  readonly targetPath: string;
  /** The program to install. Undefined for a network file, which is installed after the programs that it names. */
  readonly program?: keyof typeof bundledPathsByProgram;
  read(): Result<Uint8Array>;
}

/**
 * `hedgerow install` writes the network file last, because the runtime calls the plugin as soon as that file exists.
 */
const install: CommandSpec = {
  usage: 'install',
  help: 'install the CNI plugin, the Podman driver and a network configuration for a container runtime',
  setUp: (command) => {
    addInstallOptions(command, 'network configuration to install; see docs/how-to/cni-runtimes.md');
    command.option(
      '--standard',
      'also install the bundled standard CNI plugins that --bin-dir lacks',
    );
    command.option(
      '--host-root <dir>',
      "in a container, the host's root directory, such as /proc/1/root; --standard checks its glibc version",
    );
    command.option(
      '--fit-mtu',
      "give the network the MTU of the tunnel in the agent's configuration, unless it sets one",
    );
  },
  async run(context) {
    const targets = installTargets(context, true);
    if (!targets.ok) return targets;
    const { binDir = '', conf, fitMtu } = context.command.opts<Flags>();
    if (fitMtu && conf === undefined)
      return refuse('usage', '--fit-mtu has an effect only with --conf. Pass both or neither.');
    const contents = new Map<InstallTarget, Uint8Array>();
    for (const target of targets.value) {
      const checked = checkDirectory(dirname(target.targetPath));
      const readResult = checked.ok ? target.read() : checked;
      if (!readResult.ok) return readResult;
      contents.set(
        target,
        target.program
          ? readResult.value
          : await withFittedMtu(
              context,
              await leaveMasqueradingToAgent(context, target, readResult.value),
            ),
      );
    }
    const files: string[] = [];
    const standardPlugins = installStandardIfRequested(context, contents);
    if (!standardPlugins.ok) return standardPlugins;
    for (const [{ targetPath, program }, content] of contents) {
      const isNetworkFile = program === undefined;
      const limitedNetworkFile = isNetworkFile
        ? limitCniVersions(content, resolve(binDir))
        : undefined;
      for (const warning of limitedNetworkFile?.warnings ?? [])
        context.io.err(`warning: ${warning}`);
      if (program !== undefined && isScript(content)) context.io.err(scriptWarning(targetPath));
      const placed = installFile(
        targetPath,
        limitedNetworkFile?.contents ?? content,
        isNetworkFile ? 0o644 : 0o755,
      );
      if (!placed.ok) return placed;
      files.push(targetPath);
      const shadowWarning = isNetworkFile && earlierNetworkWarning(targetPath);
      if (shadowWarning) context.io.err(`warning: ${shadowWarning}`);
    }
    return printFiles(context, 'installed', [...standardPlugins.value, ...files]);
  },
};

/**
 * `hedgerow uninstall` removes the network file first, so that no runtime calls a missing plugin. It keeps a program
 * that other networks use, because their containers need it to release their addresses.
 */
const uninstall: CommandSpec = {
  usage: 'uninstall',
  help: 'remove the files that `install` wrote; running containers keep their addresses',
  setUp: (command) =>
    addInstallOptions(command, 'network configuration to remove; its file name is enough'),
  async run(context) {
    const targets = installTargets(context, false);
    if (!targets.ok) return targets;
    const { confDir } = context.command.opts<Flags>();
    const networkFileTarget = targets.value.find(({ program }) => program === undefined);
    const removed: string[] = [];
    for (const { targetPath, program } of targets.value
      .filter(({ targetPath }) => existsSync(targetPath))
      .reverse()) {
      const dependentNetworks =
        program === undefined
          ? []
          : networkFilesUsing(program, confDir, networkFileTarget?.targetPath);
      if (dependentNetworks.length > 0) {
        context.io.err(
          `kept ${targetPath}: ${dependentNetworks.join(', ')} ${dependentNetworks.length > 1 ? 'need' : 'needs'} it`,
        );
        continue;
      }
      try {
        removeDurably(targetPath);
      } catch (error) {
        return refuse(
          'install',
          `Cannot remove ${targetPath}: ${fileErrorText(error)}. Fix this and run the command again.`,
        );
      }
      removed.push(targetPath);
    }
    return printFiles(context, 'removed', removed);
  },
};

/** Turns off the plugin's masquerading if the agent does it for the `--conf` file, which must stay as it is. */
async function leaveMasqueradingToAgent(
  { command, config }: CommandContext,
  { targetPath }: InstallTarget,
  network: Uint8Array,
): Promise<Uint8Array> {
  const source = resolve(command.opts<Flags>().conf ?? '');
  const { forwarding, masqueradeNetwork = '' } = config;
  if (forwarding !== 'accept' || resolve(masqueradeNetwork) !== source || source === targetPath)
    return network;
  const { withoutPluginMasquerading } = await import('../../network/firewall/podNetwork.ts');
  return withoutPluginMasquerading(network);
}

/** With `--fit-mtu`, returns the network file with the tunnel's MTU. */
async function withFittedMtu(
  { command, config, io }: CommandContext,
  network: Uint8Array,
): Promise<Uint8Array> {
  if (!command.opts<Flags>().fitMtu) return network;
  const { withHostTunnelMtu } = await import('../../network/commands/fitMtu.ts');
  return withHostTunnelMtu(network, config, io.err);
}

/** With `--standard`, installs the bundled standard CNI plugins. Returns the paths that it wrote. */
function installStandardIfRequested(
  { command, io }: CommandContext,
  contents: ReadonlyMap<InstallTarget, Uint8Array>,
): Result<readonly string[]> {
  const { binDir = '', standard = false, hostRoot } = command.opts<Flags>();
  if (!standard) {
    return hostRoot === undefined
      ? ok([])
      : refuse('usage', '--host-root has an effect only with --standard. Pass both or neither.');
  }
  const placed = installStandardPlugins(bundledProgramPath('hedgerow-ipam') ?? '', {
    binDir: resolve(binDir),
    root: hostRoot ?? (isInContainer(detectEnvironment(io.env)) ? undefined : '/'),
    neededPlugins: [...contents].flatMap(([{ program }, file]) => (program ? [] : pluginsOf(file))),
  });
  if (!placed.ok) return placed;
  for (const warning of placed.value.warnings) io.err(`warning: ${warning}`);
  return ok(placed.value.files);
}

/** True for the script that a build without a C compiler produces. It runs Node and a bundle by their paths. */
function isScript(content: Uint8Array): boolean {
  return content[0] === 0x23 && content[1] === 0x21;
}

function scriptWarning(targetPath: string): string {
  return (
    `warning: ${targetPath} is a slow Node script that depends on its build directory. It stops working if that directory is moved or removed. ` +
    'Rebuild with a C compiler (apt-get install gcc libc6-dev make xz-utils), then install again.'
  );
}

function addInstallOptions(command: Command, confHelp: string): void {
  command
    .option(
      '--bin-dir <dir>',
      'CNI plugin directory of the runtime, such as /opt/cni/bin or /usr/lib/cni',
    )
    .option('--netavark-dir <dir>', 'driver directory of Podman, such as /usr/local/lib/netavark')
    .option(
      '--conf-dir <dir>',
      'network configuration directory of the runtime, such as /etc/cni/net.d',
    )
    .option('--conf <file>', confHelp);
}

/** The files that the flags name, in the order of installation. With `needsPlugin`, `--bin-dir` is required. */
function installTargets(
  { command }: CommandContext,
  needsPlugin: boolean,
): Result<readonly InstallTarget[]> {
  const { binDir, netavarkDir, confDir, conf } = command.opts<Flags>();
  const lacksPlugin = binDir === undefined && (needsPlugin || conf === undefined);
  if (lacksPlugin || (confDir === undefined) !== (conf === undefined)) {
    return refuse(
      'usage',
      'Pass --bin-dir, such as /opt/cni/bin. For a network, pass both --conf-dir, such as /etc/cni/net.d, and --conf.',
    );
  }
  const targets: InstallTarget[] = [];
  if (binDir !== undefined) targets.push(programTarget('hedgerow-ipam', binDir));
  if (netavarkDir !== undefined) targets.push(programTarget('hedgerow', netavarkDir));
  if (confDir !== undefined && conf !== undefined) {
    const targetPath = join(resolve(confDir), basename(conf));
    targets.push({ targetPath, read: () => readConf(conf) });
  }
  return ok(targets);
}

function programTarget(program: keyof typeof bundledPathsByProgram, folder: string): InstallTarget {
  return { targetPath: join(resolve(folder), program), program, read: () => readProgram(program) };
}

/** Returns the path of a program that is shipped with the `hedgerow` command, or undefined if it is missing. */
export function bundledProgramPath(name: keyof typeof bundledPathsByProgram): string | undefined {
  const candidates = bundledPathsByProgram[name].map((path) =>
    fileURLToPath(new URL(path, import.meta.url)),
  );
  return candidates.find((path) => existsSync(path));
}

function readProgram(name: keyof typeof bundledPathsByProgram): Result<Uint8Array> {
  const programPath = bundledProgramPath(name);
  if (programPath !== undefined) {
    const content = readFileSync(programPath);
    // Install a wrapper instead of a copy, because the script finds Node and its bundle relative to its own path.
    const wrapperScript = `#!/bin/sh\nexec '${programPath.replaceAll("'", "'\\''")}' "$@"\n`;
    return ok(isScript(content) ? Buffer.from(wrapperScript) : content);
  }
  const label = name === 'hedgerow' ? 'Podman driver' : name;
  return refuse(
    'install',
    `There is no ${label} beside this program: @hedgerow/node-agent does not include it. Install the npm package "hedgerow" or a system package (see docs/how-to/install.md).`,
  );
}

/** Reads and checks a network file. On some runtimes, one malformed file breaks all networks. */
function readConf(path: string): Result<Uint8Array> {
  if (!/\.(conflist|conf|json)$/.test(path)) {
    return refuse('usage', `${path} must end in .conflist: runtimes read no other files.`);
  }
  try {
    const contents = Buffer.from(readInputText(path, 'network file'));
    const { name: network } = (JSON.parse(contents.toString()) ?? {}) as {
      readonly name?: unknown;
    };
    if (typeof network === 'string' && network !== '') return ok(contents);
    return refuse(
      'install',
      `${path} is not a network configuration: it has no "name". Nothing was changed.`,
    );
  } catch (error) {
    const why = error instanceof SyntaxError ? error.message : fileErrorText(error);
    return refuse('install', `${path} cannot be used: ${why}. Nothing was changed.`);
  }
}

function printFiles(
  context: CommandContext,
  verb: string,
  files: readonly string[],
): Result<unknown> {
  return printResult(context, { [verb]: files }, () =>
    files.length === 0
      ? `no files were ${verb}`
      : files.map((file) => `${verb} ${file}`).join('\n'),
  );
}

/** The commands of this file, in the order of the help. */
export const installCommands: readonly CommandSpec[] = [install, uninstall];
