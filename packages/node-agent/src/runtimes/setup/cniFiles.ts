/** Reads the user's CNI network files. One that cannot be parsed is reported, never guessed at. */
import { join } from 'node:path';
import type { Host } from '../../cli/system/host.ts';
import { parseRanges, type UsedRange } from '../../cli/system/ranges.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { findMainPlugin, poolNamesOf } from './cniNetwork.ts';
import type { NetworkLayout } from './runtime.ts';

/** The directory with the network files of containerd, and of Podman on its CNI backend. */
export const confDir = '/etc/cni/net.d';

/** The directory with Nomad's network files. */
export const nomadConfDir = '/opt/cni/config';

/**
 * The name of the network file that `up` writes. It sorts last, because containerd makes the first file its default.
 */
export const ownConflistName = 'zz-hedgerow.conflist';

/** `link` is set only for a bridge that is its containers' gateway, and `uses` then tells that bridge's pools. */
interface CniNetwork extends NetworkLayout {
  readonly path: string;
  readonly name: string | undefined;
  /** The plugins that the network calls, including allocators and delegates. */
  readonly plugins: readonly string[];
  readonly usesHedgerow: boolean;
  /** The address ranges that the network assigns through an allocator other than Hedgerow. */
  readonly ranges: readonly UsedRange[];
}

/** The CNI network files of this host, except the file that `up` writes. */
export interface CniFiles {
  readonly networks: readonly CniNetwork[];
  readonly unreadable: readonly { readonly path: string; readonly why: string }[];
}

/** Reads the user's CNI network files in `confDir` and `nomadConfDir`. */
export function readCniFiles(host: Pick<Host, 'list' | 'readNetworkFile'>): CniFiles {
  const paths = [confDir, nomadConfDir].flatMap((directory) =>
    host
      .list(directory)
      .filter((name) => name !== ownConflistName && /\.(conflist|conf|json)$/.test(name))
      .map((name) => join(directory, name)),
  );
  const networks: CniNetwork[] = [];
  const unreadable: { path: string; why: string }[] = [];
  for (const path of paths) {
    try {
      networks.push(networkOf(path, JSON.parse(host.readNetworkFile(path))));
    } catch (error) {
      // Omit the parser's message, because it quotes the file, which may hold credentials.
      const why = error instanceof SyntaxError ? 'it is not valid JSON' : fileErrorText(error);
      unreadable.push({ path, why });
    }
  }
  return { networks, unreadable };
}

function networkOf(path: string, json: unknown): CniNetwork {
  const name = fieldsOf(json).find(([key]) => key === 'name')?.[1];
  const plugins = stringsAt(json, ['type']);
  const usesHedgerow = plugins.includes('hedgerow-ipam');
  const importer = plugins.find((type) => type === 'host-local' || type === 'whereabouts');
  const ranges = usesHedgerow ? [] : stringsAt(json, ['subnet', 'range']);
  return {
    path,
    name: typeof name === 'string' ? name : undefined,
    plugins,
    usesHedgerow,
    ...bridgeLayout(json),
    ranges: ranges.flatMap((range) => parseRanges(range, path, importer)),
  };
}

function bridgeLayout(json: unknown): NetworkLayout {
  const main = findMainPlugin(json);
  if (main?.type !== 'bridge' || !(main['isGateway'] || main['isDefaultGateway']))
    return { uses: () => false };
  return {
    link: { type: 'bridge', bridge: main.bridge || 'cni0' },
    uses: (pool) => poolNamesOf(main, [pool]).includes(pool.name),
  };
}

/** The strings under these keys at any depth, because plugins such as Multus and flannel nest other networks. */
function stringsAt(json: unknown, keys: readonly string[]): readonly string[] {
  return fieldsOf(json).flatMap(([key, value]) =>
    typeof value === 'string' && keys.includes(key) ? value : stringsAt(value, keys),
  );
}

/** Lists the fields of a JSON object with lower-case keys, because the JSON parser of Go plugins ignores case. */
function fieldsOf(json: unknown): readonly (readonly [string, unknown])[] {
  if (typeof json !== 'object' || json === null) return [];
  return Object.entries(json).map(([key, value]) => [key.toLowerCase(), value]);
}
