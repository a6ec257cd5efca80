/** `hedgerow addr`: the addresses of this node, one by one. */
import { callAgent } from '../../api/index.ts';
import {
  addressesText,
  addressText,
  droppedNameText,
  gcText,
  releaseText,
} from '../text/addressText.ts';
import { show } from './ask.ts';
import type { CommandSpec } from './types.ts';

const group = 'addr';

/** `hedgerow addr ls` */
const addrLs: CommandSpec = {
  group,
  usage: 'ls',
  help: 'list the addresses allocated on this node',
  options: [],
  run: (context) =>
    show(context, callAgent(context.config.run, 'GET /v1/addresses'), addressesText),
};

/** `hedgerow addr show` */
const addrShow: CommandSpec = {
  group,
  usage: 'show <address>',
  help: 'show an address: its container, its allocation time and the node that owns it',
  options: [],
  run: (context) => {
    const address = context.command.args[0] ?? '';
    return show(
      context,
      callAgent(context.config.run, 'GET /v1/address', { address }),
      addressText,
    );
  },
};

/** `hedgerow addr release` */
const addrRelease: CommandSpec = {
  group,
  usage: 'release <address>',
  help: 'release an address whose container is gone',
  options: [],
  setUp: (command) => {
    command.option(
      '--force',
      'release it even if its container may still use it; this can duplicate the address',
    );
  },
  run: (context) => {
    const { force = false } = context.command.opts<{ force?: boolean }>();
    const body = { address: context.command.args[0] ?? '', force };
    return show(
      context,
      callAgent(context.config.run, 'POST /v1/address/release', body),
      releaseText,
    );
  },
};

/** `hedgerow addr drop-name` */
const addrDropName: CommandSpec = {
  group,
  usage: 'drop-name <address>',
  help: "stop keeping an address for the sticky name that it follows; the name's next container gets another one",
  options: [],
  run: (context) => {
    const body = { address: context.command.args[0] ?? '' };
    return show(
      context,
      callAgent(context.config.run, 'POST /v1/address/drop-name', body),
      droppedNameText,
    );
  },
};

/** `hedgerow addr gc` */
const addrGc: CommandSpec = {
  group,
  usage: 'gc',
  help: 'find and release the addresses of containers that are gone',
  options: [],
  setUp: (command) => {
    command.option(
      '--dry-run',
      'only show what would be released, and why other addresses would be kept',
    );
  },
  run: (context) => {
    const { dryRun = false } = context.command.opts<{ dryRun?: boolean }>();
    return show(context, callAgent(context.config.run, 'POST /v1/gc', { dryRun }), gcText);
  },
};

/** The commands of this file, in the order of the help. */
export const addrCommands: readonly CommandSpec[] = [
  addrLs,
  addrShow,
  addrRelease,
  addrDropName,
  addrGc,
];
