/** `hedgerow authority`: the keys that say who is a member. */
import type { Result } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import { authoritiesText, votedText } from '../../report/index.ts';
import { orUnchanged, say } from '../answer.ts';
import { authorityOf, publish, withAuthorityKey } from '../authority.ts';
import { newPassphrase, passphraseOf, passphraseOption } from '../passphrase.ts';
import { show } from './ask.ts';
import type { CommandSpec } from './types.ts';

const group = 'authority';

/** `hedgerow authority ls` */
export const authorityLs: CommandSpec = {
  group,
  usage: 'ls',
  help: 'whose keys count, and how many members are here by the word of one alone',
  options: [],
  run: (context) =>
    show(context, callAgent(context.config.run, 'GET /v1/authorities'), authoritiesText),
};

/** `hedgerow authority create` */
export const authorityCreate: CommandSpec = {
  group,
  usage: 'create <file>',
  help: 'make the key of an authority, and print its public half; it counts once it is set',
  options: [],
  async run(context) {
    const { createKey, writeKey } = await import('../../keys/index.ts');
    const key = createKey();
    const written = writeKey(context.command.args[0] ?? '', key);
    return written.ok ? say(context, { key: key.member }, (made) => made.key) : written;
  },
};

/** `hedgerow authority seal` */
export const authoritySeal: CommandSpec = {
  group,
  usage: 'seal <file>',
  help: 'close the key of an authority by a passphrase, or by another one',
  options: [],
  setUp: (command) => {
    passphraseOption(command);
    command.option('--new-passphrase-file <file>', 'its first line is the new passphrase');
  },
  async run(context) {
    const path = context.command.args[0] ?? '';
    const { loadAuthorityKey, sealKey } = await import('../../keys/index.ts');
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
      ({ file }) => `${file} is closed. Without the passphrase nobody can use it, you neither.`,
    );
  },
};

/** `hedgerow authority set` */
export const authoritySet: CommandSpec = {
  group,
  usage: 'set <key...>',
  help: 'vote for these as the only authorities; more than half of those of today must',
  options: [],
  setUp: (command) =>
    withAuthorityKey(command, 'whose vote it is (default: authority.key in the state directory)'),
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
    return published.ok ? say(context, plan.value, (told) => votedText(told, voter)) : published;
  },
};
