/** `hedgerow key`: this node's key ahead of its membership, for a list of founders. */
import { existsSync } from 'node:fs';
import { callAgent } from '../../api/index.ts';
import { say } from '../answer.ts';
import { givenToken, tokenOptions } from '../givenToken.ts';
import { keyChangeText } from '../text/admittingText.ts';
import { show } from './ask.ts';
import type { CommandSpec } from './types.ts';

/** Prints the member id that this node has, or will have. */
const key: CommandSpec = {
  usage: 'key',
  help: 'print the member id of this node, and create its key if it has not joined yet; the subcommands manage the pre-shared key',
  options: [],
  async run(context) {
    const { config, io } = context;
    const { keyPath, prepareKey } = await import('../../store/index.ts');
    const { loadKey } = await import('../../identity/keys/index.ts');
    const hasJoined = existsSync(keyPath(config.state));
    const found = hasJoined ? loadKey(keyPath(config.state)) : prepareKey(config.state);
    if (!found.ok) return found;
    if (hasJoined)
      io.err(
        'This node has already joined with this id. "hedgerow rejoin" would create a new one.',
      );
    return say(context, { member: found.value.member }, ({ member }) => member);
  },
};

interface RotateFlags {
  readonly end?: boolean;
  readonly force?: boolean;
}

/** `hedgerow key rotate` */
const keyRotate: CommandSpec = {
  group: 'key',
  usage: 'rotate',
  help: 'distribute a new pre-shared key; members accept the previous key until --end',
  options: [],
  setUp: (command) => {
    command
      .option(
        '--end',
        'retire the previous key; this invalidates older tokens and stolen copies of the key',
      )
      .option('--force', 'with --end: proceed even if some members lack the new key');
  },
  run: (context) => {
    const { end = false, force = false } = context.command.opts<RotateFlags>();
    return show(
      context,
      callAgent(context.config.run, 'POST /v1/key', { end, force }),
      keyChangeText,
    );
  },
};

/** `hedgerow key renew` */
const keyRenew: CommandSpec = {
  group: 'key',
  usage: 'renew [token]',
  help: 'install the current pre-shared key from a new token, on a member that missed a rotation',
  options: [],
  setUp: tokenOptions,
  async run(context) {
    const { config, command, io } = context;
    const token = await givenToken(command, io);
    if (!token.ok) return token;
    const { renewMember } = await import('../../agent/index.ts');
    const renewed = renewMember(config.state, token.value);
    if (!renewed.ok) return renewed;
    const text = renewed.value
      ? 'Added the pre-shared key of the token to this node. Start the agent: it learns from other members which key is current.'
      : 'This node already has the pre-shared key of the token. Nothing was changed.';
    return say(context, { state: config.state, changed: renewed.value }, () => text);
  },
};

/** The commands of this file, in the order of the help. */
export const keyCommands: readonly CommandSpec[] = [key, keyRotate, keyRenew];
