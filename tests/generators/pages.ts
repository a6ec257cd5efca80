// The API documentation of all packages, out of the comments in their code: a page for each main entry point, and
// a line for each protocol module. What is exported without a comment, or mentions a type that is not exported, is a warning.
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  Application,
  type DeclarationReflection,
  Logger,
  LogLevel,
  type ProjectReflection,
  ReflectionGroup,
  ReflectionKind,
  type TypeDocOptions,
} from 'typedoc';
import type { PluginOptions } from 'typedoc-plugin-markdown';
import { publicEntries } from './entries.ts';

/** Where the pages lie. */
export const folder: string = fileURLToPath(new URL('../../docs/api/', import.meta.url));

/** What TypeDoc made, by path below `folder`, and what it misses. */
export interface ApiDocs {
  readonly pages: ReadonlyMap<string, string>;
  readonly warnings: readonly string[];
}

const NOTE = '<!-- Written by `npm run api` from the comments in the code. -->';

/** The modules that get a page, in the order of the index. */
const MODULES = [
  'node-agent',
  'node-agent/allocator',
  'node-agent/testing',
  'cni',
  'core',
  'core/address',
  'core/entries',
  'core/testing',
  'core/testing/arbitraries',
];

/** Warnings that are none. People write programs against the simulator: its page alone must leave nothing open. */
const IGNORED_WARNINGS = [
  // Elsewhere the comment of a type may speak for its members.
  /\((Property|\w+Signature)\), defined in (?!@hedgerow\/core\/src\/testing\/)/,
  // Elsewhere in core a type may have parts that are named for its own file only.
  / is referenced by core\/(?!testing\.)/,
  // The protocol's own types are not public. Editors show them from the type declarations.
  /defined in @hedgerow\/core\/src\/(?!testing\/)\S+ is referenced by /,
];

const options: TypeDocOptions & Partial<PluginOptions> = {
  entryPoints: [...publicEntries().values()].sort(),
  tsconfig: fileURLToPath(new URL('tsconfig.json', import.meta.url)),
  // The build checks types.
  skipErrorChecking: true,
  plugin: ['typedoc-plugin-markdown'],
  name: 'Hedgerow',
  logLevel: 'Warn',
  readme: 'none',
  router: 'module',
  // Readers start from a function, such as `createAgent`.
  groupOrder: ['Functions', 'Classes', 'Constructors', 'Properties', 'Accessors', 'Methods', '*'],
  disableSources: true,
  excludeExternals: true,
  excludeInternal: true,
  excludePrivate: true,
  hidePageHeader: true,
  hideBreadcrumbs: true,
  pageTitleTemplates: { index: 'API', module: '@hedgerow/{name}' },
  indexFormat: 'table',
  interfacePropertiesFormat: 'table',
  classPropertiesFormat: 'table',
  parametersFormat: 'table',
  typeAliasPropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  useCodeBlocks: true,
  validation: { notExported: true, notDocumented: true, invalidLink: true },
  packagesRequiringDocumentation: ['@hedgerow/core', '@hedgerow/cni', '@hedgerow/node-agent'],
  requiredToBeDocumented: [
    'Class',
    'Constructor',
    'Interface',
    'Function',
    'Variable',
    'TypeAlias',
    'Property',
    'Method',
    'Accessor',
  ],
};

/** Documents what the packages export. Takes seconds. */
export async function apiPages(): Promise<ApiDocs> {
  const out = mkdtempSync(join(tmpdir(), 'hedgerow-api-'));
  try {
    const outputs = [{ name: 'markdown', path: out }];
    const app = await Application.bootstrapWithPlugins({ ...options, outputs } as TypeDocOptions);
    const warnings = collectWarnings(app);
    const project = await app.convert();
    if (project === undefined)
      throw new Error(`TypeDoc cannot read the code: ${[...warnings].join('\n')}`);
    simplifyProject(project);
    validate(app, project);
    await app.generateOutputs(project);
    return { pages: readPages(out), warnings: [...warnings] };
  } finally {
    rmSync(out, { recursive: true });
  }
}

