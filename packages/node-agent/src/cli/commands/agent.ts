/** `hedgerow agent`: the daemon, in the foreground, until SIGTERM or SIGINT. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { apiSocketPath, type DiskConfirmation } from '../../api/index.ts';
import { operatorAudience } from '../../member/audience.ts';
import type { Agent, Log } from '../../member/index.ts';
import { nextTurn } from '../../support/turns.ts';
import { isManagedByUpCommand } from '../../support/upHost.ts';
import {
  type Config,
  daemonOptions,
  joinOptions,
  nodeOptions,
  saveRecordedRoutes,
} from '../config/index.ts';
import { checkDiskConfirmation } from '../diskOverride.ts';
import { agentOptions } from '../flagNames.ts';
import { forgottenRefusal, rejoinIfForgotten, waitUntilRejoinable } from '../joining.ts';
import { watchTokenFile } from '../reconnect.ts';
import { startAgentServers } from '../serve.ts';
import type { CommandSpec } from './types.ts';

/** How long the API keeps answering after the node has left, so that `hedgerow leave` can read the result. */
const exitAfterLeaveDelayMs = 2000;

/**
 * The operator's confirmations for a single start of the agent. They exist only as command-line flags, so that no
 * configuration can make them permanent.
 */
interface DiskConfirmationFlags {
  readonly adopt?: boolean;
  readonly alone?: boolean;
}

/** `hedgerow agent` runs the agent in the foreground. It logs to stderr, one JSON object per line. */
export const agentCommand: CommandSpec = {
  usage: 'agent',
  help: 'run the agent of this host in the foreground',
  options: [...joinOptions, ...nodeOptions, ...daemonOptions],
  setUp: (command) => {
    command
      .option(
        '--adopt',
        'confirm that this machine is the only one with this state directory, although its machine ids changed or it counts as a clone',
      )
      .option(
        '--alone',
        'confirm that the state of this host is current, because the hosts that could verify it are permanently off',
      );
  },
  async run(context) {
    const { config, command, io } = context;
    // Load the modules in two turns of the event loop, so that neither turn is long.
    await nextTurn();
    await import('../../member/store/index.ts');
    await nextTurn();
    const [{ startAgent }, { acceptContainerRestart }, { clearSocket }, { createLog }] =
      await Promise.all([
        import('../../entries/startAgent.ts'),
        import('../../containers/containerNode.ts'),
        import('../../support/privateSocket.ts'),
        import('../createLog.ts'),
      ]);
    const { adopt = false, alone = false } = command.opts<DiskConfirmationFlags>();
    const socket = apiSocketPath(config.run);
    // Check for a running agent before writing anything: two agents in one run directory would undo each other's work.
    const socketCleared = await clearSocket(
      socket,
      adopt || alone ? stopServiceAdvice(socket) : undefined,
    );
    if (!socketCleared.ok) return socketCleared;
    const member = await rejoinIfForgotten(config, io);
    if (!member.ok) return member;
    const log = createLog(config.logLevel);
    const routesRecorded = saveRecordedRoutes(config.state, io.env);
    if (!routesRecorded.ok) log.warn({}, routesRecorded.error.message);
    if (config.containerNode === 'on') {
      const accepted = await acceptContainerRestart(
        { stateDir: config.state, runDir: config.run },
        log,
      );
      if (!accepted.ok) return accepted;
    }
    await nextTurn();
    let diskFlags: DiskConfirmationFlags = { adopt, alone };
    let stopped: Promise<string> | undefined;
    // Listen for signals only once, so that none is lost while the node restarts.
    const untilStopped = (): Promise<string> => (stopped ??= io.untilStopped());
    for (;;) {
      const audience = operatorAudience(() => isManagedByUpCommand(config.state));
      const created = await startAgent({ ...agentOptions(config, log), ...diskFlags }, audience);
      if (!created.ok) return created;
      const ended = await runUntilEnd(config, untilStopped, created.value, log);
      if (!ended.ok || ended.value === undefined) return ended;
      const cleared = await clearDiskFlags(config.state);
      if (!cleared.ok) return cleared;
      diskFlags = { [ended.value]: true };
    }
  },
};

/** Lets the next start's override count, even if the previous start had it too. */
async function clearDiskFlags(stateDir: string): Promise<Result<void>> {
  const { openState, storeRecoveryFlags } = await import('../../member/store/index.ts');
  const state = openState(stateDir);
  if (!state.ok) return state;
  const cleared = storeRecoveryFlags(state.value.store, {});
  state.value.store.close();
  return cleared;
}

function stopServiceAdvice(socket: string): string {
  return `Another agent already serves ${socket}. Run "hedgerow confirm-disk" instead. Or stop it ("systemctl stop hedgerow"), and repeat this command. While it runs, follow any steps that "hedgerow status" shows. Then press Ctrl-C and start the agent as usual ("systemctl start hedgerow").`;
}

/** Serves the node until it ends. Returns an override if the operator has confirmed the disk, which needs a new start. */
async function runUntilEnd(
  config: Config,
  untilStopped: () => Promise<string>,
  runningAgent: Agent,
  log: Log,
): Promise<Result<DiskConfirmation | undefined>> {
  const failed = new Promise<Error>((resolve) => runningAgent.on('failed', resolve));
  // Delay the exit, so that a waiting `hedgerow leave` can read the result.
  const leftCluster = new Promise<string>((resolve) =>
    runningAgent.on('left', () => setTimeout(resolve, exitAfterLeaveDelayMs, 'left the cluster')),
  );
  runningAgent.on('ready', () => {
    const { messages } = runningAgent.counts();
    log.info({ afterMs: Math.round(performance.now()), messages }, 'ready to allocate addresses');
    // This event tells the bundle's loader, scripts/build/start.mjs, to write its code cache.
    (process as NodeJS.EventEmitter).emit('hedgerow:started');
  });
  const readyToRejoin = waitUntilRejoinable(runningAgent, config);
  let restartWith: (override: DiskConfirmation) => void;
  const diskConfirmed = new Promise<DiskConfirmation>((resolve) => {
    restartWith = resolve;
  });
  const daemon = {
    ...runningAgent,
    confirmDisk(override: DiskConfirmation) {
      const confirmationCheck = checkDiskConfirmation(runningAgent.status(), override);
      if (!confirmationCheck.ok) return confirmationCheck;
      log.warn({ override }, 'an operator confirmed the disk, so the agent restarts');
      restartWith(override);
      return ok({});
    },
  };
  const stopWatching = config.rejoin ? watchTokenFile(runningAgent, config.rejoin, log) : undefined;
  const servers = await startAgentServers(config, daemon, log);
  if (!servers.ok) {
    stopWatching?.();
    await runningAgent.stop();
    return servers;
  }
  log.info({ member: runningAgent.member, listening: runningAgent.listening }, 'running');
  const reason = await Promise.race([
    untilStopped(),
    failed,
    leftCluster,
    readyToRejoin,
    diskConfirmed,
  ]);
  log.info({ reason: String(reason) }, 'stopping');
  stopWatching?.();
  await Promise.all(servers.value.map((server) => server.close()));
  await runningAgent.stop();
  if (reason === 'forgotten') return forgottenRefusal;
  if (reason === 'adopt' || reason === 'alone') return ok(reason);
  if (typeof reason === 'string') return ok(undefined);
  return refuse('failed', `The agent stopped after an internal failure: ${reason.message}`);
}
