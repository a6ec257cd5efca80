// The published page: the same text for the same outcomes, nothing of when or how fast.

import { debianVersion } from './peers.ts';
import type { Level, Rule, RuleGroup } from './rule.ts';
import type { Outcome, Report } from './runSuite.ts';

const LEVELS: readonly Level[] = ['must', 'should', 'convention', 'claim'];

const HEAD = `# Conformance of CNI IPAM plugins

\`npm run conformance\` writes this page, and a test checks that it is current.

The suite in this folder treats an IPAM plugin as a black box. It runs the executable as a container
runtime would, and checks it against the [CNI specification](https://github.com/containernetworking/cni/blob/spec-v1.1.0/SPEC.md).
Each rule has a level:

- **must** or **should**: from the specification, with version and section.
- **convention**: from CNI's CONVENTIONS.md or its reference library.
- **claim**: from the plugin's own documentation.

**Not claimed** is not a failure. The rule concerns a feature or a CNI version that the plugin does not claim to support. Versions before
0.3.0 have another result format, so only the rule version-4 covers them.
`;

const FOOT = `## Test your own plugin

The suite needs only Node 26 or later, and runs from a copy of its folder. With strace, it also checks plugins that are killed part-way.

\`\`\`sh
node tests/conformance/main.ts --plugin /opt/cni/bin/my-ipam --config my-ipam.json
\`\`\`

*Not run by the tests with these paths.*

\`my-ipam.json\` can be an ordinary network configuration with an \`ipam\` section. The suite then checks only the rules that need no claim.
To check more, use an object with these keys:

| key | value |
| --- | --- |
| \`network\` | the network configuration. Released addresses must be reusable at once, so turn off any cooldown |
| \`claims\` | the features that the plugin supports; see [claims.ts](claims.ts) |
| \`prepare\`, \`remove\` | commands with arguments that run before and after each rule |
| \`netns\` | the network namespace to pass, if the plugin needs one that exists |
| \`age\` | a command that makes allocations look old, for a GC that spares recent ones |

\`{state}\` anywhere in the file stands for a fresh directory. [hostLocal.json](subjects/hostLocal.json) and
[static.json](subjects/static.json) are examples.

\`--only del,gc\` selects groups or single rules, and \`--json\` prints the results as JSON. The exit code is 1 if a **must** rule is broken.
`;

/** The whole page. */
export function formatPage(reports: readonly Report[], groups: readonly RuleGroup[]): string {
  const sections = groups.map((group) => formatGroup(group, reports));
  return [HEAD, formatSummary(reports, groups), ...sections, FOOT].join('\n');
}

function formatSummary(reports: readonly Report[], groups: readonly RuleGroup[]): string {
  const rules = groups.flatMap((group) => group.rules);
  const rows = reports.map((report) => {
    const cells = LEVELS.map((level) => {
      const outcomes = rules.filter((rule) => rule.level === level).map(outcomeLookup(report));
      const passedCount = outcomes.filter(({ kind }) => kind === 'kept').length;
      const claimedCount = outcomes.filter(({ kind }) => kind !== 'not claimed').length;
      return `${passedCount} of ${claimedCount}`;
    });
    const { name, plugin } = report.subject;
    const version = debianVersion(plugin) ?? 'this tree';
    return `| ${[`\`${name}\``, version, report.listed.join(' '), ...cells].join(' | ')} |`;
  });
  const head = ['plugin', 'from', 'lists', ...LEVELS.map((level) => `${level} kept`)];
  const notes = reports.flatMap(({ subject: { name, notes: text, documentation } }) => {
    const claims = documentation === undefined ? [] : [`claims: ${documentation}`];
    return `- \`${name}\`: ${[...(text === undefined ? [] : [text]), ...claims].join('; ')}`;
  });
  return `${table(head, rows)}\n${notes.join('\n')}\n`;
}

function formatGroup({ title, rules }: RuleGroup, reports: readonly Report[]): string {
  const rows = rules.map((rule) => {
    const cells = reports.map((report) => OUTCOME_LABELS[outcomeLookup(report)(rule).kind]);
    return `| ${[rule.id, rule.says, rule.level, rule.source, ...cells].join(' | ')} |`;
  });
  const names = reports.map(({ subject }) => `\`${subject.name}\``);
  const body = table(['rule', '', 'level', 'source', ...names], rows);
  const notes = rules.flatMap((rule) => reports.flatMap((report) => violationNote(rule, report)));
  return `## ${title}\n\n${body}${notes.length > 0 ? `\n${notes.join('\n')}\n` : ''}`;
}

const OUTCOME_LABELS: Readonly<Record<Outcome['kind'], string>> = {
  kept: 'kept',
  broken: '**broken**',
  'not claimed': 'not claimed',
};

function violationNote(rule: Rule, report: Report): readonly string[] {
  const outcome = outcomeLookup(report)(rule);
  if (outcome.kind !== 'broken') return [];
  const reason = outcome.reason.replaceAll('`', "'");
  return [`- ${rule.id}, \`${report.subject.name}\`: \`${reason}\``];
}

function outcomeLookup({ outcomes, subject }: Report): (rule: Rule) => Outcome {
  return ({ id }) => {
    const outcome = outcomes.get(id);
    if (outcome === undefined) throw new Error(`${subject.name} was not run over ${id}`);
    return outcome;
  };
}

function table(head: readonly string[], rows: readonly string[]): string {
  const line = `|${' --- |'.repeat(head.length)}`;
  return `${[`| ${head.join(' | ')} |`, line, ...rows].join('\n')}\n`;
}
