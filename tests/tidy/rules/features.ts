// The rules that keep the features of node-agent apart from the member and from the frames.
import { posix } from 'node:path';
import {
  child,
  imports,
  type Node,
  nameOf,
  nodes,
  type ProjectFile,
  packageSources,
  problem,
  type Rule,
} from '../source.ts';

/** The folder that holds the member, the features and the frames. */
export const agentSource = 'packages/node-agent/src';

const features = 'kubernetes|migration|runtimes|network|dns|containers|ranges|ipam';
const inFeature = new RegExp(`^(${features})/`);

/** The parts of features that plug into a frame. The last pattern has programs that only commands run. */
const frameParts: readonly (readonly [frame: string, part: RegExp])[] = [
  ['api', new RegExp(`^(${features})/((?!routes/)\\w+/)?routes\\.ts$`)],
  ['cli', new RegExp(`^(${features})/(commands|doctor|setup)/`)],
  ['cli', /^(kubernetes\/(controller|manager|nodeLifecycle)|migration\/import)\//],
];

/** The path below `agentSource`, or '' for a file elsewhere. */
function agentPath(path: string): string {
  return path.startsWith(`${agentSource}/`) ? path.slice(agentSource.length + 1) : '';
}

/** The frame that a feature's file plugs into. The rules on layers and cycles count the file as part of that frame. */
export function frameOf(path: string): string | undefined {
  return frameParts.find(([, part]) => part.test(agentPath(path)))?.[0];
}

/** Reports each import of a file that matches `target` by a file that `isBarred`. Both get paths below `agentSource`. */
function barredImports(
  files: readonly ProjectFile[],
  isBarred: (path: string) => boolean,
  target: RegExp,
  message: string,
): readonly string[] {
  return packageSources(files)
    .filter(({ path }) => agentPath(path) !== '' && !/\/test[A-Z]\w*\.ts$/.test(path))
    .filter(({ path }) => isBarred(agentPath(path)))
    .flatMap((file) =>
      imports(file)
        .filter(({ from }) => from.startsWith('.'))
        .filter(({ from }) => target.test(agentPath(posix.join(posix.dirname(file.path), from))))
        .map(({ from, node }) => problem(file, node.start, `${from}: ${message}`)),
    );
}

/** The files that list what the features add: to a member, the commands, the routes, `doctor`, `up` and `down`. */
const lists: readonly string[] = [
  'entries/startAgent.ts',
  'api/operations.ts',
  'cli/commands/all.ts',
  'cli/commands/up/facts.ts',
  'cli/commands/up/upPlan.ts',
  'cli/commands/up/downPlan.ts',
  'cli/commands/up/realNode.ts',
  'cli/doctor/facts.ts',
  'cli/doctor/gather.ts',
  'cli/doctor/diagnose.ts',
  'runtimes/commands/runDocker.ts',
];

/** The files of the frames that call a feature although they list nothing. Put new code into the feature instead. */
const callers: readonly string[] = [
  'api/client.ts',
  'cli/commands/agent.ts',
  'cli/commands/departures.ts',
  'cli/commands/doctor.ts',
  'cli/commands/init.ts',
  'cli/commands/join.ts',
  'cli/commands/poolSpace.ts',
  'cli/commands/status.ts',
  'cli/commands/up/commands.ts',
  'cli/commands/up/realHost.ts',
  'cli/commands/up/report.ts',
  'cli/commands/up/request.ts',
  'cli/commands/up/settings.ts',
  'cli/commands/up.ts',
  'cli/doctor/agentChecks.ts',
  'cli/doctor/connections.ts',
  'cli/joining.ts',
  'cli/text/statusText.ts',
];

/** A feature owns its commands, routes and checks. */
export const frameImports: Rule = {
  says: 'only the named files of cli/, api/ and map/ import a feature',
  check: (files) =>
    barredImports(
      files,
      (path) => /^(cli|api|map)\//.test(path) && ![...lists, ...callers].includes(path),
      inFeature,
      'move this code into the feature, and add it to a list',
    ),
};

/** Deleting dns/ breaks only the lists. */
export const dnsImports: Rule = {
  says: 'only the files that list features import dns/',
  check: (files) =>
    barredImports(
      files,
      (path) => !path.startsWith('dns/') && !lists.includes(path),
      /^dns\//,
      'move this code into dns/, or move what both need to a lower layer',
    ),
};

/** The member calls its features through member/feature.ts. Unlike `layerOrder`, this covers the files at its top too. */
export const memberFeatures: Rule = {
  says: 'member/ imports no feature',
  check: (files) =>
    barredImports(
      files,
      (path) => path.startsWith('member/'),
      /^(?!$|(member|contract|support)\/)/,
      'call a hook of member/feature.ts',
    ),
};

const kinds = new Set<string | undefined>(['host', 'replica', 'peer']);
const kindFields = new Set<string | undefined>(['host', 'ranges', 'library', 'sharedNames']);
const kindTests = /^is(Never)?(Host|Replica|Library)$/;

/** What differs between a host, a replica and a peer belongs to a feature. */
export const memberKinds: Rule = {
  says: 'member/ tests no kind of member',
  check: (files) =>
    packageSources(files)
      .filter(({ path }) => agentPath(path).startsWith('member/'))
      .flatMap((file) =>
        nodes(file)
          .filter(({ node }) => testsKind(node) && !isAboutOtherMember(file, node))
          .map(({ node }) => problem(file, node.start, 'let a feature decide this, in a hook')),
      ),
};

/** `queryKind` returns the kind of another member, which every member must be able to tell. */
function isAboutOtherMember(file: ProjectFile, node: Node): boolean {
  return (
    node.type === 'BinaryExpression' && file.text.slice(node.start, node.end).includes('queryKind(')
  );
}

/** True for `parts.host` and the like, for a name such as `isHost`, and for a comparison with the name of a kind. */
function testsKind(node: Node): boolean {
  const name = (field: string): string | undefined => nameOf(child(node, field));
  const isKind = (field: string): boolean =>
    child(node, field)?.type === 'Literal' && kinds.has(name(field));
  switch (node.type) {
    case 'MemberExpression':
      return name('object') === 'parts' && kindFields.has(name('property'));
    case 'Identifier':
      return kindTests.test(nameOf(node) ?? '');
    case 'BinaryExpression':
      return isKind('left') || isKind('right');
    case 'SwitchCase':
      return isKind('test');
    default:
      return false;
  }
}
