/** Reads a network as its old allocator reads it. docs/reference/import-files.md describes the formats. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatPrefix, mergePrefixes, type Prefix } from '@hedgerow/core/address';
import { buildDelegateConfig } from './flannel.ts';
import { parseGoCidr, refuseBadFile } from './goJson.ts';
import { hostLocalSettings, readHostLocal } from './hostLocal.ts';
import { readIpPools } from './ipPools.ts';
import { type ListedNetwork, type NetworkFile, readOriginalFile } from './networkFile.ts';
import { allocatablePrefixes, type Leases, type OldIpamSettings } from './ranges.ts';
import { type PoolNaming, whereaboutsSettings } from './whereabouts.ts';

/** The allocators whose files import reads. */
export type OldAllocator = 'host-local' | 'whereabouts';

/** The options of `hedgerow import` that supply information which the network's file lacks. */
export interface ReadOptions {
  /** The values of `--subnet`, which supply this node's subnets if the network's file does not list them. */
  readonly subnets?: readonly string[] | undefined;
  /**
   * The value of `--network`. It supplies the network's name if the configuration has none, or selects one of several
   * NetworkAttachmentDefinitions.
   */
  readonly name?: string | undefined;
  /** `--ippools`: a dump of whereabouts' IPPools. */
  readonly ippools?: string | undefined;
}

/** A network before its import. */
export interface OldNetwork extends OldIpamSettings {
  readonly source: OldAllocator;
  readonly file: NetworkFile;
  /** True if an import has already rewritten the network's file. `file` is then the backup of the original. */
  readonly isConverted: boolean;
  /** The subnets of the ranges: this node's with host-local, those of all nodes with whereabouts. */
  readonly subnets: readonly Prefix[];
  /** Exactly the addresses that the old allocator can allocate with this file. */
  readonly space: readonly Prefix[];
  /** The subnets that the old network divides among all nodes. Empty if its configuration does not name them. */
  readonly clusterSubnets: readonly Prefix[];
  /** How whereabouts names this network's IPPools. Absent for host-local. */
  readonly naming?: PoolNaming;
}

type ParsedNetwork = OldIpamSettings & Pick<OldNetwork, 'file' | 'clusterSubnets' | 'naming'>;

/**
 * Reads the network file `conf`, or its backup if an import has rewritten it. Codes: `input`, `other-ipam`, `usage`.
 */
export function readOldNetwork(
  conf: string,
  source: OldAllocator,
  options: ReadOptions = {},
): Result<OldNetwork> {
  const nodeSubnets: Prefix[] = [];
  for (const text of (options.subnets ?? []).flatMap((each) => each.split(','))) {
    const prefix = parseGoCidr(text.trim())?.prefix;
    if (prefix === undefined)
      return refuse(
        'usage',
        `--subnet must be a CIDR such as 10.244.1.0/24, not ${JSON.stringify(text)}.`,
      );
    nodeSubnets.push(prefix);
  }
  const original = readOriginalFile(conf, source, options.name);
  if (!original.ok) return original;
  const { file, isConverted } = original.value;
  const parsedNetwork =
    source === 'host-local' ? fromHostLocal(file, nodeSubnets) : fromWhereabouts(file);
  if (!parsedNetwork.ok) return parsedNetwork;
  const subnets = subnetsOf(parsedNetwork.value);
  const names = subnets.map(formatPrefix);
  const unused = nodeSubnets.map(formatPrefix).find((each) => !names.includes(each));
  if (unused !== undefined)
    return refuseBadFile(
      file.path,
      `the network uses ${names.join(', ')}, not --subnet ${unused}: correct or omit the option`,
    );
  const space = mergePrefixes(parsedNetwork.value.sets.flat().flatMap(allocatablePrefixes));
  return ok({ ...parsedNetwork.value, source, isConverted, subnets, space });
}

/**
 * Returns the prefixes from which host-local or whereabouts can allocate in a network. Returns undefined if an import
 * would refuse the network.
 */
export function spaceOfNetwork(network: ListedNetwork): readonly Prefix[] | undefined {
  const [asHostLocal, asWhereabouts] = [network.read('host-local'), network.read('whereabouts')];
  const read = asHostLocal.ok
    ? fromHostLocal(asHostLocal.value, [])
    : asWhereabouts.ok
      ? fromWhereabouts(asWhereabouts.value)
      : asWhereabouts;
  return read.ok ? read.value.sets.flat().flatMap(allocatablePrefixes) : undefined;
}

/** Reads the addresses that the old allocator has allocated in a network. Code: `input`. */
export function readLeases(old: OldNetwork, { ippools }: ReadOptions = {}): Result<Leases> {
  const { file, subnets, naming } = old;
  if (naming === undefined) return readHostLocal(file);
  if (ippools === undefined) return ok({ entries: [], isFound: false, path: '', notes: [] });
  return readIpPools(ippools, { network: file.name, subnets, naming });
}

function subnetsOf({ sets }: OldIpamSettings): readonly Prefix[] {
  return [...new Map(sets.flat().map(({ subnet }) => [formatPrefix(subnet), subnet])).values()];
}

function fromHostLocal(file: NetworkFile, nodeSubnets: readonly Prefix[]): Result<ParsedNetwork> {
  const effectiveConfig =
    file.main['type'] === 'flannel'
      ? buildDelegateConfig(file, nodeSubnets)
      : ok({ file, clusterSubnets: [], notes: [] });
  if (!effectiveConfig.ok) return effectiveConfig;
  const settings = hostLocalSettings(effectiveConfig.value.file, nodeSubnets);
  if (!settings.ok) return settings;
  return ok({
    ...effectiveConfig.value,
    ...settings.value,
    notes: [...effectiveConfig.value.notes, ...settings.value.notes],
  });
}

function fromWhereabouts(file: NetworkFile): Result<ParsedNetwork> {
  if (file.main['type'] === 'flannel')
    return refuseBadFile(
      file.path,
      'flannel passes host-local\'s "ranges" to its IPAM plugin, which hedgerow-ipam rejects: write the plugin that flannel delegates to into the file',
    );
  const settings = whereaboutsSettings(file);
  return settings.ok
    ? ok({ ...settings.value, file, clusterSubnets: subnetsOf(settings.value) })
    : settings;
}
