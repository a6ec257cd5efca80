/**
 * `hedgerow install` puts programs and a network file where a container runtime finds them. `uninstall` removes them.
 */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Command } from 'commander';
import { removeDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { readInputText } from '../../support/inputFile.ts';
import { printResult } from '../answer.ts';
import { agreedNetwork, networksNeeding, placeStandard, pluginsOf } from '../cniPlugins.ts';
import { checkDirectory, placeFile } from '../placeFile.ts';
import { isContained, surroundingsOf } from '../surroundings.ts';
import type { CommandContext, CommandSpec } from './types.ts';

/** Each program's installed name, with its paths relative to this bundle: in a checkout, and in the packages. */
const programs = {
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
interface Place {
  readonly to: string;
  /** The program to install. Undefined for a network file, which is installed after the programs that it names. */
  readonly program?: keyof typeof programs;
  read(): Result<Uint8Array>;
}

/**
 * `hedgerow install` writes the network file last, because the runtime calls the plugin as soon as that file exists.
 */
const install: CommandSpec = {
  usage: 'install',
  help: 'install the CNI plugin, the Podman driver and a network configuration for a container runtime',
  setUp: (command) => {
    flags(command, 'network configuration to install; see docs/how-to/cni-runtimes.md');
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
    const places = placesOf(context, true);
    if (!places.ok) return places;
    const { binDir = '', conf, fitMtu } = context.command.opts<Flags>();
    if (fitMtu && conf === undefined)
      return refuse('usage', '--fit-mtu has an effect only with --conf. Pass both or neither.');
    const contents = new Map<Place, Uint8Array>();
    for (const place of places.value) {
      const checked = checkDirectory(dirname(place.to));
      const found = checked.ok ? place.read() : checked;
      if (!found.ok) return found;
      contents.set(place, place.program ? found.value : await fitted(context, found.value));
    }
    const files: string[] = [];
    const others = installStandard(context, contents);
    if (!others.ok) return others;
    for (const [{ to, program }, content] of contents) {
      const isNetwork = program === undefined;
      const network = isNetwork ? agreedNetwork(content, resolve(binDir)) : undefined;
      for (const warning of network?.warnings ?? []) context.io.err(`warning: ${warning}`);
      if (program !== undefined && isScript(content)) context.io.err(needsCheckout(to));
      const placed = placeFile(to, network?.contents ?? content, isNetwork ? 0o644 : 0o755);
      if (!placed.ok) return placed;
      files.push(to);
    }
    return printFiles(context, 'installed', [...others.value, ...files]);
  },
};

/**
 * `hedgerow uninstall` removes the network file first, so that no runtime calls a missing plugin. It keeps a program
 * that other networks use, because their containers need it to release their addresses.
 */
const uninstall: CommandSpec = {
  usage: 'uninstall',
  help: 'remove the files that `install` wrote; running containers keep their addresses',
  setUp: (command) => flags(command, 'network configuration to remove; its file name is enough'),
  async run(context) {
    const places = placesOf(context, false);
    if (!places.ok) return places;
    const { confDir } = context.command.opts<Flags>();
    const network = places.value.find(({ program }) => program === undefined);
    const removed: string[] = [];
    for (const { to, program } of places.value.filter(({ to }) => existsSync(to)).reverse()) {
      const needing = program === undefined ? [] : networksNeeding(program, confDir, network?.to);
      if (needing.length > 0) {
        context.io.err(
          `kept ${to}: ${needing.join(', ')} ${needing.length > 1 ? 'need' : 'needs'} it`,
        );
        continue;
      }
      try {
        removeDurably(to);
      } catch (error) {
        return refuse(
          'install',
          `Cannot remove ${to}: ${fileErrorText(error)}. Fix this and run the command again.`,
        );
      }
      removed.push(to);
    }
    return printFiles(context, 'removed', removed);
  },
};

/** With `--fit-mtu`, returns the network file with the tunnel's MTU. */
async function fitted(
  { command, config, io }: CommandContext,
  network: Uint8Array,
): Promise<Uint8Array> {
  if (!command.opts<Flags>().fitMtu) return network;
  const { fitMtu } = await import('../fitMtu.ts');
  return fitMtu(network, config, io.err);
}

/** With `--standard`, installs the bundled standard CNI plugins. Returns the paths that it wrote. */
function installStandard(
  { command, io }: CommandContext,
  contents: ReadonlyMap<Place, Uint8Array>,
): Result<readonly string[]> {
  const { binDir = '', standard = false, hostRoot } = command.opts<Flags>();
  if (!standard) {
    return hostRoot === undefined
      ? ok([])
      : refuse('usage', '--host-root has an effect only with --standard. Pass both or neither.');
  }
  const placed = placeStandard(builtAt('hedgerow-ipam') ?? '', {
    binDir: resolve(binDir),
    root: hostRoot ?? (isContained(surroundingsOf(io.env)) ? undefined : '/'),
    needed: [...contents].flatMap(([{ program }, file]) => (program ? [] : pluginsOf(file))),
  });
  if (!placed.ok) return placed;
  for (const warning of placed.value.warnings) io.err(`warning: ${warning}`);
  return ok(placed.value.files);
}

/** True for the script that a build without a C compiler produces. It runs Node and a bundle by their paths. */
function isScript(content: Uint8Array): boolean {
  return content[0] === 0x23 && content[1] === 0x21;
}

function needsCheckout(to: string): string {
  return (
    `warning: ${to} is a slow Node script that depends on its build directory. It stops working if that directory is moved or removed. ` +
    'Rebuild with a C compiler (apt-get install gcc libc6-dev make xz-utils), then install again.'
  );
}

function flags(command: Command, conf: string): void {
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
    .option('--conf <file>', conf);
}

/** The files that the flags name, in the order of installation. With `needsPlugin`, `--bin-dir` is required. */
function placesOf({ command }: CommandContext, needsPlugin: boolean): Result<readonly Place[]> {
  const { binDir, netavarkDir, confDir, conf } = command.opts<Flags>();
  const lacksPlugin = binDir === undefined && (needsPlugin || conf === undefined);
  if (lacksPlugin || (confDir === undefined) !== (conf === undefined)) {
    return refuse(
      'usage',
      'Pass --bin-dir, such as /opt/cni/bin. For a network, pass both --conf-dir, such as /etc/cni/net.d, and --conf.',
    );
  }
  const places: Place[] = [];
  if (binDir !== undefined) places.push(placeOf('hedgerow-ipam', binDir));
  if (netavarkDir !== undefined) places.push(placeOf('hedgerow', netavarkDir));
  if (confDir !== undefined && conf !== undefined) {
    const to = join(resolve(confDir), basename(conf));
    places.push({ to, read: () => readConf(conf) });
  }
  return ok(places);
}

function placeOf(program: keyof typeof programs, folder: string): Place {
  return { to: join(resolve(folder), program), program, read: () => readProgram(program) };
}

/** Returns the path of a program that is shipped with the `hedgerow` command, or undefined if it is missing. */
export function builtAt(name: keyof typeof programs): string | undefined {
  const beside = programs[name].map((path) => fileURLToPath(new URL(path, import.meta.url)));
  return beside.find((path) => existsSync(path));
}

function readProgram(name: keyof typeof programs): Result<Uint8Array> {
  const built = builtAt(name);
  if (built !== undefined) {
    const content = readFileSync(built);
    // Install a wrapper instead of a copy, because the script finds Node and its bundle relative to its own path.
    const forward = `#!/bin/sh\nexec '${built.replaceAll("'", "'\\''")}' "$@"\n`;
    return ok(isScript(content) ? Buffer.from(forward) : content);
  }
  const which = name === 'hedgerow' ? 'Podman driver' : name;
  return refuse(
    'install',
    `There is no ${which} beside this program: @hedgerow/node-agent does not include it. Install the npm package "hedgerow" or a system package (see docs/how-to/install.md).`,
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
  what: string,
  files: readonly string[],
): Result<unknown> {
  return printResult(context, { [what]: files }, () =>
    files.length === 0
      ? `no files were ${what}`
      : files.map((file) => `${what} ${file}`).join('\n'),
  );
}

/** The commands of this file, in the order of the help. */
export const installCommands: readonly CommandSpec[] = [install, uninstall];
