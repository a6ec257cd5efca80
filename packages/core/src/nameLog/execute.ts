/**
 * The meaning of each command. Only the leader executes commands, and replicas copy the resulting rows, so replicas
 * need not agree on pool settings. No command binds a name or an address that is already bound.
 */
import { contains, parseAddress, prefixOf, quote } from '../address/index.ts';
import type { AddressText, Prefix } from '../address/types.ts';
import type { BookPool } from '../book/types.ts';
import { must, ok, type Result, refuse } from '../result.ts';
import { chooseAddress } from './choose.ts';
import type { Draft } from './draft.ts';
import { release } from './release.ts';
import { bindingOf } from './rows.ts';
import type { NameBinding, NameCommand, NameOutcome, NameRefusal, NameRequest } from './types.ts';
import { update } from './update.ts';
import { isSameValue, skipLostRevisions } from './values.ts';
import { type CommandWorkspace, checkUnbound, refuseDisabledPool } from './workspace.ts';

type Command<Type> = Extract<NameCommand, { type: Type }>;
type BindingResult = Result<NameBinding, NameRefusal>;

/** Adds a command's changes to the draft. A refused command adds none. */
export function execute(workspace: CommandWorkspace, command: NameCommand): NameOutcome {
  if (command.type === 'allocate') return allocate(workspace, command);
  if (command.type === 'update') return update(workspace, command);
  if (command.type === 'release') return release(workspace, command);
  if (command.type === 'suspend') markTableUnverified(workspace.draft);
  if (command.type === 'resume') workspace.draft.isUnverified = false;
  return ok([]);
}

function markTableUnverified(draft: Draft): void {
  draft.isUnverified = true;
  draft.revision = skipLostRevisions(draft.revision);
}

function allocate(
  workspace: CommandWorkspace,
  { requests, exclude = [] }: Command<'allocate'>,
): NameOutcome {
  const { draft } = workspace;
  const excluded = exclude.map((each) => prefixOf(each));
  const changeCount = draft.changes.length;
  const bindings: NameBinding[] = [];
  for (const request of requests) {
    const result =
      refuseConflictingValue(draft, request) ??
      existingBinding(draft, request) ??
      bind(workspace, request, excluded);
    if (!result.ok) {
      draft.rollBack(changeCount);
      return result;
    }
    bindings.push(result.value);
  }
  return ok(bindings);
}

/** Refuses a value that an existing name lacks, so that a second caller neither overwrites the first nor seems to. */
function refuseConflictingValue(
  draft: Draft,
  { name, value }: NameRequest,
): BindingResult | undefined {
  if (value === undefined) return undefined;
  const [current] = draft.rowsOf(name);
  if (current === undefined || isSameValue(current.value, value)) return undefined;
  return refuse(
    'has-other',
    `${quote(name)} already exists without this value; update the name to change its value`,
  );
}

/** The value and the revision of a new binding. A name that has an address in another pool keeps both. */
function valueAndRevision(
  { draft }: CommandWorkspace,
  { name, value }: NameRequest,
): Pick<NameBinding, 'value' | 'revision'> {
  const [current] = draft.rowsOf(name);
  if (current) return { value: current.value, revision: current.revision };
  return { value, revision: ++draft.revision };
}

function existingBinding(
  draft: Draft,
  { name, pools, address }: NameRequest,
): BindingResult | undefined {
  const all = pools.flatMap((pool) => draft.byName(pool, name) ?? []);
  const current = all.find((each) => each.address === address) ?? all[0];
  if (current === undefined) return undefined;
  if (address === undefined || address === current.address) return ok(bindingOf(current));
  return refuse(
    'has-other',
    `${quote(name)} already has ${current.address} in pool ${current.pool}; release it before you request ${address}`,
  );
}

/** Binds the name in the first pool that can serve it. If none can, the first pool's refusal counts. */
function bind(
  workspace: CommandWorkspace,
  request: NameRequest,
  excluded: readonly Prefix[],
): BindingResult {
  const { name, address } = request;
  let refusal: BindingResult | undefined;
  for (const pool of request.pools.flatMap((each) => workspace.pools.get(each) ?? [])) {
    if (address !== undefined && !contains(pool.prefix, must(parseAddress(address)))) continue;
    const freeAddress = findFreeAddress(workspace, pool, request, excluded);
    if (freeAddress.ok) {
      const binding = bindingOf({
        pool: pool.name,
        address: freeAddress.value,
        name,
        ...valueAndRevision(workspace, request),
      });
      workspace.draft.put({ kind: 'bound', ...binding });
      return ok(binding);
    }
    refusal ??= freeAddress;
  }
  return (
    refusal ??
    refuse(
      'outside',
      `${address} is outside pool ${request.pools[0]}; request another address, or retry if the pool has just grown`,
    )
  );
}

function findFreeAddress(
  { draft, limit, isSuspensionDue }: CommandWorkspace,
  pool: BookPool,
  { address: requested, isAdopted }: NameRequest,
  excluded: readonly Prefix[],
): Result<AddressText, NameRefusal> {
  if (pool.isDisabled && !isAdopted) return refuseDisabledPool(pool.name);
  if (draft.count(pool.name) >= limit)
    return refuse(
      'limit',
      `pool ${pool.name} has reached its limit of ${limit} names; release some, or add another pool`,
    );
  if (requested !== undefined) return checkUnbound(draft, pool.name, requested);
  if (draft.isUnverified || isSuspensionDue)
    return refuse(
      'unverified',
      `pool ${pool.name} may lack its latest allocations after a restore or a lost majority, so devices may use addresses that seem free; list the devices that it lacks in a file, and run \`hedgerow addr import FILE\` with \`complete\``,
    );
  const address = chooseAddress(draft, pool, excluded);
  if (address !== undefined) return ok(address);
  return refuse('full', `pool ${pool.name} has no free address; release some, or grow the pool`);
}
