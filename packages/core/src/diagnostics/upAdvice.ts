/** The advice that differs on a host that `hedgerow up` has set up. Its user knows `up` and `down`, and not the agent's flags. */
import type { AlarmArguments } from './alarms.ts';
import { getTokenAdvice, joinNames, operatorTokenStep, pluralize } from './phrases.ts';
import type { Catalogue, ReportedDiagnostic } from './types.ts';
import type { WaitingArguments } from './waiting.ts';

/** How such a host finds the cluster's current members. */
export const upWithTokenAdvice: string =
  'run `hedgerow up TOKEN` here, with a token from `hedgerow token create` on a running host';

/** For a member that has ended. `down` then has nothing to leave. */
const rejoinAdvice = `Remove this host's containers and run \`hedgerow down\`. Then ${upWithTokenAdvice}. If this host was an operator, ${operatorTokenStep}`;

/** For a member whose state cannot be trusted. It cannot leave, and a copy must not leave in the original's name. */
const resetHostAdvice =
  'remove the containers, run `hedgerow down --force`, and then `hedgerow up TOKEN` with a token from another host';

const forgetOldAdvice = '`hedgerow up` on another host then says how to forget the old member';
const replaceCopyAdvice = `On the copy, ${resetHostAdvice}. Do not forget the member, because the original keeps it`;
const replaceRestoredAdvice = `On the restored host, ${resetHostAdvice}. ${forgetOldAdvice}`;

/** How such a host becomes a new member when its state cannot be used any more. */
export const replaceThisHostAdvice: string = `On this host, ${resetHostAdvice}. ${forgetOldAdvice}`;

const rolledBackMessage = (evidence: string): string =>
  `this host's state was rolled back: ${evidence}. It allocates no new addresses. ${replaceThisHostAdvice}`;

const removedMessage = (removalKind: string): string =>
  `this host was ${removalKind}, and allocates no new addresses. ${rejoinAdvice}`;

/** The steps and messages that differ from those of a catalogue. */
type AdviceOverrides<Codes> = {
  readonly [Code in keyof Codes]?: {
    readonly steps?: readonly string[];
    readonly messages: Partial<Catalogue<Codes>[Code]['messages']>;
  };
};

const adviceOverrides: AdviceOverrides<
  AlarmArguments & Pick<WaitingArguments, 'connection' | 'start'>
