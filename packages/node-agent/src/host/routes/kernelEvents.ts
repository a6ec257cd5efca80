/** Reports changes to the host's network configuration. The static plugin listens for them: see scripts/plugin/events.c. */
import { type ChildProcess, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { ownPlugin } from '../../support/ownPlugin.ts';

/** Limits a change to main-table routes and forwarding settings, or to nftables and iptables. Without one, anything may have changed. */
export type ChangeScope = 'routing' | 'firewall';

/** The pause before a listener that worked is started again. */
const restartMs = 500;
/** How often a change is assumed while no listener works. */
const fallbackMs = 30_000;
/** EX_TEMPFAIL. A plugin that exits with another status before its first report has no listener. */
const temporaryFailure = 75;

/**
 * Calls `onChange` when links, addresses, routes, policy rules, permanent neighbour or forwarding entries, forwarding settings or
 * firewall rules may have changed, also by the caller's own writes. It also calls it whenever listening begins, because earlier events
 * are lost, and every 30 s where the plugin cannot listen. Never throws, and does not keep the process alive.
 */
export function watchKernelEvents(
  onChange: (scope?: ChangeScope) => void,
  plugin: string | undefined = ownPlugin,
): { stop(): void } {
  let program = plugin;
  let listener: ChildProcess | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;

  function fallBack(): void {
    timer = setTimeout(() => {
      listen();
      onChange();
    }, fallbackMs).unref();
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
        timer = setTimeout(listen, restartMs).unref();
        return;
      }
      if (status !== null && status !== temporaryFailure) program = undefined;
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

/** Undefined if the process cannot be started. It exits by itself when this process closes its output. */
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
    // Node throws some errors, such as ENOMEM, and emits the others.
    return undefined;
  }
}
