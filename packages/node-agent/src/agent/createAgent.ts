/**
 * One live node: the reducer in its shell, the database, the network, the run directory and the
 * routes. What was stored before something was sent or used stays true over crashes at any point.
 */
import { ok, type Result } from '@hedgerow/core';
import type { Agent, AgentOptions } from '../contract/agent.ts';
import { endAddNotes } from '../rundir/index.ts';
import { openState } from '../store/index.ts';
import { obeyLeave } from './operations/departures.ts';
import { agentHandle } from './operations/handle.ts';
import { hearRevocation, repeatKeys } from './operations/members.ts';
import { answerLook } from './operations/migratingMembers.ts';
import { watchStrays } from './operations/strays.ts';
import { assemble, placeOf } from './runtime/assemble.ts';
import { checkNotLeft, lastWords } from './runtime/memberEnd.ts';
import { createOutlet } from './runtime/outlet.ts';
import type { Parts } from './runtime/parts.ts';
import { checkAgentOptions } from './setup/checkOptions.ts';
import { startOf } from './setup/start.ts';
import { aboutOf } from './status/about.ts';
import { alarmsToTell } from './status/nodes.ts';
import { startAnnouncing } from './tasks/announcing.ts';
import { greet, portsOf } from './tasks/effects.ts';
import { watchIsolation, watchUnreachable } from './tasks/forgetAfter.ts';
import { watchNames } from './tasks/names.ts';
import { createOwnerHints } from './tasks/ownerHints.ts';
import { probeHoldDowns } from './tasks/probeHoldDowns.ts';
import { createTelling } from './tasks/telling.ts';
import { watchHost } from './tasks/watchHost.ts';
import { watchKernel } from './tasks/watchKernel.ts';
import { watchLan } from './tasks/watchLan.ts';
import { watchHeld } from './tasks/watchMigrations.ts';

/** Each starts after the reducer, and returns the function that stops it. */
const watches = [
  startAnnouncing,
  watchHeld,
  watchStrays,
  watchUnreachable,
  watchIsolation,
  probeHoldDowns,
  repeatKeys,
];

/**
 * Opens the state directory, starts the agent and connects to the cluster. A refusal leaves nothing running. Codes: `bad-option`,
 * `relative-path`, `state-...`, `storage-...`, `key-...`, `run-directory`, `left`, and the codes for a failure to listen.
 */
export async function createAgent(options: AgentOptions): Promise<Result<Agent>> {
  const checked = checkAgentOptions(options);
  if (!checked.ok) return checked;
  const state = openState(options.stateDir);
  if (!state.ok) return state;
  const assembled = await assemble(options, state.value);
  if (!assembled.ok) {
    state.value.store.close();
    return assembled;
  }
  const parts = assembled.value;
  const able = checkNotLeft(parts);
  if (!able.ok) await parts.routes?.remove();
  const start = able.ok ? startOf(parts) : able;
  if (!start.ok) {
    await stopParts(parts, start.error.message);
    return start;
  }
  await watchKernel(parts);
  const listening = await parts.transport.start();
  const found = listening.ok ? parts.runDirectory.found() : listening;
  if (!found.ok) {
    await stopParts(parts, found.error.message);
    return found;
  }
  const outlet = createOutlet(parts.events);
  const telling = createTelling(parts);
  const hints = createOwnerHints(parts);
  for (const event of ['ownership', 'members'] as const) parts.events.on(event, hints.changed);
  parts.about = () => aboutOf(parts);
  parts.alarms = () => alarmsToTell(parts);
  parts.answerLook = () => answerLook(parts);
  parts.obey = (told) => void (hearRevocation(parts, told) || obeyLeave(parts, told));
  const lan = watchLan(parts);
  const names = watchNames(parts);
  parts.shell.connect(portsOf(parts, telling, lan, names, hints.look));
  hints.changed();
  greet(parts, start.value, found.value);
  names.look();
  const watch = watchHost(parts);
  const stops = watches.map((begin) => begin(parts));
  outlet.open();
  return ok(
    agentHandle(parts, outlet, async () => {
      for (const stop of stops) stop();
      telling.stop();
      hints.stop();
      names.stop();
      watch.stop();
      lan.stop();
      await stopParts(parts, lastWords(parts));
    }),
  );
}

/** `why`: what plugins that find nothing tell then. */
async function stopParts(parts: Parts, why?: string): Promise<void> {
  const { shell, transport, routes, runDirectory, lateStore, votes, state } = parts;
  // Guardians that are told need not wait until they believe the next start.
  shell.dispatch({ type: 'stopping' });
  shell.stop();
  parts.kernel.stop();
  runDirectory.stop(why);
  endAddNotes(placeOf(parts));
  await routes?.stop();
  await transport.stop();
  lateStore.flush();
  votes.save();
  state.store.close();
}
