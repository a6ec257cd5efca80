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
} from '@hedgerow/core/internal/claims';
import { probeNetwork } from '../../support/holderNames.ts';

/** Names the abstract socket that stays open while the packet probe of `doctor` with this container id runs. */
export function probeSocket(id: string): string {
  return `\0${probeNetwork}-${id}`;
}

/**
 * Releases the addresses of a packet probe of `doctor`, whose interface must be gone. It skips the cooldown, which
 * would exhaust a small pool and delay `leave`.
 */
export function releaseProbe(files: Files, place: RunPlace, id: string): void {
  const listed = listAttachments(files, place, probeNetwork);
  for (const { attachment, claims } of typeof listed === 'string' ? [] : listed) {
    if (attachment.containerId !== id) continue;
    for (const { claim } of claims) undoClaim(files, place, attachment, claim, { rest: false });
    detach(files, place, attachment);
  }
}

/**
 * Releases the addresses of `doctor`'s packet probes that were killed. The cooldown applies, because the kernel removes
 * their interfaces a moment later.
 */
export async function releaseKilledProbes(files: Files, place: RunPlace): Promise<void> {
  const listed = listAttachments(files, place, probeNetwork);
  for (const { attachment } of typeof listed === 'string' ? [] : listed)
    if (await hasProbeEnded(attachment)) detach(files, place, attachment);
}

/** True if the probe's socket refuses a connection. No other error proves that the probe's process has ended. */
function hasProbeEnded({ containerId }: Attachment): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(probeSocket(containerId), () => {
      socket.destroy();
      resolve(false);
    });
    socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ECONNREFUSED'));
  });
}
