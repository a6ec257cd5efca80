/** Monitors a wait of `up` or `down` for the agent. It prints what takes long, and ends a wait that cannot succeed. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { OnWait } from '../../agentCalls.ts';
import { type Host, systemctl } from '../../system/host.ts';

/** An ordinary start or restart takes less than this. */
const noticeDelayMs = 10_000;
/** The interval between two questions to systemd. */
const checkIntervalMs = 2_000;
/** One restart may follow a kill. This many during one wait show that the agent fails to start. */
const maxRestarts = 2;

/** Returns the observer of one wait. It fails with `agent-down` once the service has stopped or keeps failing. */
export function watchAgent(host: Host, nowMs = (): number => performance.now()): OnWait {
  const beganMs = nowMs();
  let checkedMs = beganMs;
  let hasPrintedNotice = false;
  let initialRestartCount: number | undefined;
  return async ({ code, message }) => {
    if (!hasPrintedNotice && nowMs() - beganMs >= noticeDelayMs) {
      host.notify(`waiting: ${code === 'agent-down' ? 'the agent does not answer yet' : message}`);
      hasPrintedNotice = true;
    }
    if (code !== 'agent-down' || nowMs() - checkedMs < checkIntervalMs) return ok(undefined);
    checkedMs = nowMs();
    const { isStopped, restarts } = await serviceState(host);
    initialRestartCount ??= restarts;
    return isStopped || restarts - initialRestartCount >= maxRestarts
      ? serviceStoppedRefusal(host)
      : ok(undefined);
  };
}

async function serviceState(host: Host): Promise<{ isStopped: boolean; restarts: number }> {
  const output = await systemctl(host, 'show', '--property=ActiveState,NRestarts,Job', 'hedgerow');
  const text = output.ok ? String(output.value) : '';
  return {
    isStopped: /^ActiveState=(failed|inactive)$/m.test(text) && !/^Job=\d/m.test(text),
    restarts: Number(/^NRestarts=(\d+)$/m.exec(text)?.[1] ?? 0),
  };
}

async function serviceStoppedRefusal(host: Host): Promise<Result<never>> {
  const log = await host.exec(
    'journalctl',
    ...['--boot', '--quiet', '--lines=1', '--output=cat', '_SYSTEMD_UNIT=hedgerow.service'],
  );
  const lastMessage = log.ok && log.value !== '' ? ` Its last message was: ${log.value}` : '';
  return refuse('agent-down', `The service hedgerow has stopped.${lastMessage}`);
}
