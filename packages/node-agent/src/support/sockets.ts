/** Tells a socket that is served from one that a killed process left. */
import { connect } from 'node:net';

/** True if a process listens on the socket, even one that is too busy to accept. */
export function isSocketListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'EAGAIN'));
  });
}
