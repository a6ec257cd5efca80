/**
 * A VM's address on the node that the VM migrates to, before that node owns it.
 *
 * The agent puts the borrowed block into `draining/`, where no ADD looks for an address, and then links `handovers/<address>` to the name
 * of the VM. Only an ADD of that VM claims it there. The claim is an ordinary one, so DEL, CHECK, GC and leak collection need nothing new.
 */
import type { Address, Prefix } from '../address/types.ts';
import type { Attachment } from './attachment.ts';
import { type ClaimContext, type ClaimOutcome, claimOne } from './claim.ts';
import { addressName, poolPath, type RunPlace } from './layout.ts';
import type { FileError, Files } from './types.ts';
import { undoClaim } from './undo.ts';

/** Why a handover does not begin. */
export const handoverRefusals = [
  'old-agent',
  'other-workload',
  'busy',
  'offline',
  'not-ready',
] as const;

/** One of `handoverRefusals`. */
export type HandoverRefusal = (typeof handoverRefusals)[number];

/** `lend`: close the block if a pod of `vm` has its address. `borrow`: create it, closed to all but a pod of `vm`. */
export interface HandoverRole {
  readonly role: 'lend' | 'borrow';
  readonly vm: string;
}

/** A network's name, a namespace, a pod's name and an interface fit. */
export const maxVmChars = 512;

/** An address of a pool in a run directory. */
interface At {
  readonly files: Files;
  readonly place: RunPlace;
  readonly pool: string;
  readonly address: Address;
}

/** One interface of the VM of a launcher pod, whose last five characters are random. Two VMs may have one `nameKey`, but not this. */
export function vmOf({ network, ifname }: Attachment, pod: string): string {
  return `${network}/${pod.slice(0, -5)}:${ifname}`;
}

function directoryOf({ place, pool }: At): string {
  return `${poolPath(place, pool)}/handovers`;
}

function offerPath(at: At): string {
  return `${directoryOf(at)}/${addressName(at.address)}`;
}

function link(at: At, path: string, vm: string): FileError {
  at.files.mkdir(directoryOf(at));
  const error = at.files.symlink(vm, path);
  return error === 'EEXIST' ? undefined : error;
}

function targetOf(files: Files, path: string): string | undefined {
  const read = files.readlink(path);
  return typeof read === 'string' ? undefined : read.target;
}

/** The plugin says which VM waits for an address, beside its request for the block. An older agent ignores it. */
export function askForHandover(at: At, vm: string): void {
  link(at, `${offerPath(at)}.wanted`, vm);
}

/** The agent takes that note away. */
export function takeHandoverWish(at: At): string | undefined {
  const path = `${offerPath(at)}.wanted`;
  const vm = targetOf(at.files, path);
  if (vm !== undefined) at.files.unlink(path);
  return vm !== undefined && vm.length <= maxVmChars ? vm : undefined;
}

/** The agent lets a VM claim a borrowed address, or with undefined ends that. */
export function offerTo(at: At, vm: string | undefined): FileError {
  return vm === undefined ? at.files.unlink(offerPath(at)) : link(at, offerPath(at), vm);
}

/** The VM for which this address is borrowed. */
export function offeredTo(at: At): string | undefined {
  return targetOf(at.files, offerPath(at));
}

/** Claims an address that is borrowed for this VM. Undefined if it is not. */
export function claimBorrowed(
  context: ClaimContext,
  pool: string,
  block: Prefix,
  vm: string,
): ClaimOutcome | undefined {
  const { files, place, attachment } = context;
  const at = { files, place, pool, address: { family: block.family, value: block.value } };
  if (offeredTo(at) !== vm) return undefined;
  const outcome = claimOne(
    { ...context, area: 'draining' },
    pool,
    block,
    [at.address],
    () => false,
  );
  // The block may have left meanwhile, and have come back for another VM.
  if (outcome.kind !== 'held' || offeredTo(at) === vm) return outcome;
  const error = undoClaim(files, place, attachment, outcome.held.claim, { rest: false });
  return error === undefined ? undefined : { kind: 'failed', error, doing: 'undo a claim' };
}
