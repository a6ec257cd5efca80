/** Opens this boot's run directory and reads `agent.json`, for every verb. */
import { ok } from '@hedgerow/core';
import type { Prefix } from '@hedgerow/core/address';
import {
  type AgentFile,
  findPlace,
  hasNewerLayout,
  isRunning,
  libraryMarkerPath,
  type RunPlace,
  readAgent,
  startAgentAdvice,
  startWaitMs,
  usableBlocksOf,
  wasJustStarted,
} from '@hedgerow/core/internal/claims';
import { type CniResult, cniError, type errorCode } from '../contract/errors.ts';
import { readRunDir } from '../contract/input.ts';
import { toCniResult } from '../runDirectory.ts';
import type { Request } from './request.ts';

/** The run directory as a verb finds it. */
export interface OpenedRunDir {
  readonly place: RunPlace;
  /** The content of `agent.json`. Undefined if the file is missing, or is unreadable and the verb does not need it. */
  readonly agent: AgentFile | undefined;
}

/**
 * Opens the run directory, or returns `absent`. Refuses another layout version, which may store claims elsewhere. A
 * caller that only releases addresses sets `agentFile` to `without`, which also accepts older layouts and an unreadable
 * `agent.json`.
 */
export function openRunDir(
  { port, config }: Pick<Request, 'port' | 'config'>,
  agentFile: 'needed' | 'without' = 'needed',
): CniResult<OpenedRunDir | 'absent'> {
  const root = readRunDir(config);
  if (!root.ok) return root;
  const place = findPlace(port, root.value);
  if (!place.ok) return toCniResult(place);
  if (place.value === 'absent') return ok(place.value);
  const agent = readAgent(port, place.value);
  const needsAgentFile =
    agentFile === 'needed' || (!agent.ok && hasNewerLayout(port.files, root.value));
  if (!agent.ok && needsAgentFile) return toCniResult(agent);
  const agentFileIfAny = agent.ok ? agent.value : undefined;
  return ok({ place: place.value, agent: agentFileIfAny });
}

/** The run directory of a node that may allocate. `onlyBlocks` is set if it may use only its pinned blocks. */
interface ReadyRunDir extends OpenedRunDir {
  readonly waitedMs: number;
  readonly onlyBlocks: readonly Prefix[] | undefined;
}

const pollIntervalMs = 20;

/** The error codes to report if no agent has run on this boot (`neverStarted`), or if it has been silent for too long. */
interface AgentErrorCodes {
  readonly neverStarted: keyof typeof errorCode;
  readonly agentSilent: keyof typeof errorCode;
}

/**
 * `openRunDir` for verbs that need addresses: the run directory must exist, and the agent must have confirmed its blocks.
 * Waits up to `waitMs` for a running agent to confirm them, as when a container starts right after the agent's first
 * start on a machine that has been up for days. With `mayExtendWait`, it waits longer for an agent that systemd has just started.
 */
export function openReadyRunDir(
  request: Request,
  { neverStarted, agentSilent }: AgentErrorCodes,
  waitMs = 0,
  mayExtendWait = false,
): CniResult<ReadyRunDir> {
  const { port, config } = request;
  const deadlineMs = request.startedAtMs + (mayExtendWait ? startWaitMs : waitMs);
  for (let waitedMs = 0; ; waitedMs += pollIntervalMs) {
    const runDir = openRunDir(request);
    if (!runDir.ok) return runDir;
    if (runDir.value === 'absent') {
      const root = readRunDir(config);
      if (!root.ok) return root;
      const details = `${root.value} does not exist; ${startAgentAdvice}, or set ipam.runDir to the agent's --run`;
      return cniError(neverStarted, 'the agent has not been started', details);
    }
    const { agent, place } = runDir.value;
    const marker = agent ? 'ENOENT' : port.files.readText(libraryMarkerPath(place.root), 64);
    if (typeof marker !== 'string')
      return cniError(
        neverStarted === 'tryAgain' ? 'config' : neverStarted,
        `${place.root} belongs to a program that uses openRanges or openIpam, which serve no containers`,
        `embed an agent with createAgent and set ipam.runDir to its runDir${marker.text === 'peer\n' ? ', or give a range to host-local' : ''}`,
      );
    const usableBlocks = usableBlocksOf(port, agent);
    const isReady = usableBlocks.ok && agent?.wasReady;
    const isStarting = !isReady && port.nowMs() < deadlineMs && wasJustStarted(port, place.root);
    if (!isStarting) {
      // With `mayExtendWait`, do not count the wait for the agent, so that the ADD still has time to wait for a block.
      if (usableBlocks.ok)
        return ok({
          ...runDir.value,
          waitedMs: mayExtendWait ? 0 : waitedMs,
          onlyBlocks: usableBlocks.value,
        });
      if (waitedMs >= waitMs || !isRunning(port, agent))
        return toCniResult(usableBlocks, { 'not-started': neverStarted, silent: agentSilent });
    }
    port.sleepMs(pollIntervalMs);
  }
}