> = {
  start: {
    messages: {
      restored: () =>
        `the state directory was copied, moved or restored, and no other host can vouch for it, so this host opens no blocks. Hosts that joined after the copy was made may use its space: if there are any, ${resetHostAdvice}. Only if there are none and this is the latest and only copy, run \`hedgerow confirm-disk\``,
    },
  },
  connection: {
    messages: {
      'all-moved': () =>
        `no host answers at its known address: check that the other hosts are on. If the hosts have new addresses, ${upWithTokenAdvice}`,
    },
  },
  forgotten: {
    steps: [`${rejoinAdvice}.`],
    messages: {
      forgotten: () => removedMessage('forgotten'),
      'force-forgotten': () => removedMessage('force-forgotten'),
    },
  },
  revoked: {
    steps: [
      "Remove this host's containers and run `hedgerow down`.",
      'On an operator host, run `hedgerow forget NAME` to reclaim its address space.',
      `If the machine can be trusted again, ${upWithTokenAdvice}.`,
    ],
    messages: {
      revoked: () =>
        `an authority revoked this host's membership, so it allocates no new addresses. Remove its containers and run \`hedgerow down\`. To add the machine again, ${upWithTokenAdvice}`,
    },
  },
  'rolled-back': {
    steps: [
      'Find the host that was restored from a snapshot or backup: this one, or the host that the message names.',
      `${replaceRestoredAdvice}.`,
    ],
    messages: {
      'own-grant-lost': ({ member, pool, prefix }) =>
        rolledBackMessage(`its database lacks its grant of ${prefix} of pool ${pool} to ${member}`),
      'own-pool-lost': () => rolledBackMessage('it added a pool that its database does not have'),
      'own-transfers-lost': ({ member }) =>
        rolledBackMessage(
          `its database lacks transfers or durable addresses that ${member} knows of`,
        ),
      'peer-ahead': ({ member, accepted, granted }) =>
        `${member} reports ${accepted} grants from this host, which has made only ${granted}: the state of one of the two was rolled back. ${replaceRestoredAdvice}`,
      'peer-behind': ({ member, accepted, acknowledged }) =>
        `the state of ${member} was rolled back: it acknowledged ${acknowledged} grants from this host and now knows of ${accepted}. ${replaceRestoredAdvice}`,
      'counter-reused': ({ member, prefix }) =>
        `the state of ${member} was rolled back: it reused the number of an earlier grant for ${prefix}. ${replaceRestoredAdvice}`,
      'donor-refuses': ({ member, detail }) =>
        `${member} refuses to grant space to this host (${detail}): the state of one of the two was rolled back. ${replaceRestoredAdvice}`,
    },
  },
  clone: {
    steps: [
      'Find the other machine with this state directory, such as a cloned VM or a copied disk.',
      `${replaceCopyAdvice}.`,
      'Restart the agent of the original to clear the alarm.',
      'If the other machine is permanently off, run `hedgerow confirm-disk` instead.',
    ],
    messages: {
      'seen-by-guardian': ({ member }) =>
        `${member} was in contact with another machine that uses this host's key, and may have allocated the same addresses. ${replaceCopyAdvice}`,
      'register-written': () =>
        `another machine with this host's key changed the record of what it owns. This host allocates no new addresses. ${replaceCopyAdvice}`,
      'no-hello': () =>
        `a connected host ignores this host, probably because another machine uses its key. ${replaceCopyAdvice}. Do not confirm the copy's disk: that would duplicate addresses`,
      disowned: () =>
        `another machine was running with this host's key, so this one counts as a clone and allocates nothing. If the other machine is permanently off, run \`hedgerow confirm-disk\`. Otherwise ${resetHostAdvice}`,
      'machine-changed': ({ detail }) =>
        `${detail}: this may be a copy of a running host, so it allocates no new addresses and does not vote. If no other machine runs with this state directory, run \`hedgerow confirm-disk\`. Otherwise ${resetHostAdvice}`,
    },
  },
  frozen: {
    steps: [
      "Find both machines that use the proposer's key, and stop the copy.",
      `${replaceThisHostAdvice}.`,
    ],
    messages: {
      'conflicting-writes': ({ proposer }) =>
        `${proposer} signed two conflicting changes of what this host owns, so two machines probably share its key. This host allocates no new addresses. Stop the copy. ${replaceThisHostAdvice}`,
    },
  },
  checkpoint: {
    messages: {
      undone: ({ member }) =>
        `${member} has a checkpoint that a force-forget undid, so this host refuses it. Power off the force-forgotten machines. On ${member}, ${resetHostAdvice}. ${forgetOldAdvice}`,
      'space-lost': ({ pool, prefix, blocks }) =>
        `the last checkpoint gives ${pluralize(blocks, 'open block')} of this host to another host (first: ${prefix} of pool ${pool}), so addresses may be duplicated. ${replaceThisHostAdvice}`,
    },
  },
};

/** The fields that replace those of an alarm or a waiting entry, if any. */
export function adviceForUp({ code, cause = '', args = {} }: ReportedDiagnostic): {
  readonly message?: string;
  readonly steps?: readonly string[];
} {
  // A diagnostic has the arguments of its cause, although its type does not say so.
  const entry = (adviceOverrides as AdviceOverrides<Record<string, Record<string, never>>>)[code];
  const message = entry?.messages[cause]?.(args as never);
  if (message === undefined) return {};
  const inUseSuffix =
    args['inUse'] === undefined ? '' : `. Addresses still in use here: ${args['inUse']}`;
  return { message: message + inUseSuffix, ...(entry?.steps && { steps: entry.steps }) };
}

/** The fields that replace those of a recovery step, if any. */
export function recoveryForUp(
  action: string,
  members: readonly string[],
  isOperator: boolean,
): { readonly summary?: string; readonly commands?: readonly string[] } {
  const preparationText = `Remove this host's containers, and ${getTokenAdvice(isOperator)}.`;
  switch (action) {
    case 'rejoin':
      return { summary: preparationText, commands: ['hedgerow down', 'hedgerow up TOKEN'] };
    case 'replace':
      return {
        summary: `${preparationText} After these commands, \`hedgerow up\` on another host says how to forget the old member.`,
        commands: ['hedgerow down --force', 'hedgerow up TOKEN'],
      };
    case 'adopt':
      return {
        summary: `Confirm this disk, but only if no other machine runs with it: the machine id was changed, or the original machine is permanently off. If this machine is a copy, ${resetHostAdvice}.`,
      };
    case 'synchronize':
      return {
        summary: `This host has never synchronized with the cluster. Start ${joinNames(members)} or repair the network. Otherwise ${upWithTokenAdvice}. Only if all other hosts are permanently off, found a new cluster with \`hedgerow down --force\` and \`hedgerow up\`.`,
      };
    default:
      return {};
  }
}
