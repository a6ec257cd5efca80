/** Applies the option `pools` to a cluster that exists. An unchanged option needs no other member. */
import { must, ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { checkPools, type Pool } from '@hedgerow/core/internal/pool';
import { foundingPools } from '../foundingPools.ts';
import type { PoolKind } from '../poolSpecs.ts';
import type { RunningMember } from '../runningMember.ts';
import { applyIfEdited } from './lastOptions.ts';
import { planPoolEdit } from './poolDifference.ts';

/** How one of the two handles changes pools. */
interface PoolEditor {
  readonly kind: PoolKind;
  /** Returns the refusal that `setPool` would give for `spec` after the `earlier` ones, if it can be foreseen. */
  check(spec: string, earlier: readonly string[]): Promise<Result<unknown>>;
  setPool(spec: string): Promise<Result<void>>;
  /** Gives a member that has just started time to learn of the changes that it missed. */
  catchUp?(): Promise<unknown>;
}

/** Applies what has changed in the valid definitions `specs`. An empty list changes nothing. Codes: those of `setPool`. */
export async function applyEditedPools(
  running: RunningMember,
  specs: readonly string[],
  editor: PoolEditor,
): Promise<Result<void>> {
  const { kind, catchUp } = editor;
  if (specs.length === 0) return ok(undefined);
  return applyIfEdited(running, 'pools', specs, async (lastSpecs = []) => {
    const plan = (): Result<readonly string[]> => planEdits(running, kind, specs, lastSpecs);
    const preview = plan();
    if (preview.ok && preview.value.length === 0) return preview;
    await catchUp?.();
    const steps = plan();
    if (!steps.ok) return steps;
    const checked = await checkEdit(editor, specs, steps.value);
    return checked.ok ? applySteps(editor, steps.value) : checked;
  });
}

/** Checks the whole edit first, because undoing it would neither remove nor shrink a pool. */
async function checkEdit(
  { kind, check }: PoolEditor,
  specs: readonly string[],
  steps: readonly string[],
): Promise<Result<unknown>> {
  for (const [at, step] of steps.entries()) {
    const checked = await check(step, steps.slice(0, at));
    if (!checked.ok) return checked;
  }
  // Each step fits the cluster's pools, but two steps may still conflict.
  const together = checkPools(specs.map((spec) => must(kind.parse(spec))));
  if (together.ok) return together;
  return refuse(together.error.code, `${together.error.message}. Nothing was changed.`);
}

/** A step can still fail, for example without a quorum. Its refusal then names the steps that stay in effect. */
async function applySteps(
  { setPool }: PoolEditor,
  steps: readonly string[],
): Promise<Result<void>> {
  for (const [at, step] of steps.entries()) {
    const applied = await setPool(step);
    if (applied.ok || isStoredLastStep(applied.error, step, steps.slice(at + 1))) continue;
    if (at === 0) return applied;
    const done = steps.slice(0, at).map((each) => `"${each}"`);
    const cause = applied.error.message.replace(' Nothing was changed.', '');
    const message = `The cluster has applied ${done.join(' and ')}, and keeps that even if you undo the edit. "${step}" failed: ${cause}`;
    return { ok: false, error: { ...applied.error, message } };
  }
  return ok(undefined);
}

/** True if the member obeys the step, and publishes it later. A growth must not overtake it, because others would not obey it. */
function isStoredLastStep(error: Refusal, step: string, later: readonly string[]): boolean {
  const nameOf = (spec: string): string | undefined => spec.split('=')[0];
  return 'isStored' in error && !later.some((each) => nameOf(each) === nameOf(step));
}

function planEdits(
  { agent, membership, log }: RunningMember,
  kind: PoolKind,
  specs: readonly string[],
  lastSpecs: readonly string[],
): Result<readonly string[]> {
  const parse = (spec: string): Pool => must(kind.parse(spec));
  const lastPools = lastSpecs.map(parse);
  const names = specs.map((spec) => parse(spec).name);
  const foundedPools = foundingPools(membership);
  // An earlier release of the program lacks the pools that were added since, and must still open.
  const omitted = agent
    .pools()
    .filter(({ name }) => foundedPools.some((each) => each.name === name))
    .filter(({ name, disabled }) => !disabled && !names.includes(name))
    .find(({ name }) => lastPools.some((each) => each.name === name));
  if (omitted !== undefined)
    return refuse(
      'bad-pool',
      `Pool ${omitted.name} was listed at the last start, and omitting it does not remove it. To retire it, list it with disabled=true.`,
    );
  const steps: string[] = [];
  for (const spec of specs.filter((each) => !lastSpecs.includes(each))) {
    // An earlier release of the program still lists a pool that was removed since, and must neither add it nor fail.
    const addition = agent.planAddition(kind.complete(spec), agent.member, true);
    if (!addition.ok && addition.error.code === 'removed') {
      log?.warn({}, addition.error.message);
      continue;
    }
    const wanted = parse(spec);
    const isSame = ({ name }: Pool): boolean => name === wanted.name;
    const [last, founded] = [lastPools.find(isSame), foundedPools.find(isSame)];
    const planned = planPoolEdit(agent, kind, { spec, wanted, last, founded });
    if (!planned.ok) return planned;
    steps.push(...planned.value);
  }
  return ok(steps);
}
