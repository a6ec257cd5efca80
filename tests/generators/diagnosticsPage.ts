// Renders the diagnostics catalogue: a row for each code in docs/reference/diagnostics.md, and all messages in causes.md.

import { posix } from 'node:path';
import {
  type Advice,
  alarms,
  type Catalogue,
  grantRefusals,
  recoveryActions,
  refusals,
  type WarningArguments,
  type Wording,
  waitingCatalogue,
  warnings,
} from '@hedgerow/core/internal/diagnostics';
import { agentFindings } from '../../packages/node-agent/src/cli/doctor/messages.ts';
import { withFlagNames } from '../../packages/node-agent/src/cli/flagNames.ts';
import {
  type OverlapArguments,
  overlapCatalogue,
} from '../../packages/node-agent/src/containers/networks/messages.ts';
import { dnsFindings } from '../../packages/node-agent/src/dns/doctor/messages.ts';
import { networkFindings } from '../../packages/node-agent/src/network/doctor/messages.ts';
import { runtimeFindings } from '../../packages/node-agent/src/runtimes/doctor/messages.ts';
import {
  alarmExamples,
  type Examples,
  grantRefusalExamples,
  refusalExamples,
  waitingExamples,
} from './diagnosticExamples.ts';
import { type FindingArguments, findingExamples } from './findingExamples.ts';
import { warningExamples } from './warningExamples.ts';

/** One code with its sample messages, as the command line words them. */
export interface RenderedCode extends Advice {
  readonly code: string;
  readonly riskyCauses?: readonly PropertyKey[];
  readonly samples: readonly { cause: string; args: readonly string[]; message: string }[];
}

function sampleText(text: string | Wording): string {
  if (typeof text === 'string') return withFlagNames(text);
  const { message, remedy, severity } = text;
  return [withFlagNames(message), remedy && `**Remedy:** ${remedy}`, severity && `(${severity})`]
    .filter(Boolean)
    .join(' ');
}

function renderCatalogue<Codes>(
  catalogue: Catalogue<Codes, string | Wording>,
  examples: Examples<Codes>,
): RenderedCode[] {
  const keys = <T extends object>(of: T) => Object.keys(of) as (keyof T & string)[];
  return keys(catalogue).map((code) => {
    const { messages } = catalogue[code];
    const samples = keys(messages).flatMap((cause) =>
      examples[code][cause].map((args) => ({
        cause,
        args: Object.keys(args as object),
        message: sampleText(messages[cause](args)),
      })),
    );
    return { ...catalogue[code], code, samples };
  });
}

/** The findings of all features, in the order of their examples. */
function renderFindings(): RenderedCode[] {
  const findings = { ...agentFindings, ...networkFindings, ...runtimeFindings, ...dnsFindings };
  const order = Object.keys(findingExamples);
  return renderCatalogue<FindingArguments>(findings, findingExamples).sort(
    (a, b) => order.indexOf(a.code) - order.indexOf(b.code),
  );
}

/** The whole catalogue, in the sections of the page. */
export const sections: readonly { heading: string; intro: string; entries: RenderedCode[] }[] = [
  {
    heading: 'Alarms',
    intro:
      'An alarm needs an operator. If it closed blocks that containers still use, its message ends with the number of addresses in use, which is also the argument `inUse`.',
    entries: renderCatalogue(alarms, alarmExamples),
  },
  {
    heading: 'Waiting codes',
    intro:
      'A waiting code says what a host cannot do yet. Short waits are normal; the agent logs those that last 30 s.',
    entries: renderCatalogue(waitingCatalogue, waitingExamples),
  },
  {
    heading: 'Warnings and advice',
    intro:
      'A warning is a likely misconfiguration; a healthy cluster has none. Codes of severity `info` are advice, which only `member ls` and `authority ls` print. In JSON, both are in `notices`, with `code`, `cause`, `args`, `severity`, `message`, `remedy` and `runbook`.',
    entries: renderCatalogue<OverlapArguments & WarningArguments>(
      { ...overlapCatalogue, ...warnings },
      warningExamples,
    ),
  },
  {
    heading: 'Findings of doctor',
    intro:
      '`hedgerow doctor` reports the codes above and these. With `--json`, each fault in `findings` has `code`, `cause`, `args`, `severity` and `runbook`, and its remedy in `todo`. Some causes of a critical code are only warnings.',
    entries: renderFindings(),
  },
  {
    heading: 'Refusals of commands',
    intro:
      '`forget`, `leave`, `rejoin` and commands that need the agent fail with these codes because of the state of the node or the cluster. With `--json` they print `code` and `message`. Other refusals, such as those of invalid input, are not listed.',
    entries: renderCatalogue(refusals, refusalExamples),
  },
  {
    heading: 'Refusals between nodes',
    intro:
      'A donor refuses a request for space for one of these reasons. The requester shows the message under the waiting code `space`, and asks other members.',
    entries: renderCatalogue(grantRefusals, grantRefusalExamples),
  },
];

