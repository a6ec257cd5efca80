/** A network namespace without a name or a mount. It ends with this process, even after a kill, and its interfaces end with it. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { ok, type Result, refuse } from '@hedgerow/core';
import { searchPath } from '../../../cli/system/host.ts';
import { probeSocket } from '../../../containers/leaks/index.ts';
import { runProgram } from '../../../support/programs.ts';
import { type Datagram, getsPortUnreachable } from './datagram.ts';

/** A place from which packets are sent: the host, or a probe's namespace. */
export interface ProbeOrigin {
  /** Runs a program of the host in this network namespace, and returns its output. */
  exec(command: readonly string[], input?: string): Promise<Result<string>>;
  /** Sends a UDP packet from this network namespace. True if the answer is "port unreachable". */
  isRefused(datagram: Datagram): Promise<boolean>;
}

/** The temporary network namespace of one packet probe. */
export interface ProbeNamespace extends ProbeOrigin {
  /** The container id under which the namespace's addresses are allocated. */
  readonly id: string;
  readonly pid: number;
  close(): void;
}

/** Probes also run this Node, which may need the libraries that the launcher has named. */
const env = { PATH: searchPath, LD_LIBRARY_PATH: process.env['LD_LIBRARY_PATH'] };

/** The host's own network namespace. */
export const hostNamespace: ProbeOrigin = {
  async exec([program = '', ...args], input = '') {
    const options = { env, timeout: 30_000, input };
    const { error, stdout, stderr } = await runProgram(program, args, options);
    return error === null ? ok(stdout) : refuse('failed', stderr.trim() || error.message.trim());
  },
  isRefused: getsPortUnreachable,
};

/** This program holds the namespace and the probe's abstract socket. It also sends the datagrams, because Node cannot enter a namespace. */
const namespaceHolderScript = `
process.on('disconnect', () => process.exit());
process.on('message', async ({ serial, datagram }) => {
  process.send({ serial, answer: datagram && (await (${getsPortUnreachable})(datagram)) });
});`;

/** Creates a network namespace for the packet probe, or rejects. It needs root and `unshare`. */
export async function openNamespace(): Promise<ProbeNamespace> {
  const id = randomBytes(5).toString('hex');
  const server = createServer().listen(probeSocket(id));
  await once(server, 'listening');
  const holder = spawn('unshare', ['--net', process.execPath, '-e', namespaceHolderScript], {
    env,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  const request = createRequestSender(holder);
  await request({}, server).finally(() => server.close());
  const pid = Number(holder.pid);
  return {
    id,
    pid,
    exec: (command, input) =>
      hostNamespace.exec(['nsenter', `--net=/proc/${pid}/ns/net`, ...command], input),
    isRefused: async (datagram) => (await request({ datagram })) === true,
    close: () => holder.kill('SIGKILL'),
  };
}

/**
 * Returns a function that sends a request to the process that holds the probe's namespace. Each call resolves to the
 * answer, or rejects if that process has ended.
 */
function createRequestSender(
  holder: ChildProcess,
): (message: object, server?: Server) => Promise<unknown> {
  const replies: ((answer: unknown) => void)[] = [];
  holder.on('message', ({ serial: requestId, answer }: { serial: number; answer: unknown }) =>
    replies[requestId]?.(answer),
  );
  const holderExited = new Promise((_, reject) => {
    holder.on('error', reject);
    holder.on('exit', () => reject(new Error('"unshare --net" failed or was killed')));
  });
  return (message, server) => {
    const reply = new Promise((resolve) => {
      const requestId = replies.push(resolve) - 1;
      holder.send({ ...message, serial: requestId }, server);
    });
    return Promise.race([reply, holderExited]);
  };
}
