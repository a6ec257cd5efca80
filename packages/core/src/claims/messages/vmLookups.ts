/**
 * `vms/`: before the ADD of a VM's pod allocates, it asks the agent where that VM runs. The question is a link `<id>`, and the report
 * a file `<id>.json`. Each ADD has its own id, so a report also proves that the agent ran after the ADD began.
 */
import type { Cidr } from '../../address/types.ts';
import { namesIn, readLinkTarget } from '../layout/access.ts';
import type { RunPlace } from '../layout/paths.ts';
import type { FileError, Files } from '../types.ts';

/** An ADD's question to the agent about where a VM runs. */
export interface VmQuestion {
  /** The question's unique id: up to 32 hex digits. */
  readonly id: string;
  /** The hash (`nameKey`) of the sticky name of the pod's interface. */
  readonly key: string;
  /** `namespace/pod` without the generated suffix. */
  readonly vm: string;
}

/** An address that a running pod of the VM has. */
export interface VmAddress {
  readonly pool: string;
  readonly prefix: Cidr;
  readonly network: string;
  readonly ifname: string;
}

/** The agent's answer about where a VM runs. */
export interface VmReport {
  /** Why the VM may have a pod that is not listed: the agent did not answer, or reached too few members. */
  readonly doubt?: 'no-agent' | 'no-majority';
  readonly addresses: readonly (VmAddress & { readonly node: string })[];
  /** Present if the VM runs on another node with an address that cannot follow it. */
  readonly refusal?: { readonly message: string; readonly advice: string };
}

/** The most addresses in one report. */
export const maxVmAddresses = 64;
const maxReportBytes = 1024 * maxVmAddresses;
/** The age in milliseconds at which a question or a report counts as left behind by a killed ADD. */
const abandonedAfterMs = 60_000;

function vmLookupsDirectory(place: RunPlace): string {
  return `${place.boot}/vms`;
}

/** For the plugin: asks the agent where a VM runs. Safe to repeat. */
export function writeVmQuery(files: Files, place: RunPlace, { id, key, vm }: VmQuestion): void {
  files.mkdir(vmLookupsDirectory(place));
  files.symlink(`${key} ${vm}`, `${vmLookupsDirectory(place)}/${id}`);
}

/** Reads the agent's report on where a VM runs. Undefined until the agent has answered. */
export function readVmReport(files: Files, place: RunPlace, id: string): VmReport | undefined {
  const read = files.readText(`${vmLookupsDirectory(place)}/${id}.json`, maxReportBytes);
  try {
    return typeof read === 'string' ? undefined : JSON.parse(read.text);
  } catch {
    return undefined;
  }
}

/** For the plugin: removes its question about where a VM runs, and the agent's report. */
export function removeVmQuery(files: Files, place: RunPlace, id: string): void {
  for (const name of [id, `${id}.json`]) files.unlink(`${vmLookupsDirectory(place)}/${name}`);
}

/** For the agent: reads the open questions about where VMs run, and removes abandoned files. */
export function readVmQueries(
  files: Files,
  place: RunPlace,
  wallMs: number,
): readonly VmQuestion[] {
  return [...namesIn(files, vmLookupsDirectory(place))].sort().flatMap((id) => {
    const path = `${vmLookupsDirectory(place)}/${id}`;
    const stat = files.lstat(path);
    if (typeof stat !== 'string' && wallMs - stat.mtimeMs > abandonedAfterMs) files.unlink(path);
    const [, key, vm] =
      /^([0-9a-f]{1,8}) (\S{1,512})$/.exec(readLinkTarget(files, path) ?? '') ?? [];
    return key && vm && /^[0-9a-f]{1,32}$/.test(id) ? [{ id, key, vm }] : [];
  });
}

/**
 * For the agent: answers a question about where a VM runs, at most once. The agent must have written its lists of
 * sticky names first.
 */
export function writeVmReport(
  files: Files,
  place: RunPlace,
  id: string,
  report: VmReport,
): FileError {
  const path = `${vmLookupsDirectory(place)}/${id}`;
  if (files.lstat(path) === 'ENOENT' || files.lstat(`${path}.json`) !== 'ENOENT') return undefined;
  return files.writeText(`${path}.json`, JSON.stringify(report));
}