/** Calls modules as programs import them. */
function simplifyProject(project: ProjectReflection): void {
  for (const module of project.children ?? [])
    module.name = module.name.replace(/\/(src|signing)\b/g, '');
  const types = project.getReflectionsByKind(ReflectionKind.Interface) as DeclarationReflection[];
  // `Agent` extends one private interface for each area. Readers see its methods as its own.
  for (const agent of types.filter((one) => one.getFullName() === 'node-agent.Agent')) {
    agent.groups = groupsByTask(agent);
    delete agent.extendedTypes;
    delete agent.typeHierarchy;
    for (const member of agent.children ?? [])
      for (const part of [member, ...(member.signatures ?? [])]) delete part.inheritedFrom;
  }
}

/** The headings of `Agent`'s methods, in order, by the interface that declares them. */
const TASKS: Readonly<Record<string, readonly string[]>> = {
  'Wait, listen and stop': ['Agent'],
  'Allocate, find and release addresses': [
    'AddressMethods',
    'DurableMethods',
    'DurableUpdateMethods',
  ],
  'Export and import durable addresses': ['DurableFileMethods'],
  'Read the status': ['StatusMethods', 'ClusterViewMethods'],
  'Change pools': ['PoolMethods'],
  'Admit members and change keys': ['TokenMethods', 'ReconnectMethods', 'MemberMethods'],
  'Drain and remove members': ['DrainMethods', 'DepartureMethods'],
  'Migrate from another allocator': ['MigrationMethods'],
  'Resolve disputes and checkpoints': ['DisputeMethods', 'CheckpointMethods'],
};

function groupsByTask(agent: DeclarationReflection): ReflectionGroup[] {
  const tasks = Object.keys(TASKS).map((title) => new ReflectionGroup(title, agent));
  for (const method of agent.getChildrenByKind(ReflectionKind.Method)) {
    const area = method.inheritedFrom?.name.split('.')[0] ?? 'Agent';
    const task = tasks.find(({ title }) => TASKS[title]?.includes(area));
    if (task === undefined) throw new Error(`Add ${area} to TASKS in tests/generators/pages.ts`);
    task.children.push(method);
  }
  return [...(agent.groups ?? []).filter(({ title }) => title !== 'Methods'), ...tasks];
}

/** TypeDoc looks for mentioned types without a page in one package: that of the project. */
function validate(app: Application, project: ProjectReflection): void {
  for (const name of options.packagesRequiringDocumentation ?? []) {
    project.packageName = name;
    app.validate(project);
  }
}

function readPages(out: string): ReadonlyMap<string, string> {
  const paths = globSync('**/*.md', { cwd: out }).sort();
  return new Map(
    paths.map((path) => {
      const page = readFileSync(join(out, path), 'utf8');
      return [path, `${NOTE}\n${path === 'README.md' ? indexPage(page) : page}`];
    }),
  );
}

/** Orders TypeDoc's alphabetical table of modules. */
function indexPage(generated: string): string {
  const rows = generated.split('\n').filter((line) => line.startsWith('| ['));
  return [
    '# API',
    '',
    'These are all public entry points. [Compatibility](../reference/compatibility.md#what-keeps-working) says which of their names are stable.',
    '',
    '| module of `@hedgerow/` | contents |',
    '| --- | --- |',
    ...MODULES.flatMap((name) => rows.filter((row) => row.startsWith(`| [${name}](`))),
    '',
  ].join('\n');
}

function collectWarnings(app: Application): ReadonlySet<string> {
  const warnings = new Set<string>();
  app.logger = new (class extends Logger {
    override log(message: string, level: LogLevel): void {
      const isRelevant =
        level >= LogLevel.Warn && !IGNORED_WARNINGS.some((one) => one.test(message));
      if (isRelevant) warnings.add(message);
    }
  })();
  return warnings;
}
