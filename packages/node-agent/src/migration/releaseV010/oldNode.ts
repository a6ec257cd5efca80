/**
 * Opens a node of release 0.1.0 for one step of its import. The lock on its database keeps out agents and other
 * imports.
 */
import { existsSync, statSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { ok, type Result, refuse } from '@hedgerow/core';
import { type RunPlace, runPlace } from '@hedgerow/core/internal/claims';
import { readBootId } from '../../containers/rundir/index.ts';
import { type AgentKey, loadKey } from '../../member/identity/keys/index.ts';
import {
  checkStateDirectory,
  databasePath,
  exportedSchemaVersion,
  keyPath,
  openDatabase,
  readSchemaVersion,
  v010SchemaVersion,
} from '../../member/store/index.ts';
import type { NodeExport } from './nodeExport.ts';
import { readOldState } from './oldDatabase.ts';
import { readOldClaims } from './oldRunDirectory.ts';

/** The node's directories. */
export interface NodeDirectories {
  readonly stateDir: string;
  readonly runDir: string;
}

/** A node of release 0.1.0 whose database is open and locked. */
export interface OldNode {
  readonly stateDir: string;
  readonly bootId: string;
  readonly runPaths: RunPlace;
  readonly database: DatabaseSync;
  readonly key: AgentKey;
  /** True once the export has marked the node's database, so that no agent can start on it. */
  readonly isExported: boolean;
  readonly exported: NodeExport;
  /** The number of allocated addresses. */
  readonly addresses: number;
}

/**
 * Opens and locks the node, runs `work`, and closes it. Codes: `not-623671a`, `agent-running`, `gone`, and those of the
 * two directories.
 */
export async function withOldNode<T>(
  dirs: NodeDirectories,
  work: (node: OldNode) => Result<T> | Promise<Result<T>>,
): Promise<Result<T>> {
  const checked = checkStateDirectory(dirs.stateDir);
  if (!checked.ok && checked.error.code !== 'state-missing') return checked;
  const path = databasePath(dirs.stateDir);
  if (!existsSync(path)) return refuseNotOldRelease(`There is no database ${path}`);
  const { ino } = statSync(path);
  const opened = openDatabase(path);
  if (!opened.ok) return opened.error.code === 'storage-busy' ? refuseAgentRunning(path) : opened;
  try {
    // Compare the inode, because another import may have replaced the file while this one waited for the lock.
    const node =
      statSync(path).ino === ino ? readNode(dirs, opened.value) : refuseAgentRunning(path);
    return node.ok ? await work(node.value) : node;
  } finally {
    opened.value.close();
  }
}

function readNode({ stateDir, runDir }: NodeDirectories, database: DatabaseSync): Result<OldNode> {
  const path = databasePath(stateDir);
  const schema = readSchemaVersion(database, path);
  if (!schema.ok) return schema;
  const isExported = schema.value === exportedSchemaVersion;
  if (!isExported && schema.value !== v010SchemaVersion)
    return refuseNotOldRelease(
      `The database ${path} has schema ${schema.value}, and 623671a wrote ${v010SchemaVersion}`,
    );
  const bootId = readBootId();
  const runPaths = runPlace(runDir, bootId);
  if (runPaths === undefined) return refuse('run-directory', `"${bootId}" is not a boot id.`);
  const state = readOldState(database, path, bootId);
  if (!state.ok) return state;
  const { stored } = state.value;
  const key = memberKey(stateDir, stored);
  if (!key.ok) return key;
  const claims = readOldClaims(runPaths, state.value);
  if (!claims.ok) return claims;
  const all = [...stored.blocks, ...claims.value.blocks];
  const blocks = [...new Map(all.map((block) => [block.prefix, block])).values()];
  const { addresses } = claims.value;
  const exported = { ...stored, blocks };
  return ok({
    stateDir,
    bootId,
    runPaths,
    database,
    key: key.value,
    isExported,
    exported,
    addresses,
  });
}

function memberKey(stateDir: string, { member, members }: NodeExport): Result<AgentKey> {
  if (members.some((each) => each.member === member && each.isGone)) {
    return refuse(
      'gone',
      `This host left its cluster or was forgotten, so it has nothing to import. Stop its containers, reboot it, move ${stateDir} away, ` +
        'and run "hedgerow join TOKEN". Nothing was changed.',
    );
  }
  const key = loadKey(keyPath(stateDir));
  if (!key.ok || key.value.member === member) return key;
  return refuse(
    'state-mixed',
    `The key in ${stateDir} is that of ${key.value.member}, and the database belongs to ${member}. Nothing was changed.`,
  );
}

function refuseNotOldRelease(why: string): Result<never> {
  return refuse(
    'not-623671a',
    `${why}: there is nothing to import. Name the state directory of a host of 623671a with --state. Nothing was changed.`,
  );
}

function refuseAgentRunning(path: string): Result<never> {
  return refuse(
    'agent-running',
    `An agent or another import has ${path} open. Stop the agent of this host and run the command again; containers keep running. Nothing was changed.`,
  );
}
