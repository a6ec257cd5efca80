/**
 * GC: frees the attachments of this network that the runtime does not list and whose namespace is gone, and sweeps what
 * killed calls left behind. Needs no agent and no pools. Goes on after an error and reports it.
 */
import { ok } from '@hedgerow/core';
import {
  type Attachment,
  attachmentName,
  attachmentsPath,
  checkPlain,
  collectGarbage,
  networkPath,
  readAgent,
} from '@hedgerow/core/internal/claims';
import { type CniResult, cniError } from '../contract/errors.ts';
import { badField, isObject, type JsonObject } from '../contract/fields.ts';
import { readNetwork } from '../contract/input.ts';
import type { Port } from '../port.ts';
import { ioError, toCniResult } from '../runDirectory.ts';
import { openRunDir } from './openRunDir.ts';
import type { Verb } from './request.ts';

/**
 * The keys under which a runtime lists the valid attachments for GC. The first is that of CNI specification 1.1. The
 * second comes from an earlier text of the specification, and libcni writes both.
 */
const attachmentListKeys = ['cni.dev/valid-attachments', 'cni.dev/attachments'] as const;

/** How many failures the error lists individually. */
const maxShownFailures = 5;

export const gc: Verb = (request) => {
  const { port, config } = request;
  const network = readNetwork(config);
  if (!network.ok) return network;
  const validAttachments = readValidAttachments(config);
  if (!validAttachments.ok) return validAttachments;
  const runDir = openRunDir(request, 'without');
  if (!runDir.ok) return runDir;
  if (runDir.value === 'absent') return ok(undefined);
  const { place } = runDir.value;
  // Refuse a run directory of another layout version. Older layouts do not record namespaces, so GC could not tell
  // which unlisted containers still run.
  const agent = readAgent(port, place);
  if (!agent.ok && agent.error.code === 'other-layout') return toCniResult(agent);
  const paths = [place.boot, attachmentsPath(place)];
  const pathCheck = toCniResult(checkPlain(port, [...paths, networkPath(place, network.value)]));
  if (!pathCheck.ok) return pathCheck;
  const isValid = (attachment: Attachment): boolean =>
    validAttachments.value.has(attachmentName(attachment));
  const { files } = port;
  const isAlive = (netns: string): boolean => isNamespace(port, netns);
  const collected = collectGarbage(files, place, network.value, isValid, port.wallMs(), isAlive);
  if (typeof collected === 'string') return ioError('list the attachments', collected);
  const { failed, freed } = collected;
  if (failed.length === 0) return ok(undefined);
  const list = failed.slice(0, maxShownFailures);
  const shown = list.map(({ attachment, error }) => `${attachmentName(attachment)}: ${error}`);
  const more = failed.length > shown.length ? ', ...' : '';
  const details = `${shown.join(', ')}${more}; ${freed} others were released`;
  return cniError('io', `${failed.length} attachments could not be released`, details);
};

/**
 * True if a network namespace exists at this path. GC keeps its addresses, because it may belong to another runtime's
 * network of the same name. A mounted namespace is a file with mode 0444, and a leftover mount point is not. If the
 * path now leads to a different namespace, the agent detects that by scanning all of them.
 */
function isNamespace({ files }: Port, path: string): boolean {
  if (path === '') return false;
  const stat = files.lstat(path);
  if (typeof stat === 'string') return false;
  return stat.kind === 'file' ? stat.mode === 0o444 : path.startsWith('/proc/');
}

/**
 * Reads the names of the attachments that the runtime lists as valid. A missing list is an error, and `null` counts as
 * an empty list.
 */
function readValidAttachments(config: JsonObject): CniResult<ReadonlySet<string>> {
  const presentKeys = attachmentListKeys.filter((key) => config[key] !== undefined);
  if (presentKeys.length === 0)
    return badField(attachmentListKeys[0], 'present for GC: nothing is released without it');
  const names = new Set<string>();
  for (const key of presentKeys) {
    const list = config[key] ?? [];
    if (!Array.isArray(list)) return badField(key, 'a list');
    for (const [at, one] of list.entries()) {
      if (!isObject(one) || typeof one.containerID !== 'string' || typeof one.ifname !== 'string')
        return badField(`${key}[${at}]`, 'an object with "containerID" and "ifname"');
      // The names need no validation, because an invalid name matches no attachment.
      names.add(`${one.containerID}:${one.ifname}`);
    }
  }
  return ok(names);
}
