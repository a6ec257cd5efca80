/**
 * A pool's `names` file lists the sticky addresses of all nodes, as the agent last knew them. Only a sticky pool of
 * single-address blocks has this file. It tells an ADD which address to try and which to avoid, but the claim's rename
 * still decides which container gets an address.
 *
 * The first line is the time at which the agent last read this node's bindings in `kept/`. Each further line is
 * `<address> <key> <untilMs> <state> <node>`. While the owner refuses a handover, its reason ends the line.
 */
import { bitsOf } from '../../address/index.ts';
import type { Address } from '../../address/types.ts';
import { addressName, parseAddressName, poolPath, type RunPlace } from '../layout/paths.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import type { FileError, Files } from '../types.ts';

/** The most addresses that a cluster keeps for names, in all pools together. */
export const maxNames = 4096;

/** The size limit of a pool's `names` file, at 160 bytes per line. */
const maxNamesBytes = 160 * (maxNames + 1);

const bindingStates = ['used', 'released', 'unreachable', 'hold-down'] as const;

/** An address that is kept for a name. */
export interface StickyNameLine {
  readonly address: Address;
  /** The hash of the sticky name: see `nameKey`. */
  readonly key: string;
  /** When the name loses the address, by the wall clock. 0 while a container may use it. */
  readonly untilMs: number;
  /** Why the address cannot move to another node, or `released` if it can. */
  readonly state: (typeof bindingStates)[number];
  /** The node that owns the address. */
  readonly node: string;
  /** Why the owner refuses a handover: a `HandoverRefusal`, or another value from a later agent. */
  readonly refusal?: string;
}

/** The content of a pool's `names` file, in which the agent lists the sticky addresses of all nodes. */
export interface NameList {
  /** The list of sticky addresses reflects all allocations and releases on this node before this wall-clock time. */
  readonly seenAtMs: number;
  readonly lines: readonly StickyNameLine[];
}

/** A pool's list of sticky addresses, as an ADD reads it from the `names` file. Lines are parsed on demand. */
export interface NameLookup {
  readonly seenAtMs: number;
  findByKey(key: string): StickyNameLine | undefined;
  findByAddress(address: Address): StickyNameLine | undefined;
}

/** True for a pool whose addresses follow names from node to node. */
export function isStickyAcrossNodes(
  pool: Pick<OpenPool, 'stickyMs' | 'blockLength' | 'prefix'>,
): boolean {
  return (pool.stickyMs ?? 0) > 0 && pool.blockLength === bitsOf(pool.prefix.family);
}

function namesPath(place: RunPlace, pool: string): string {
  return `${poolPath(place, pool)}/names`;
}

/** Replaces a pool's `names` file if its content differs. Removes the file if `list` is undefined. */
export function writeStickyNames(
  files: Files,
  place: RunPlace,
  pool: string,
  list: NameList | undefined,
): FileError {
  const path = namesPath(place, pool);
  if (list === undefined) return files.unlink(path);
  let text = `${list.seenAtMs}\n`;
  for (const { address, key, untilMs, state, node, refusal } of list.lines) {
    const name = node.replace(/[^!-~]/g, '?').slice(0, 64);
    text += `${addressName(address)} ${key} ${untilMs} ${state} ${name}${refusal ? ` ${refusal}` : ''}\n`;
  }
  const existing = files.readText(path, maxNamesBytes);
  return typeof existing !== 'string' && existing.text === text
    ? undefined
    : files.writeText(path, text);
}

/**
 * Reads the agent's list of sticky names. Undefined if the pool's addresses do not follow names, or if the file is
 * missing.
 */
export function readStickyNames(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
): NameLookup | undefined {
  if (!isStickyAcrossNodes(pool)) return undefined;
  const read = files.readText(namesPath(place, pool.name), maxNamesBytes);
  if (typeof read === 'string') return undefined;
  const { text } = read;
  const lineAt = (at: number): StickyNameLine | undefined =>
    at < 0
      ? undefined
      : parseLine(text.slice(text.lastIndexOf('\n', at) + 1, text.indexOf('\n', at + 1)));
  return {
    seenAtMs: Number.parseInt(text.slice(0, 20), 10) || 0,
    findByAddress: (address) => lineAt(text.indexOf(`\n${addressName(address)} `)),
    findByKey(key) {
      // Check each match, because a key that has only digits can also match the time field of another line.
      for (let at = text.indexOf(` ${key} `); at >= 0; at = text.indexOf(` ${key} `, at + 1)) {
        const line = lineAt(at);
        if (line?.key === key) return line;
      }
      return undefined;
    },
  };
}

function parseLine(line: string): StickyNameLine | undefined {
  const [name = '', key = '', until = '', stateText, node = '', refusal] = line.split(' ');
  const address = parseAddressName(name);
  const state = bindingStates.find((each) => each === stateText);
  const untilMs = Number(until) || 0;
  return address && state && { address, key, untilMs, state, node, ...(refusal && { refusal }) };
}
