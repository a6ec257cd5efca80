/**
 * Sends one UDP packet. `getsPortUnreachable` may use only globals, because a separate process in the packet probe's network
 * namespace runs its source text.
 */

/** A packet with `bytes` of payload, and how long to wait for an answer. */
export interface Datagram {
  readonly address: string;
  readonly port: number;
  readonly bytes: number;
  readonly waitMs: number;
}

/** Sends one UDP packet, and resolves to true if the answer is "port unreachable". Never rejects. */
export function getsPortUnreachable({ address, port, bytes, waitMs }: Datagram): Promise<boolean> {
  const type = address.includes(':') ? 'udp6' : 'udp4';
  const socket = process.getBuiltinModule('node:dgram').createSocket(type);
  return new Promise<boolean>((resolve) => {
    socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ECONNREFUSED'));
    socket.on('connect', () => {
      socket.send(Buffer.alloc(bytes));
      setTimeout(resolve, waitMs, false).unref();
    });
    socket.connect(port, address);
  }).finally(() => socket.close());
}
