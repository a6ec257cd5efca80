/** The way back to host-local: it gets a file for each address that containers have now, then the network's old file returns. */
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { contains, parseAddress } from '@hedgerow/core/address';
import type { Allocator } from '../allocator/index.ts';
import { fileErrorText } from '../report/index.ts';
import { hostLocalFolder, ownerFile, readHostLocal } from './hostLocal.ts';
import { keptPath } from './networkFile.ts';
import { readOldNetwork } from './oldNetwork.ts';
import type { Foreign } from './types.ts';

/** What is to go back. */
export interface WayBack {
  /** What host-local is to have. */
  readonly held: readonly Foreign[];
  /** What it has of containers that are gone. */
  readonly stale: readonly Foreign[];
  readonly folder: string;
  /** The file of the network as it was. */
  readonly text: string;
}

/** Keeps the file that is there, unless one was kept before. Code: `io`. */
export function keepOld(path: string): Result<void> {
  try {
    if (!existsSync(keptPath(path))) copyFileSync(path, keptPath(path));
    return ok(undefined);
  } catch (error) {
    return refuse('io', `${keptPath(path)} could not be written: ${fileErrorText(error)}.`);
  }
}

/** Changes nothing. Codes: `input`, `outside` where host-local would not know an address, and those of `Allocator.list`. */
export function planWayBack(
  path: string,
  allocatorOf: (network: string) => Result<Allocator>,
): Result<WayBack> {
  const old = readOldNetwork(keptPath(path), 'host-local');
  if (!old.ok) return old;
  const { file, subnets } = old.value;
  const before = readHostLocal(file);
  if (!before.ok) return before;
  const allocator = allocatorOf(file.name);
  const listed = allocator.ok ? allocator.value.list() : allocator;
  if (!listed.ok) return listed;
  const held = listed.value.map(({ address, attachment }) => ({
    address,
    network: file.name,
    ...attachment,
  }));
  const stranger = held.find(({ address }) => {
    const parsed = parseAddress(address);
    return !parsed.ok || !subnets.some((subnet) => contains(subnet, parsed.value));
  });
  if (stranger !== undefined) {
    const who = `${stranger.container}:${stranger.interface} has ${stranger.address}`;
    const todo = 'Remove that container first';
    return refuse(
      'outside',
      `${who}, which host-local's ranges in ${keptPath(path)} have not. ${todo}. Nothing was changed.`,
    );
  }
  const has = new Set(held.map(({ address }) => address));
  return ok({
    held,
    stale: before.value.held.filter(({ address }) => !has.has(address)),
    folder: hostLocalFolder(file),
    text: readFileSync(keptPath(path), 'utf8'),
  });
}

/** Lets host-local know. Nobody asks it before the network's file is back. Code: `io`. */
export function fillHostLocal({ held, stale, folder }: WayBack): Result<void> {
  try {
    mkdirSync(folder, { recursive: true });
    for (const each of held) writeFileSync(join(folder, each.address), ownerFile(each));
    for (const { address } of stale) rmSync(join(folder, address), { force: true });
    return ok(undefined);
  } catch (error) {
    return refuse('io', `${folder} could not be written: ${fileErrorText(error)}.`);
  }
}
