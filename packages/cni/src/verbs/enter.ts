/** Opens this boot's run directory and reads `agent.json`, for every verb. */
import { ok } from '@hedgerow/core';
import type { Prefix } from '@hedgerow/core/address';
import {
  type AgentFile,
  findPlace,
  isRunning,
  type RunPlace,
  readAgent,
} from '@hedgerow/core/claims';
import { usableBlocksOf } from '@hedgerow/core/internal/allocation';
import { hasNewerLayout } from '@hedgerow/core/internal/layouts';
import { startWaitMs, wasJustStarted } from '@hedgerow/core/internal/noSpace';
import { type CniResult, cniError, type errorCode } from '../contract/errors.ts';
import { readRunDir } from '../contract/input.ts';
import { inCni } from '../runDirectory.ts';
import type { Request } from './request.ts';

/** The run directory as a verb finds it. */
export interface Entered {
  readonly place: RunPlace;
  /** The content of `agent.json`. Undefined if the file is missing, or is unreadable and the verb does not need it. */
  readonly agent: AgentFile | undefined;
}

/**
 * Opens the run directory, or returns `absent`. Refuses another layout version, which may store claims elsewhere. A
 * caller that only releases addresses sets `agentFile` to `without`, which also accepts older layouts and an unreadable
 * `agent.json`.
 */
export function enter(
  { port, config }: Pick<Request, 'port' | 'config'>,
  agentFile: 'needed' | 'without' = 'needed',
): CniResult<Entered | 'absent'> {
  const root = readRunDir(config);
  if (!root.ok) return root;
  const place = findPlace(port, root.value);
  if (!place.ok) return inCni(place);
  if (place.value === 'absent') return ok(place.value);
  const agent = readAgent(port, place.value);
  const isNeeded = agentFile === 'needed' || (!agent.ok && hasNewerLayout(port.files, root.value));
  if (!agent.ok && isNeeded) return inCni(agent);
  const found = agent.ok ? agent.value : undefined;
  return ok({ place: place.value, agent: found });
}

/** The run directory of a node that may allocate. `onlyBlocks` is set if it may use only its pinned blocks. */
interface Served extends Entered {
  readonly waitedMs: number;
  readonly onlyBlocks: readonly Prefix[] | undefined;
}

const pauseMs = 20;

/** The error codes to report if no agent has run on this boot (`never`), or if it has been silent for too long. */
interface AgentErrorCodes {
  readonly never: keyof typeof errorCode;
  readonly silent: keyof typeof errorCode;
}

/**
 * `enter` for verbs that need addresses: the run directory must exist, and the agent must have confirmed its blocks.
 * Waits up to `waitMs` for a running agent to confirm them, as when a container starts right after the agent's first
 * start on a machine that has been up for days. With `mayExtend`, it waits longer for an agent that systemd has just started.
 */
export function enterServed(
  request: Request,
  { never, silent }: AgentErrorCodes,
  waitMs = 0,
  mayExtend = false,
): CniResult<Served> {
  const { port, config } = request;
  const untilMs = request.beganMs + (mayExtend ? startWaitMs : waitMs);
  for (let waitedMs = 0; ; waitedMs += pauseMs) {
    const entered = enter(request);
    if (!entered.ok) return entered;
    if (entered.value === 'absent') {
      const root = readRunDir(config);
      if (!root.ok) return root;
      const details = `${root.value} does not exist; start it with \`hedgerow agent\`, or set ipam.runDir to the agent's --run`;
      return cniError(never, 'the agent has not been started', details);
    }
    const { agent, place } = entered.value;
    const usable = usableBlocksOf(port, agent);
    const isServed = usable.ok && agent?.wasReady;
    const isStarting = !isServed && port.nowMs() < untilMs && wasJustStarted(port, place.root);
    if (!isStarting) {
      // With `mayExtend`, do not count the wait for the agent, so that the ADD still has time to wait for a block.
      if (usable.ok)
        return ok({
          ...entered.value,
          waitedMs: mayExtend ? 0 : waitedMs,
          onlyBlocks: usable.value,
        });
      if (waitedMs >= waitMs || !isRunning(port, agent))
        return inCni(usable, { 'not-started': never, silent });
    }
    port.sleepMs(pauseMs);
  }
}
