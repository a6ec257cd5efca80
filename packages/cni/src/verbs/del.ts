/**
 * DEL: frees what the attachment holds. Needs the network's name and the run directory, nothing else: no
 * agent, no pools, no namespace, no former result. Deleting what is not there is a success, and so is whatever
 * no ADD can have given: a runtime repeats a DEL that fails, and its container never goes.
 */
import { ok } from '@hedgerow/core';
import {
  type Attachment,
  checkPlain,
  detach,
  holdsNothing,
  wayToAttachment,
} from '@hedgerow/core/claims';
import { type CniError, type CniResult, errorCode } from '../contract/errors.ts';
import { readAttachment, readRunDir } from '../contract/input.ts';
import { inCni, ioError } from '../runDirectory.ts';
import { enter } from './enter.ts';
import type { Request, Verb } from './request.ts';

export const del: Verb = (request) => {
  const { port, config } = request;
  const attachment = readAttachment(port, config, { netns: false });
  // Without a name this is no configuration of a network: nobody has read it before.
  if (!attachment.ok)
    return config.name === undefined ? attachment : unlessMiswritten(request, attachment.error);
  const freed = free(request, attachment.value);
  return freed.ok ? freed : unlessMiswritten(request, freed.error);
};

function free(request: Request, attachment: Attachment): CniResult<undefined> {
  const { port } = request;
  const entered = enter(request, 'without');
  if (!entered.ok) return unlessNothing(request, attachment, entered.error);
  if (entered.value === 'absent') return ok(undefined);
  const { place } = entered.value;
  const plain = inCni(checkPlain(port, wayToAttachment(place, attachment)));
  if (!plain.ok) return plain;
  const error = detach(port.files, place, attachment);
  return error === undefined ? ok(undefined) : ioError('release the attachment', error);
}

/**
 * With such a configuration, or such names, no ADD gives anything. Where the configuration was spoilt later, the agent frees what its
 * container had.
 */
function unlessMiswritten({ port }: Request, error: CniError): CniResult<undefined> {
  const isNamed = ['CNI_CONTAINERID', 'CNI_IFNAME'].every((name) => (port.env(name) ?? '') !== '');
  const isRefusedName = error.code === errorCode.environment && isNamed;
  if (error.code !== errorCode.config && !isRefusedName) return { ok: false, error };
  port.log(`hedgerow-ipam: DEL released nothing: ${error.msg}: ${error.details}`);
  return ok(undefined);
}

/** Nothing is changed in a run directory that is not safe to use, and nothing needs to be for who has nothing there. */
function unlessNothing(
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
