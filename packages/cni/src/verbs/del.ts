/**
 * DEL: releases the attachment's addresses. Needs only the network's name and the run directory: no agent, pools,
 * namespace or previous result. Succeeds if nothing is allocated, and for input that no ADD would have accepted: a
 * runtime retries a failed DEL, and never removes the container.
 */
import { ok } from '@hedgerow/core';
import {
  type Attachment,
  checkPlain,
  detach,
  holdsNothing,
  wayToAttachment,
} from '@hedgerow/core/internal/claims';
import { type CniError, type CniResult, errorCode } from '../contract/errors.ts';
import { readAttachment, readRunDir } from '../contract/input.ts';
import { ioError, toCniResult } from '../runDirectory.ts';
import { openRunDir } from './openRunDir.ts';
import type { Request, Verb } from './request.ts';

export const del: Verb = (request) => {
  const { port, config } = request;
  const attachment = readAttachment(port, config, { netns: false });
  // Input without a name is not a network configuration that any runtime has used, so report the error.
  if (!attachment.ok)
    return config.name === undefined ? attachment : ignoreInvalidInput(request, attachment.error);
  const released = releaseAttachment(request, attachment.value);
  return released.ok ? released : ignoreInvalidInput(request, released.error);
};

function releaseAttachment(request: Request, attachment: Attachment): CniResult<undefined> {
  const { port } = request;
  const runDir = openRunDir(request, 'without');
  if (!runDir.ok) return ignoreIfUnallocated(request, attachment, runDir.error);
  if (runDir.value === 'absent') return ok(undefined);
  const { place } = runDir.value;
  const pathCheck = toCniResult(checkPlain(port, wayToAttachment(place, attachment)));
  if (!pathCheck.ok) return pathCheck;
  const error = detach(port.files, place, attachment);
  return error === undefined ? ok(undefined) : ioError('release the attachment', error);
}

/**
 * Turns an error about an invalid configuration or name into success, because no ADD allocates with such input. If the
 * configuration broke after the ADD, the agent releases the container's addresses.
 */
function ignoreInvalidInput({ port }: Request, error: CniError): CniResult<undefined> {
  const hasAttachmentEnv = ['CNI_CONTAINERID', 'CNI_IFNAME'].every(
    (name) => (port.env(name) ?? '') !== '',
  );
  const isRefusedName = error.code === errorCode.environment && hasAttachmentEnv;
  if (error.code !== errorCode.config && !isRefusedName) return { ok: false, error };
  port.log(`hedgerow-ipam: DEL released nothing: ${error.msg}: ${error.details}`);
  return ok(undefined);
}

/** Lets a DEL succeed in an unsafe run directory, which it must not change, if the attachment has nothing there. */
function ignoreIfUnallocated(
  { port, config }: Request,
  attachment: Attachment,
  error: CniError,
): CniResult<undefined> {
  const root = readRunDir(config);
  const isUnsafe = error.code === errorCode.unsafeRunDirectory && root.ok;
  return isUnsafe && holdsNothing(port, root.value, attachment)
    ? ok(undefined)
    : { ok: false, error };
}
