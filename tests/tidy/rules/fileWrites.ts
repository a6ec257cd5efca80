import {
  child,
  children,
  imports,
  type Node,
  nameOf,
  nodes,
  type ProjectFile,
  packageSources,
  problem,
  type Rule,
} from '../source.ts';

const AGENT = 'packages/node-agent/src/';

/** Files and folders whose writes need not outlast a boot. */
const VOLATILE: readonly string[] = [
  // These write in the run directory.
  'packages/cni/src/node/',
  `${AGENT}containers/rundir/`,
  `${AGENT}containers/allocator/ticket.ts`,
  `${AGENT}support/privateSocket.ts`,
  `${AGENT}dns/hostsFiles.ts`,
  `${AGENT}dns/podmanLabels.ts`,
  `${AGENT}containers/leaks/sandboxes.ts`,
  `${AGENT}network/firewall/ownForwarding.ts`,
  `${AGENT}network/published.ts`,
  `${AGENT}dns/commands/docker/names.ts`,
  // This writes in a temporary directory.
  `${AGENT}kubernetes/manager/secrets.ts`,
];

/** Single functions that a file may use. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  // Prints to standard output and standard error.
  [`${AGENT}cli/io.ts`]: 'writeSync',
  // Sets kernel parameters in /proc/sys.
  [`${AGENT}network/kernel/access.ts`]: 'writeFileSync',
  // Every start checks the modes again.
  [`${AGENT}member/store/stateDirectory.ts`]: 'chmodSync',
};

/** What `node:fs` has that changes nothing. Calls of `openSync` are checked one by one. */
const READS =
  /^((access|close|exists|[fl]?stat|statfs|glob|opendir|read|readdir|readFile|readlink|realpath)(Sync)?|constants|createReadStream|openSync|watch)$/;
const FS = /^(node:)?fs(\/promises)?$/;
const TEST_SUPPORT = /\/test[A-Z]\w*\.ts$|\.fixture\.ts$/;
const ADVICE = 'change persistent files through support/disk.ts';

/** A change that is not synced, together with its directory, is undone by a power cut. */
export const fileWrites: Rule = {
  says: 'only support/disk.ts changes persistent files',
  check: (files) =>
    packageSources(files)
      .filter(({ path }) => path !== `${AGENT}support/disk.ts` && !TEST_SUPPORT.test(path))
      .filter(({ path }) => !VOLATILE.some((start) => path.startsWith(start)))
      .flatMap((file) => [...writingImports(file), ...writingCalls(file)]),
};

function writingImports(file: ProjectFile): readonly string[] {
  return imports(file)
    .filter(({ from, node }) => FS.test(from) && !isType(node))
    .flatMap(({ node }) =>
      importedNames(node)
        .filter((name) => !READS.test(name) && name !== EXCEPTIONS[file.path])
        .map((name) => problem(file, node.start, `${name} can write; ${ADVICE}`)),
    );
}

function importedNames(node: Node): readonly string[] {
  if (node.type !== 'ImportDeclaration') return ['node:fs'];
  return children(node, 'specifiers')
    .filter((specifier) => !isType(specifier))
    .map((specifier) => nameOf(child(specifier, 'imported')) ?? 'node:fs');
}

function writingCalls(file: ProjectFile): readonly string[] {
  return nodes(file).flatMap(({ node }) => {
    if (node.type !== 'CallExpression') return [];
    const [first, second] = children(node, 'arguments');
    const opensToWrite = nameOf(child(node, 'callee')) === 'openSync' && nameOf(second) !== 'r';
    const loadsModule = first?.type === 'Literal' && FS.test(nameOf(first) ?? '');
    return opensToWrite || loadsModule ? [problem(file, node.start, ADVICE)] : [];
  });
}

function isType(node: Node): boolean {
  return node.type === 'TSImportType' || node['importKind'] === 'type';
}
