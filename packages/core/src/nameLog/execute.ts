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
import { checkUnbound, refuseDisabled, type Workspace } from './workspace.ts';

type Command<Type> = Extract<NameCommand, { type: Type }>;
type Choice = Result<NameBinding, NameRefusal>;

/** Adds a command's changes to the draft. A refused command adds none. */
export function execute(space: Workspace, command: NameCommand): NameOutcome {
  if (command.type === 'allocate') return allocate(space, command);
  if (command.type === 'update') return update(space, command);
  if (command.type === 'release') return release(space, command);
  if (command.type === 'suspend') suspend(space.draft);
  if (command.type === 'resume') space.draft.isUnverified = false;
  return ok([]);
}

function suspend(draft: Draft): void {
  draft.isUnverified = true;
  draft.revision = skipLostRevisions(draft.revision);
}

function allocate(space: Workspace, { requests, exclude = [] }: Command<'allocate'>): NameOutcome {
  const { draft } = space;
  const excluded = exclude.map((each) => prefixOf(each));
  const before = draft.changes.length;
  const bindings: NameBinding[] = [];
  for (const request of requests) {
    const choice =
      otherValue(draft, request) ?? existing(draft, request) ?? bind(space, request, excluded);
    if (!choice.ok) {
      draft.rollBack(before);
      return choice;
    }
    bindings.push(choice.value);
  }
  return ok(bindings);
}

/** Refuses a value that an existing name lacks, so that a second caller neither overwrites the first nor seems to. */
function otherValue(draft: Draft, { name, value }: NameRequest): Choice | undefined {
  if (value === undefined) return undefined;
  const [held] = draft.rowsOf(name);
  if (held === undefined || isSameValue(held.value, value)) return undefined;
  return refuse(
    'has-other',
    `${quote(name)} already exists without this value; update the name to change its value`,
  );
}

/** The value and the revision of a new binding. A name that has an address in another pool keeps both. */
function contentOf(
  { draft, allReadValues }: Workspace,
  { name, value }: NameRequest,
): Pick<NameBinding, 'value' | 'revision'> {
  const [held] = draft.rowsOf(name);
  if (held) return { value: held.value, revision: held.revision };
  // The sender of a value has checked the members' feature levels.
  const hasRevisions = draft.revision > 0 || value !== undefined || allReadValues?.();
  return hasRevisions ? { value, revision: ++draft.revision } : {};
}

function existing(draft: Draft, { name, pools, address }: NameRequest): Choice | undefined {
  const all = pools.flatMap((pool) => draft.byName(pool, name) ?? []);
  const held = all.find((each) => each.address === address) ?? all[0];
  if (held === undefined) return undefined;
  if (address === undefined || address === held.address) return ok(bindingOf(held));
  return refuse(
    'has-other',
    `${quote(name)} already has ${held.address} in pool ${held.pool}; release it before you request ${address}`,
  );
}

/** Binds the name in the first pool that can serve it. If none can, the first pool's refusal counts. */
function bind(space: Workspace, request: NameRequest, excluded: readonly Prefix[]): Choice {
  const { name, address } = request;
  let refusal: Choice | undefined;
  for (const pool of request.pools.flatMap((each) => space.pools.get(each) ?? [])) {
    if (address !== undefined && !contains(pool.prefix, must(parseAddress(address)))) continue;
    const free = freeAddress(space, pool, request, excluded);
    if (free.ok) {
      const binding = bindingOf({
        pool: pool.name,
        address: free.value,
        name,
        ...contentOf(space, request),
      });
      space.draft.put({ kind: 'bound', ...binding });
      return ok(binding);
    }
    refusal ??= free;
  }
  return (
    refusal ??
    refuse(
      'outside',
      `${address} is outside pool ${request.pools[0]}; request another address, or retry if the pool has just grown`,
    )
  );
}

function freeAddress(
  { draft, limit }: Workspace,
  pool: BookPool,
  { address: requested, isAdopted }: NameRequest,
  excluded: readonly Prefix[],
): Result<AddressText, NameRefusal> {
  if (pool.isDisabled && !isAdopted) return refuseDisabled(pool.name);
  if (draft.count(pool.name) >= limit)
    return refuse(
      'limit',
      `pool ${pool.name} has reached its limit of ${limit} names; release some, or add another pool`,
    );
  if (requested !== undefined) return checkUnbound(draft, pool.name, requested);
  if (draft.isUnverified)
    return refuse(
      'unverified',
      `pool ${pool.name} may have lost its latest allocations, so devices may use addresses that seem free; compare \`hedgerow addr export\` with your devices, then run \`hedgerow addr import\` with the complete list of all durable=only pools`,
    );
  const address = chooseAddress(draft, pool, excluded);
  if (address !== undefined) return ok(address);
  return refuse('full', `pool ${pool.name} has no free address; release some, or grow the pool`);
}
