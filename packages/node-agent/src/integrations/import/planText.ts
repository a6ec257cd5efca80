/** A plan as the operator reads it. */
import type { Plan, Step } from './types.ts';

const verbs: Readonly<Record<Step['state'], string>> = {
  adopt: 'adopt',
  adopted: 'has it',
  hold: 'fence',
  held: 'fenced',
  gone: 'leave',
  refused: 'REFUSE',
};

/** One line for each address, change, note and objection. */
export function planText(plan: Plan): string {
  const { steps, file, objections, notes, exclusions, duplicates = [], otherNetworks = [] } = plan;
  return [
    ...steps.map(stepText),
    ...(steps.length === 0
      ? ['  no interface of this machine has an address of this network']
      : []),
    ...exclusions.map(({ pool, address }) => `  exclude ${address} from pool ${pool}`),
    ...(file ? [`  write   ${file.path}: "ipam": ${JSON.stringify(file.ipam)}`] : []),
    ...notes.map((note) => `  note    ${note}`),
    ...[...duplicates, ...otherNetworks].map((each) => `  WARNING ${each}`),
    ...objections.map((objection) => `  REFUSE  ${objection}`),
  ].join('\n');
}

function stepText(step: Step): string {
  const { state, address, name, network, container, reason } = step;
  const attachment = container && `${network}/${container.slice(0, 12)}:${step.interface}`;
  const who = [name, attachment].filter(Boolean).join(' ');
  const why = reason === undefined ? '' : `: ${reason}`;
  return `  ${verbs[state].padEnd(7)} ${address}${who && `  ${who}`}${why}`;
}

/** The number of problems that the operator must resolve. */
export function refusalsIn({ steps, objections }: Plan): number {
  return steps.filter(({ state }) => state === 'refused').length + objections.length;
}
