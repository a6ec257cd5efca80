/** Reports changes to the host's network configuration. The static plugin listens for them: see packages/cni/native/events.c. */
import { type ChildProcess, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { bundledPluginPath } from '../../support/ownPlugin.ts';

/**
 * What a kernel event affects: `routing` is main-table routes and forwarding settings, and `firewall` is nftables and
 * iptables. An event without a scope may have changed anything.
 */
export type ChangeScope = 'routing' | 'firewall';

/** The pause before restarting the process that listens for kernel events, if it had worked before it exited. */
const restartDelayMs = 500;
/** How often to assume that the kernel has changed, while no process can listen for its events. */
const fallbackPollMs = 30_000;
/**
 * The exit status EX_TEMPFAIL. If the plugin exits with any other before its first report, it cannot listen for events.
 */
const tempFailExitCode = 75;

/**
 * Calls `onChange` when links, addresses, routes, policy rules, permanent neighbour or forwarding entries, forwarding settings or
 * firewall rules may have changed, also by the caller's own writes. It also calls it whenever listening begins, because earlier events
 * are lost, and every 30 s where the plugin cannot listen. Never throws, and does not keep the process alive.
 */
export function watchKernelEvents(
  onChange: (scope?: ChangeScope) => void,
  plugin: string | undefined = bundledPluginPath,
): { stop(): void } {
  let program = plugin;
  let listener: ChildProcess | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;

  function fallBack(): void {
    timer = setTimeout(() => {
      listen();
      onChange();
    }, fallbackPollMs).unref();
  }

  function listen(): void {
    listener = program === undefined ? undefined : startListener(program);
    if (listener === undefined) {
      fallBack();
      return;
    }
    let hasReported = false;
    listener.stdout?.on('data', (chunk: Buffer) => {
      const lines = new Set(chunk.toString().trim().split('\n'));
      hasReported ||= lines.has('changed');
      for (const line of lines) {
        if (!hasReported || isStopped) return;
        onChange(line === 'routing' || line === 'firewall' ? line : undefined);
      }
    });
    listener.on('close', (status) => {
      if (isStopped) return;
      if (hasReported) {
        timer = setTimeout(listen, restartDelayMs).unref();
        return;
      }
      if (status !== null && status !== tempFailExitCode) program = undefined;
      fallBack();
    });
  }

  listen();
  return {
    stop(): void {
      isStopped = true;
      clearTimeout(timer);
      listener?.kill('SIGKILL');
    },
  };
}

/**
 * Starts the process that listens for kernel events, or returns undefined if that fails. The process exits by itself
 * when its output pipe is closed.
 */
function startListener(program: string): ChildProcess | undefined {
  try {
    const child = spawn(program, ['watch-kernel'], {
      env: {},
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    child.on('error', () => undefined).unref();
    if (child.stdout instanceof Socket) child.stdout.on('error', () => undefined).unref();
    return child.pid === undefined ? undefined : child;
  } catch {
    // Node throws some spawn errors, such as ENOMEM, instead of emitting them.
    return undefined;
  }
}
