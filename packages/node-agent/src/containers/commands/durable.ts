/** `hedgerow addr add` and `addr rm`: durable allocations. */

import { refuse } from '@hedgerow/core';
import { agentSocketPath, startWaitMs, wasJustStarted } from '@hedgerow/core/internal/claims';
import { callAgent } from '../../api/index.ts';
import { printAnswer } from '../../cli/agentCalls.ts';
import type { CommandSpec } from '../../cli/commands/types.ts';
import { collectRepeatedFlag } from '../../cli/options.ts';
import type { DurableAllocation } from '../../contract/durable.ts';
import { isSocketListening } from '../../support/sockets.ts';
import { waitUntil } from '../../support/waitUntil.ts';
import { nodeHost } from '../allocator/context.ts';
import { blockAvailability } from '../blockAvailability.ts';

/**
 * The refusal of a durable name with U+FFFD. Node replaces invalid bytes in arguments with that character, so different
 * names would become one.
 */
const notUtf8Refusal = refuse(
  'bad-name',
  'The name is not valid UTF-8, or contains U+FFFD. Use another.',
);

/** Waits for an agent that systemd has just started, because scripts request their addresses at boot. */
async function waitForAgentStart(runDir: string): Promise<void> {
  const isUp = async (): Promise<boolean> =>
    blockAvailability(runDir) !== 'none' && isSocketListening(agentSocketPath(runDir));
  await waitUntil(() => !wasJustStarted(nodeHost, runDir) || isUp(), {
    timeoutMs: startWaitMs,
    intervalMs: 100,
  });
}

interface AddFlags {
  readonly pool?: string[];
  readonly address?: string[];
  readonly fallback?: string[];
  readonly adopt?: boolean;
}

const addrAddCommand: CommandSpec = {
  group: 'addr',
  usage: 'add <name>',
  help: 'allocate a durable address, which the name keeps through reboots; safe to repeat',
  setUp: (command) => {
    command
      .option(
        '--pool <name>',
        'the pool, "default" if omitted; repeat it for one address of each',
        collectRepeatedFlag,
      )
      .option(
        '--address <address>',
        'request this address; at most one for each pool',
        collectRepeatedFlag,
      )
      .option(
        '--fallback <name>',
        'use this pool if the first one has no free address; repeatable',
        collectRepeatedFlag,
      )
      .option('--adopt', 'confirm that the named device already uses the requested address');
  },
  run: async (context) => {
    if (context.command.args[0]?.includes('\ufffd')) return notUtf8Refusal;
    const { pool = ['default'], address, fallback, adopt } = context.command.opts<AddFlags>();
    const fallbackPools = fallback && { [pool[0] ?? '']: fallback };
    const body = {
      name: context.command.args[0] ?? '',
      pools: pool,
      requested: address,
      fallbackPools,
      adopt,
    };
    await waitForAgentStart(context.config.run);
    return printAnswer(
      context,
      callAgent(context.config.run, 'POST /v1/durable', body),
      (allocations) => allocations.map((each) => each.address).join('\n'),
    );
  },
};

const addrRmCommand: CommandSpec = {
  group: 'addr',
  usage: 'rm [name]',
  help: "release a name's durable addresses on this host and in durable=only pools",
  setUp: (command) => {
    command
      .option(
        '--pool <name>',
        'release only the address of this pool; repeatable',
        collectRepeatedFlag,
      )
      .option('--address <address>', 'release only this address; the name is then optional');
  },
  run: async (context) => {
    if (context.command.args[0]?.includes('\ufffd')) return notUtf8Refusal;
    const { pool, address } = context.command.opts<{ pool?: string[]; address?: string }>();
    const body = { name: context.command.args[0], pools: pool, address };
    const released = callAgent(context.config.run, 'POST /v1/durable/release', body);
    return printAnswer(context, released, releasedText);
  },
};

function releasedText(allocations: readonly DurableAllocation[]): string {
  if (allocations.length === 0)
    return 'nothing was released: this host has no such durable address';
  return allocations.map(({ address, pool }) => `released ${address} of pool ${pool}`).join('\n');
}

/** The commands of this file, in the order of the help. */
export const durableCommands: readonly CommandSpec[] = [addrAddCommand, addrRmCommand];
