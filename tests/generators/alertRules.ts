// Renders docs/monitoring/alerts.yaml. The conditions are defined here; impact, steps and runbooks come from the diagnostics catalogue.
import {
  type Advice,
  alarms,
  refusals,
  waitingCatalogue,
  warnings,
} from '@hedgerow/core/internal/diagnostics';

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly advice: Advice;
  /** Where the condition is graver than the code that explains it. */
  readonly severity?: Advice['severity'];
  readonly code?: string;
  /** Default: the instance and the title. */
  readonly summary?: string;
}

const refused = 'hedgerow_add_duration_seconds_count{outcome="none"}';
const syncs = 'hedgerow_disk_sync_duration_seconds';
const instance = '{{ $labels.instance }}';

const rules: readonly Rule[] = [
  {
    alert: 'HedgerowDown',
    expr: 'up{job="hedgerow"} == 0',
    for: '5m',
    advice: refusals['agent-down'],
  },
  ...Object.entries(alarms).map(([code, advice]) => ({
    alert: 'HedgerowAlarm',
    expr: `sum by (instance, code) (hedgerow_alarms{code="${code}"}) > 0`,
    advice: {
      ...advice,
      impact: `${advice.impact} \`hedgerow status\` on that host shows the alarm.`,
    },
    code,
  })),
  {
    alert: 'HedgerowNotReady',
    expr: 'hedgerow_state{state=~"joining|quarantined"} == 1',
    for: '5m',
    advice: waitingCatalogue.start,
    severity: 'critical',
    summary: `${instance} has been {{ $labels.state }} for five minutes.`,
  },
  {
    alert: 'HedgerowNoAddress',
    // increase() misses refusals that precede the first scrape of an agent's process.
    expr: `increase(${refused}[10m]) > 0 or (${refused} > 0 and ignoring (outcome) time() - process_start_time_seconds < 600)`,
    advice: waitingCatalogue.space,
    severity: 'critical',
    summary: `Containers on ${instance} did not get an address.`,
  },
  {
    alert: 'HedgerowPoolNearlyFull',
    // A pool without capacity, such as a disabled one, yields NaN and never fires.
    expr: '1 - sum by (pool) (hedgerow_pool_addresses{use=~"free|reserve"}) / sum by (pool) (hedgerow_pool_capacity_addresses) > 0.9',
    for: '15m',
    advice: waitingCatalogue.space,
    summary: 'Pool {{ $labels.pool }} is over 90% full, not counting hosts that are down.',
  },
  {
    alert: 'HedgerowNoFreeRange',
    // A disabled pool has no capacity.
    expr: 'min by (pool) (hedgerow_pool_ranges{use="free"}) == 0 and max by (pool) (hedgerow_pool_capacity_addresses) > 0',
    for: '5m',
    advice: {
      ...waitingCatalogue.space,
      impact: 'requestRange() fails, and a new peer cannot open.',
      steps: [
        'Call peers() to see which peers have the ranges.',
        'Widen the pool with setPool(), or free the ranges of a destroyed peer with remove() and `now: true`.',
      ],
    },
    summary: 'Pool {{ $labels.pool }} has no free range.',
  },
  {
    alert: 'HedgerowGuardiansOutOfReach',
    expr: 'hedgerow_guardians{reachable="yes"} <= on (instance) (hedgerow_guardians{reachable="no"} > 0)',
    for: '5m',
    advice: waitingCatalogue.quorum,
  },
  {
    alert: 'HedgerowHoldDownExtended',
    expr: 'hedgerow_waiting{code="hold-down"} > 0',
    for: '15m',
    advice: waitingCatalogue['hold-down'],
  },
  ...(['route', 'route-refused'] as const).map((code) => ({
    alert: 'HedgerowRoutesFail',
    expr: `hedgerow_waiting{code="${code}"} > 0`,
    for: '5m',
    advice: waitingCatalogue[code],
    code,
  })),
  {
    alert: 'HedgerowSlowDisk',
    // Three syncs, with a margin because increase() extrapolates. Prometheus 3 stores the bound as "1.0".
    expr: `increase(${syncs}_count[10m]) - ignoring (le) increase(${syncs}_bucket{le=~"1|1[.]0"}[10m]) > 2.5`,
    advice: {
      ...warnings.slow,
      steps: ['Move other writers off the disk of the state directory, or replace it.'],
    },
    summary: `${instance}: Several disk syncs took over 1 s within ten minutes.`,
  },
  {
    alert: 'HedgerowSlowEventLoop',
    expr: 'rate(hedgerow_event_loop_delay_seconds_sum[5m]) > 1 / 3',
    // This is longer than the window, so that a single stall never fires.
    for: '10m',
    advice: {
      ...warnings.slow,
      steps: ['Run `top` to see whether the agent lacks CPU or memory, or waits for its disk.'],
    },
    summary: `${instance}: The agent is stalled for over a third of the time.`,
  },
];

function ruleLines({ advice, ...rule }: Rule): readonly string[] {
  const { summary = `${instance}: ${advice.title}.`, severity = advice.severity } = rule;
  return [
    `- alert: ${rule.alert}`,
    `  expr: ${rule.expr}`,
    ...(rule.for === undefined ? [] : [`  for: ${rule.for}`]),
    '  labels:',
    `    severity: ${severity}`,
    ...(rule.code === undefined ? [] : [`    code: ${rule.code}`]),
    '  annotations:',
    `    summary: ${JSON.stringify(summary)}`,
    '    description: |-',
    `      ${advice.impact}`,
    ...advice.steps.map((step, at) => `      ${at + 1}. ${step}`),
    ...(advice.risk === undefined ? [] : [`      Risk: ${advice.risk}`]),
    `    runbook: ${advice.runbook}`,
  ];
}

/** The text of the file. */
export function alertRules(): string {
  return [
    '# Alert rules for Prometheus: name this file under rule_files. Each `runbook` is a file under /usr/share/doc/hedgerow on the nodes.',
    '# Generated by tests/generators/alertRules.ts. To update: npx vitest run tests/tidy/diagnostics.test.ts -u',
    'groups:',
    '  - name: hedgerow',
    '    rules:',
    ...rules.flatMap(ruleLines).map((line) => `      ${line}`),
    '',
  ].join('\n');
}