const note =
  '<!-- Generated from the catalogues of messages in the source. To update: npx vitest run tests/tidy/diagnostics.test.ts -u -->';

const head = `# Diagnostics

${note}

\`hedgerow status\`, the log, the live map and the [alert rules](../monitoring/alerts.yaml) use these codes. Each links to its runbook.
[The full catalogue](causes.md) has the causes of each, with arguments and sample messages.

In \`hedgerow status --json\`, each entry of \`alarms\` and \`waiting\` has \`code\`, \`cause\`, \`args\`, \`message\`, \`title\`, \`severity\`,
\`impact\`, \`steps\` and \`runbook\`, and \`risk\` if it names a destructive command. Match on \`code\`: the wording may change, and new codes and causes may be added. Messages name members;
\`args\` holds their ids. The severity is \`critical\` (act now), \`warning\` (act if it lasts) or \`info\` (normally no action).`;

/** The impact and the steps are left to the runbooks and the full catalogue. */
function codeTable(entries: readonly RenderedCode[]): string {
  const rows = entries.map(({ code, title, severity, runbook }) => {
    const link = posix.relative('docs/reference', runbook);
    return `| [\`${code}\`](${link}) | ${severity} | ${title}. |`;
  });
  return ['| code | severity | meaning |', '| --- | --- | --- |', ...rows].join('\n');
}

/** The only step of most warnings and findings, which the page's introduction states once. */
const applyRemedy = /^Apply the remedy that `hedgerow doctor` prints(, and run it again)?\.$/;

/** The runbooks are written for the codes of these sections, and have their impact, steps and risks. */
const sectionsWithRunbooks = ['Alarms', 'Waiting codes'];

function adviceParagraphs({ impact, steps, risk }: Advice): readonly string[] {
  const numbered = steps.map((step, at) => `${at + 1}. ${step}`).join('\n');
  return [
    impact,
    ...(applyRemedy.test(steps.join()) ? [] : [numbered]),
    ...(risk === undefined ? [] : [`Risk: ${risk}`]),
  ];
}

function entryText(entry: RenderedCode, hasOwnRunbook: boolean): string {
  const { code, title, runbook, samples } = entry;
  const rows = samples.map(({ cause, args, message }) => {
    const names = args.map((name) => `\`${name}\``).join(', ');
    return `| \`${cause}\` | ${names} | ${message.replaceAll('<', '\\<')} |`;
  });
  return [
    `### \`${code}\`: ${title}`,
    ...(hasOwnRunbook ? [] : adviceParagraphs(entry)),
    `[Runbook](${posix.relative('docs/reference', runbook)}).`,
    ['| cause | arguments | message |', '| --- | --- | --- |', ...rows].join('\n'),
  ].join('\n\n');
}

const recoveryIntro = `## Recovery steps

When a node needs an operator, \`hedgerow status --verbose\` and \`hedgerow doctor\` print numbered steps. With \`--json\` they are the list \`recovery\`, whose entries
have \`action\`, \`members\` (ids), \`summary\`, \`commands\` and \`risk\`. Do not run the commands from a script: no node can tell whether an
unreachable machine is off. A member is proposed for removal after the reclaim delay, or after three heartbeats if this node or a leaving one waits for it.
The [actions](causes.md#recovery-steps) are ${Object.keys(recoveryActions)
  .map((action) => `\`${action}\``)
  .join(', ')}.`;

function recoveryTable(): string {
  const rows = Object.entries(recoveryActions).map(([action, describe]) => {
    const {
      summary,
      commands,
      risk = 'None.',
    } = describe(['birch', 'cedar'], { isOperator: true, holdDownMs: 86_400_000 });
    const quoted = commands.map((command) => `\`${command}\``).join(', ');
    return `| \`${action}\` | ${summary} | ${quoted} | ${risk} |`;
  });
  return ['| action | summary | commands | risk |', '| --- | --- | --- | --- |', ...rows].join(
    '\n',
  );
}

/** The text of docs/reference/diagnostics.md. */
export function diagnosticsPage(): string {
  const parts = sections.flatMap(({ heading, intro, entries }) => [
    `## ${heading}`,
    intro,
    codeTable(entries),
  ]);
  return `${[head, ...parts, recoveryIntro].join('\n\n')}\n`;
}

/** The text of docs/reference/causes.md. */
export function messagesPage(): string {
  const parts = sections.flatMap(({ heading, entries }) => [
    `## ${heading}`,
    ...entries.map((entry) => entryText(entry, sectionsWithRunbooks.includes(heading))),
  ]);
  const intro =
    'The messages of each [diagnostic code](diagnostics.md), with sample values. For an alarm or a waiting code, follow its runbook, which also states the risks. For a warning or a finding, apply the remedy that `hedgerow doctor` prints.';
  return `${['# Causes and messages', note, intro, ...parts, '## Recovery steps', recoveryTable()].join('\n\n')}\n`;
}
