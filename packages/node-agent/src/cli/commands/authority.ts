/** `hedgerow authority`: the keys that say who is a member. */
import { type Result, refuse } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import { twoKeysWarning } from '../../contract/advice.ts';
import { orUnchanged, say } from '../answer.ts';
import { authorityOf, publish, withAuthorityKey } from '../authority.ts';
import { newPassphrase, passphraseOf, passphraseOption } from '../passphrase.ts';
import { authoritiesText, votedText } from '../text/admittingText.ts';
import { show } from './ask.ts';
import type { CommandSpec } from './types.ts';

const group = 'authority';

const needsFile = refuse(
  'usage',
  'This command writes a key file, so it needs a path instead of -. It needs no agent: run it where the key is kept.',
);

/** `hedgerow authority ls` */
const authorityLs: CommandSpec = {
  group,
  usage: 'ls',
  help: 'list the authority keys, and how many members depend on each for their admission',
  options: [],
  run: (context) =>
    show(context, callAgent(context.config.run, 'GET /v1/authorities'), authoritiesText),
};

/** `hedgerow authority create` */
const authorityCreate: CommandSpec = {
  group,
  usage: 'create <file>',
  help: 'create an authority key and print its public key; `authority set` activates it',
  options: [],
  async run(context) {
    if (context.command.args[0] === '-') return needsFile;
    const { createKey, writeKey } = await import('../../identity/keys/index.ts');
    const key = createKey();
    const written = writeKey(context.command.args[0] ?? '', key);
    return written.ok ? say(context, { key: key.member }, (made) => made.key) : written;
  },
};

/** `hedgerow authority seal` */
const authoritySeal: CommandSpec = {
  group,
  usage: 'seal <file>',
  help: 'encrypt an authority key with a passphrase, or change its passphrase',
  options: [],
  setUp: (command) => {
    passphraseOption(command);
    command.option(
      '--new-passphrase-file <file>',
      'read the new passphrase from the first line of this file',
    );
  },
  async run(context) {
    const path = context.command.args[0] ?? '';
    if (path === '-') return needsFile;
    const { loadAuthorityKey, sealKey } = await import('../../identity/keys/index.ts');
    const former = await passphraseOf(context, path);
    if (!former.ok) return former;
    const key = loadAuthorityKey(path, former.value);
    if (!key.ok) return key;
    const passphrase = await newPassphrase(context);
    if (!passphrase.ok) return passphrase;
    const sealed = sealKey(path, key.value, passphrase.value);
    if (!sealed.ok) return sealed;
    return say(
      context,
      { key: key.value.member, file: path },
      ({ file }) => `${file} is now encrypted. The key cannot be recovered without the passphrase.`,
    );
  },
};

/** `hedgerow authority set` */
const authoritySet: CommandSpec = {
  group,
  usage: 'set <key...>',
  help: 'vote to replace the authorities with these keys; a majority of the current authorities must vote',
  options: [],
  setUp: (command) =>
    withAuthorityKey(
      command,
      'key of the authority that votes (default: authority.key in the state directory)',
    ),
  async run(context): Promise<Result<unknown>> {
    const { config, command } = context;
    const signer = await authorityOf(context);
    if (!signer.ok) return signer;
    const voter = signer.value.member;
    const query = { keys: command.args.join(','), voter };
    const plan = await callAgent(config.run, 'GET /v1/authorities/vote', query);
    if (!plan.ok) return orUnchanged(context, plan);
    const { signAdmission, signAuthorities, signProperties, signRevocation, signRuling } =
      await import('@hedgerow/core/entries');
    const { vote, admissions, revocations, properties, rulings } = plan.value;
    const published = await publish(config, [
      ...admissions.map((body) => signAdmission(signer.value, body)),
      ...revocations.map((body) => signRevocation(signer.value, body)),
      ...properties.map((body) => signProperties(signer.value, body)),
      ...rulings.map((body) => signRuling(signer.value, body)),
      signAuthorities(signer.value, vote),
    ]);
    if (!published.ok) return published;
    if (vote.authorities.length === 2) context.io.err(`warning: ${twoKeysWarning}.`);
    return say(context, plan.value, (told) => votedText(told, voter));
  },
};

/** The commands of this file, in the order of the help. */
export const authorityCommands: readonly CommandSpec[] = [
  authorityLs,
  authorityCreate,
  authoritySeal,
  authoritySet,
];
