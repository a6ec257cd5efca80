/**
 * Releases the addresses of the namespaces from which `doctor` sends packets. The process that holds such a namespace listens on an
 * abstract socket, which the kernel closes at its death. Unlike a process id, the socket is valid in every PID namespace.
 */
import { connect } from 'node:net';
import {
  type Attachment,
  detach,
  type Files,
  listAttachments,
  type RunPlace,
  undoClaim,
} from '@hedgerow/core/claims';
import { probeNetwork } from '../../support/holderNames.ts';

/** The abstract socket of the probe with this container id. */
export function probeSocket(id: string): string {
  return `\0${probeNetwork}-${id}`;
}

/** Call it only when the probe's interface is gone. There is no cooldown, which would exhaust a small pool and delay `leave`. */
export function releaseProbe(files: Files, place: RunPlace, id: string): void {
  const listed = listAttachments(files, place, probeNetwork);
  for (const { attachment, claims } of typeof listed === 'string' ? [] : listed) {
    if (attachment.containerId !== id) continue;
    for (const { claim } of claims) undoClaim(files, place, attachment, claim, { rest: false });
    detach(files, place, attachment);
  }
}

/** Releases the addresses of killed probes. The cooldown applies, because the kernel removes their interfaces a moment later. */
export async function releaseKilledProbes(files: Files, place: RunPlace): Promise<void> {
  const listed = listAttachments(files, place, probeNetwork);
  for (const { attachment } of typeof listed === 'string' ? [] : listed)
    if (await hasEnded(attachment)) detach(files, place, attachment);
}

/** Only a refused connection proves the end. */
function hasEnded({ containerId }: Attachment): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(probeSocket(containerId), () => {
      socket.destroy();
      resolve(false);
    });
    socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ECONNREFUSED'));
  });
}
