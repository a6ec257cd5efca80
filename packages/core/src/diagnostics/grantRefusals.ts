/** Why a donor refuses a request for space. The text travels to the requester, which shows it under the waiting code `space`. */
import type { Catalogue, NoArguments } from './types.ts';

/** The message arguments of a donor's refusal, by its reason and cause. */
export interface GrantRefusalArguments {
  'no-reserve': {
    empty: NoArguments;
    kept: NoArguments;
    'not-a-block': NoArguments;
    'in-use': NoArguments;
    cooldown: { readonly seconds: number };
    'hold-down': NoArguments;
    offline: NoArguments;
    withheld: NoArguments;
    moving: NoArguments;
    contended: NoArguments;
    'owner-open': NoArguments;
    fragmented: NoArguments;
  };
  quota: { pool: NoArguments; partners: { readonly limit: number }; published: NoArguments };
  'too-fast': { 'rate-limit': NoArguments };
  'not-ready': {
    donor: NoArguments;
    'requester-removed': NoArguments;
    'fence-unconfirmed': NoArguments;
    rereading: NoArguments;
    unaccepted: NoArguments;
    'owner-reachable': NoArguments;
    'no-quorum': NoArguments;
  };
  'unknown-pool': { name: { readonly pool: string } };
  'rolled-back': {
    ahead: { readonly accepted: number; readonly granted: number };
    behind: { readonly accepted: number; readonly acknowledged: number };
  };
}

const runbook = 'docs/runbooks/full-pool.md#why-a-donor-refuses';
const impact = 'The requester asks other hosts and retries later.';

/** All reasons for which a donor refuses a request. */
export const grantRefusals: Catalogue<GrantRefusalArguments> = {
  'no-reserve': {
    title: 'The donor has no space to grant',
    severity: 'info',
    impact,
    steps: [
      'If all donors answer this, add addresses with `hedgerow pool grow NAME CIDR`, or with `hedgerow pool set NAME range+=FIRST-LAST` if the pool has ranges.',
    ],
    runbook,
    messages: {
      empty: () => 'nothing left in reserve',
      kept: () => 'the donor needs its remaining reserve',
      'not-a-block': () => 'the requested prefix is not a block of this pool',
      'in-use': () => 'the requested block is in use on the donor, or was until now',
      cooldown: ({ seconds }) => `the block's cooldown ends in ${seconds} s`,
      'hold-down': () => 'the requested block is in hold-down',
      offline: () =>
        'the owner keeps the address so that it can start containers when it boots alone',
      withheld: () =>
        'the address or one near it is excluded, claimed by two hosts, or used outside Hedgerow',
      moving: () => 'the owner is still changing how it uses the address',
      contended: () => 'the requested address goes to a container on another host',
      'owner-open': () => 'a container there may still use the address',
      fragmented: () => "the donor's space is too fragmented",
    },
  },
  quota: {
    title: 'The grant would exceed a limit',
    severity: 'warning',
    impact,
    steps: [
      'To lift the quota of a pool, run `hedgerow pool set NAME quota=100% --authority-key FILE`.',
    ],
    runbook,
    messages: {
      pool: () => 'the requester has reached its quota of this pool',
      partners: ({ limit }) => `the donor has reached its limit of ${limit} trading partners`,
      published: () => 'the donor has used half of its publishing limit and makes no more grants',
    },
  },
  'too-fast': {
    title: 'The requester is rate-limited',
    severity: 'info',
    impact,
    steps: ['No action is needed.'],
    runbook,
    messages: { 'rate-limit': () => 'too many requests in a short time' },
  },
  'not-ready': {
    title: 'The donor cannot grant now',
    severity: 'info',
    impact,
    steps: ['If it lasts, run `hedgerow status` on both hosts.'],
    runbook,
    messages: {
      donor: () => 'the donor is not ready to write',
      'requester-removed': () => 'the requester was forgotten or has left',
      // "This host" means the requester: an agent that is too old for migrations shows this text in its own status.
      'fence-unconfirmed': () =>
        'the pool is being migrated, and this host has not confirmed the fence',
      rereading: () => 'the donor is reading its state again',
      unaccepted: () =>
        'the requester has not accepted an earlier grant; if that lasts, run `hedgerow doctor` on it',
      'owner-reachable': () => "the owner's guardians can reach it, so they do not take its block",
      'no-quorum': () => 'too few hosts are reachable to move the address without its owner',
    },
  },
  'unknown-pool': {
    title: 'The donor does not know the pool yet',
    severity: 'info',
    impact,
    steps: ['If it lasts, compare `hedgerow pool ls` on both hosts.'],
    runbook,
    messages: { name: ({ pool }) => `the donor has no pool named ${pool}` },
  },
  'rolled-back': {
    title: 'The two hosts count different grants',
    severity: 'warning',
    impact,
    steps: ['Run `hedgerow status` on both hosts and look for the alarm `rolled-back`.'],
    runbook: 'docs/runbooks/restored-disk.md#alarm-rolled-back',
    messages: {
      ahead: ({ accepted, granted }) =>
        `the requester reports ${accepted} accepted grants, but the donor has made only ${granted}`,
      behind: ({ accepted, acknowledged }) =>
        `the requester knows of ${accepted} grants, but has acknowledged ${acknowledged}`,
    },
  },
};
