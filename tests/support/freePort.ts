// Finds loopback ports that are free, and stay free until the test uses them.

import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';

/** Below the range from which systems take ports for outgoing connections, any of which could come first. */
const firstPort = 12_000;
const endPort = 32_000;

/** A TCP port that is this process's own among all that ask here, for as long as the process lives. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(firstPort, endPort);
    if ((await reserve(port)) && (await isFree(port))) return port;
  }
}

/**
 * Minutes can pass between the check of a port and its use, and parallel tests search too. The unused UDP port of the
 * same number therefore serves as a lock, which the kernel releases when the process ends.
 */
function reserve(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    socket.once('error', () => resolve(false));
    socket.bind({ port, address: '127.0.0.1', exclusive: true }, () => {
      socket.unref();
      resolve(true);
    });
  });
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
