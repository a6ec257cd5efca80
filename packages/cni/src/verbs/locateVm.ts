/**
 * Asks the agent where the VM of a KubeVirt launcher pod runs. The plugin asks nothing for other containers, or for
 * a pod's primary interface unless its sticky address moves between nodes.
 */
import {
  type AgentFile,
  type AttachContext,
  agentSocketPath,
  isRunning,
  isStickyAcrossNodes,
  isVmLauncher,
  nameKey,
  namesChangedPath,
  type OpenPool,
  primaryInterface,
  readVmReport,
  removeVmQuery,
  type VmLocation,
  type VmReport,
  wasJustStarted,
  writeVmQuery,
} from '@hedgerow/core/internal/claims';
import type { Port } from '../port.ts';

/** How long an ADD waits for the agent's report on a VM, which usually arrives within 2 s. */
const reportTimeoutMs = 3_000;
/**
 * How long an ADD waits for a VM report if the agent is starting, or still listens on its socket. Such an agent may be
 * connecting to its peers, or short of CPU.
 */
const busyAgentTimeoutMs = 15_000;
const maxPauseMs = 100;

/**
 * Asks the agent where the VM of a KubeVirt launcher pod runs. Returns undefined if the ADD does not need to know.
 * `zonePools` are the network's pools in this node's zone, and `skipped` are its other pools.
 */
export function locateVm(
  port: Port,
  { place, attachment, pod, stickyName }: AttachContext,
  agent: AgentFile | undefined,
  zonePools: readonly OpenPool[],
  skipped: readonly OpenPool[],
): VmLocation | undefined {
  const pools = [...zonePools, ...skipped];
  const isSecondary = attachment.ifname !== primaryInterface;
  const mayMove = stickyName && pools.some(isStickyAcrossNodes);
  if (!pod || !isVmLauncher(pod) || !(isSecondary || mayMove)) return undefined;
  const { files } = port;
  const id = port.randomId();
  const question = { id, key: nameKey(attachment, stickyName ?? pod), vm: pod.slice(0, -5) };
  const readReport = (): VmReport | undefined => {
    writeVmQuery(files, place, question);
    files.mkdir(namesChangedPath(place));
    return readVmReport(files, place, id);
  };
  const isAlive = (): boolean =>
    port.isListening?.(agentSocketPath(place.root)) === true || wasJustStarted(port, place.root);
  let report =
    isRunning(port, agent) || isAlive() ? poll(port, readReport, reportTimeoutMs) : undefined;
  // Wait longer if the agent is alive. Check that after the first wait, because a starting agent writes heartbeats
  // before it listens on its socket.
  if (report === undefined && isAlive())
    report = poll(port, readReport, busyAgentTimeoutMs - reportTimeoutMs);
  removeVmQuery(files, place, id);
  return { ...(report ?? { doubt: 'no-agent', addresses: [] }), skipped, isSecondary };
}

function poll<T>(port: Port, check: () => T | undefined, limitMs: number): T | undefined {
  const deadlineMs = port.nowMs() + limitMs;
  for (let pauseMs = 2; ; pauseMs = Math.min(maxPauseMs, pauseMs * 1.5)) {
    const found = check();
    if (found !== undefined || port.nowMs() >= deadlineMs) return found;
    port.sleepMs(pauseMs);
  }
}
