/** `hedgerow key`: this node's key ahead of its membership, for a list of founders. */
import { callAgent } from '../../api/index.ts';
import { keyChangeText } from '../../report/index.ts';
import { say } from '../answer.ts';
import { givenToken, tokenOptions } from '../givenToken.ts';
import { show } from './ask.ts';
import type { CommandSpec } from './types.ts';

/** Prints the member id that this node will have. Asked again, it prints the same. */
export const key: CommandSpec = {
  usage: 'key',
  help: 'make the key of this node ahead of init or join, and print its member id',
  options: [],
  async run(context) {
    const { prepareKey } = await import('../../store/index.ts');
    const prepared = prepareKey(context.config.state);
    if (!prepared.ok) return prepared;
    return say(context, { member: prepared.value.member }, ({ member }) => member);
  },
};

interface RotateFlags {
  readonly end?: boolean;
  readonly force?: boolean;
}

/** `hedgerow key rotate` */
export const keyRotate: CommandSpec = {
  group: 'key',
  usage: 'rotate',
  help: 'give all members a new pre-shared key; the one before is accepted until --end',
  options: [],
  setUp: (command) => {
    command
      .option('--end', 'refuse the key before: old tokens and whoever stole it are shut out')
      .option('--force', 'with --end, also while members do not have the new key');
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
export const keyRenew: CommandSpec = {
  group: 'key',
  usage: 'renew [token]',
  help: 'give a member that was off while the key changed the new one, out of a new token',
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
      ? 'This node has the pre-shared key of the token, beside what it had. Start its agent: others say which one counts.'
      : 'This node had the pre-shared key of the token already. Nothing was changed.';
    return say(context, { state: config.state, changed: renewed.value }, () => text);
  },
};
