// `hedgerow authority`: the offline keys that control membership.
import { type Result, refuse } from '@hedgerow/core';
import { warning, warningText } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../../api/index.ts';
import type { AuthoritiesPlan, AuthoritiesReport } from '../../contract/members.ts';
import { printAnswer } from '../agentCalls.ts';
import {
  addAuthorityOptions,
  addPassphraseOption,
  getPassphrase,
  loadAuthority,
  publishEntries,
  readNewPassphrase,
} from '../authority.ts';
import { printMembershipNotice } from '../membershipAdvice.ts';
import { printResult, succeedIfUnchanged } from '../output.ts';
import { table } from '../text/terminal.ts';
import type { CommandSpec } from './types.ts';

/** Text of `authority ls`. */
export function authoritiesText({ authorities }: AuthoritiesReport): string {
  return table(
    authorities.map(({ key, admitted }) => [
      key,
      admitted === 0 ? '' : `${admitted} admitted by this key only`,
    ]),
  );
}

/** The message that `authority set` prints after the authority `voter` has voted. */
export function voteResultText({ vote, voted, needed }: AuthoritiesPlan, voter: string): string {
  const missing = needed - new Set([...voted, voter]).size;
  const { authorities } = vote;
  if (missing <= 0) return `The authorities are now: ${authorities.join(', ')}`;
  return (
    `Your vote is recorded. The change takes effect when ${missing} more of the current authorities run:\n` +
    `  hedgerow authority set ${authorities.join(' ')} --authority-key FILE`
  );
}

const keyPathRequiredRefusal = refuse(
  'usage',
  'This command writes a key file, so it needs a path instead of -. It needs no agent: run it where the key is kept.',
);

/** `hedgerow authority ls` */
const authorityLs: CommandSpec = {
  group: 'authority',
  usage: 'ls',
  help: 'list the authority keys, and how many hosts depend on each for their admission',
  async run(context) {
    const shown = await printAnswer(
      context,
      callAgent(context.config.run, 'GET /v1/authorities'),
      authoritiesText,
    );
    if (shown.ok) await printMembershipNotice(context, 'few-keys');
    return shown;
  },
};

/** `hedgerow authority create` */
const authorityCreate: CommandSpec = {
  group: 'authority',
  usage: 'create <file>',
  help: 'create an authority key and print its public key; `authority set` activates it',
  async run(context) {
    if (context.command.args[0] === '-') return keyPathRequiredRefusal;
    const { createKey, writeKey } = await import('../../member/identity/keys/index.ts');
    const key = createKey();
    const written = writeKey(context.command.args[0] ?? '', key);
    return written.ok ? printResult(context, { key: key.member }, (result) => result.key) : written;
  },
};

/** `hedgerow authority seal` */
const authoritySeal: CommandSpec = {
  group: 'authority',
  usage: 'seal <file>',
  help: 'encrypt an authority key with a passphrase, or change its passphrase',
  setUp: (command) => {
    addPassphraseOption(command);
    command.option(
      '--new-passphrase-file <file>',
      'read the new passphrase from the first line of this file',
    );
  },
  async run(context) {
    const path = context.command.args[0] ?? '';
    if (path === '-') return keyPathRequiredRefusal;
    const { loadAuthorityKey, encryptKeyFile } = await import(
      '../../member/identity/keys/index.ts'
    );
    const oldPassphrase = await getPassphrase(context, path);
    if (!oldPassphrase.ok) return oldPassphrase;
    const key = loadAuthorityKey(path, oldPassphrase.value);
    if (!key.ok) return key;
    const passphrase = await readNewPassphrase(context);
    if (!passphrase.ok) return passphrase;
    const sealed = encryptKeyFile(path, key.value, passphrase.value);
    if (!sealed.ok) return sealed;
    return printResult(
      context,
      { key: key.value.member, file: path },
      ({ file }) => `${file} is now encrypted. The key cannot be recovered without the passphrase.`,
    );
  },
};

/** `hedgerow authority set` */
const authoritySet: CommandSpec = {
  group: 'authority',
  usage: 'set <key...>',
  help: 'vote to replace the authorities with these keys; a majority of the current authorities must vote',
  setUp: (command) =>
    addAuthorityOptions(
      command,
      'key of the authority that votes (default: authority.key in the state directory)',
    ),
  async run(context): Promise<Result<unknown>> {
    const { config, command } = context;
    const signer = await loadAuthority(context);
    if (!signer.ok) return signer;
    const voter = signer.value.member;
    const query = { keys: command.args.join(','), voter };
    const plan = await callAgent(config.run, 'GET /v1/authorities/vote', query);
    if (!plan.ok) return succeedIfUnchanged(context, plan);
    const { signAdmission, signAuthorities, signProperties, signRevocation, signRuling } =
      await import('@hedgerow/core/internal/entries');
    const { vote, admissions, revocations, properties, rulings } = plan.value;
    const published = await publishEntries(config, [
      ...admissions.map((body) => signAdmission(signer.value, body)),
      ...revocations.map((body) => signRevocation(signer.value, body)),
      ...properties.map((body) => signProperties(signer.value, body)),
      ...rulings.map((body) => signRuling(signer.value, body)),
      signAuthorities(signer.value, vote),
    ]);
    if (!published.ok) return published;
    if (vote.authorities.length === 2)
      context.io.err(`warning: ${warningText(warning('few-keys', 'two', {}))}.`);
    return printResult(context, plan.value, (result) => voteResultText(result, voter));
  },
};

/** The `authority` commands, in the order of the help. */
export const authorityCommands: readonly CommandSpec[] = [
  authorityLs,
  authorityCreate,
  authoritySeal,
  authoritySet,
];
