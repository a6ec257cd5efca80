// `hedgerow confirm-disk`: the operator confirms a state directory that the agent takes for a copy.
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Result, refuse } from '@hedgerow/core';
import { callAgent, type DiskConfirmation } from '../../api/index.ts';
import { waitUntil } from '../../support/waitUntil.ts';
import { awaitsPeers, neededDiskConfirmation } from '../diskOverride.ts';
import { confirm, printResult } from '../output.ts';
import type { CommandSpec } from './types.ts';

/** How long the command waits for the restarted node to answer, and how often it asks. Milliseconds. */
const [restartTimeoutMs, pollIntervalMs] = [120_000, 250];

const confirmationPrompts: Readonly<Record<DiskConfirmation, string>> = {
  adopt: [
    'This state directory may be a copy from another machine. You confirm that no other machine runs with it, or ever will.',
    'If one does, both allocate the same addresses.',
  ].join('\n'),
  alone: [
    'Other hosts must confirm that this state directory is current, so start them if you can.',
    'You confirm that they cannot, and that this is the latest and only copy. An older copy allocates addresses that are in use,',
    'such as those of hosts that joined after it was made.',
  ].join('\n'),
};

/** Replaces the prompt of `alone` once the other hosts have confirmed what they can. */
const durablePrompt =
  'You confirm that "hedgerow addr ls" lists every durable address that this host has allocated. It may allocate a missing one again.';

/** `hedgerow confirm-disk` asks for confirmation, and has the running agent restart its node with the override. */
export const confirmDisk: CommandSpec = {
  usage: 'confirm-disk',
  help: "confirm that this is the only copy of the host's state, after a move or a new machine id",
  setUp: (command) => {
    command.option('--yes', 'do not ask for confirmation');
  },
  async run(context) {
    const { command, config, io } = context;
    const status = await callAgent(config.run, 'GET /v1/status');
    if (!status.ok) return status;
    const neededKind = neededDiskConfirmation(status.value);
    if (!neededKind.ok) return neededKind;
    const override = neededKind.value;
    if (override === undefined)
      return printResult(
        context,
        { confirmed: false },
        () => 'This disk needs no confirmation; nothing was changed.',
      );
    const isForDurable = override === 'alone' && !awaitsPeers(status.value);
    io.err(isForDurable ? durablePrompt : confirmationPrompts[override]);
    if (!command.opts<{ yes?: boolean }>().yes) {
      const confirmation = await confirm(io, 'confirm-disk');
      if (!confirmation.ok) return confirmation;
    }
    const confirmed = await callAgent(config.run, 'POST /v1/disk/confirm', { override });
    if (!confirmed.ok) return confirmed;
    const restarted = await waitForRestart(config.run);
    if (!restarted.ok) return restarted;
    return printResult(
      context,
      { confirmed: true },
      () => 'The disk is confirmed, and the agent has restarted. Check it with "hedgerow status".',
    );
  },
};

/** Waits until the API answers again. The agent closes it as soon as it has accepted the confirmation. */
async function waitForRestart(runDir: string): Promise<Result<void>> {
  await sleep(pollIntervalMs);
  const isAnswering = async (): Promise<boolean> => (await callAgent(runDir, 'GET /v1/status')).ok;
  if (await waitUntil(isAnswering, { timeoutMs: restartTimeoutMs, intervalMs: pollIntervalMs }))
    return ok(undefined);
  return refuse(
    'timeout',
    'The agent has not restarted after the confirmation. Read its log: "journalctl -u hedgerow".',
  );
}
