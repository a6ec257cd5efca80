/** Applies the option `pools` to a cluster that exists. An unchanged option needs no other member. */
import { must, ok, type Result, refuse } from '@hedgerow/core';
import type { Pool } from '@hedgerow/core/internal/pool';
import { foundingPools } from '../foundingPools.ts';
import type { PoolKind } from '../poolSpecs.ts';
import type { RunningMember } from '../startMember.ts';
import { applyIfEdited } from './lastOptions.ts';
import { planPoolEdit } from './poolDifference.ts';

/** How one of the two handles changes pools. */
interface PoolEditor {
  readonly kind: PoolKind;
  setPool(spec: string): Promise<Result<void>>;
  /** Gives a member that has just started time to learn of the changes that it missed. */
  catchUp?(): Promise<unknown>;
}

/** Applies what has changed in the valid definitions `specs`. An empty list changes nothing. Codes: those of `setPool`. */
export async function applyEditedPools(
  running: RunningMember,
  specs: readonly string[],
  { kind, setPool, catchUp }: PoolEditor,
): Promise<Result<void>> {
  if (specs.length === 0) return ok(undefined);
  return applyIfEdited(running, 'pools', specs, async (lastSpecs = []) => {
    const plan = (): Result<readonly string[]> => planEdits(running, kind, specs, lastSpecs);
    const preview = plan();
    if (preview.ok && preview.value.length === 0) return preview;
    await catchUp?.();
    const steps = plan();
    if (!steps.ok) return steps;
    for (const step of steps.value) {
      const applied = await setPool(step);
      if (!applied.ok) return applied;
    }
    return steps;
  });
}

function planEdits(
  { agent, membership }: RunningMember,
  kind: PoolKind,
  specs: readonly string[],
  lastSpecs: readonly string[],
): Result<readonly string[]> {
  const parse = (spec: string): Pool => must(kind.parse(spec));
  const lastPools = lastSpecs.map(parse);
  const names = specs.map((spec) => parse(spec).name);
  const omitted = agent
    .pools()
    .filter(({ name, disabled }) => !disabled && !names.includes(name))
    .find(({ name }) => lastPools.some((each) => each.name === name));
  if (omitted !== undefined)
    return refuse(
      'bad-pool',
      `Pool ${omitted.name} was listed at the last start, and cannot be removed. To retire it, list it with disabled=true.`,
    );
  const steps: string[] = [];
  for (const spec of specs.filter((each) => !lastSpecs.includes(each))) {
    const wanted = parse(spec);
    const isSame = ({ name }: Pool): boolean => name === wanted.name;
    const [last, founded] = [lastPools.find(isSame), foundingPools(membership).find(isSame)];
    const planned = planPoolEdit(agent, kind, { spec, wanted, last, founded });
    if (!planned.ok) return planned;
    steps.push(...planned.value);
  }
  return ok(steps);
}
