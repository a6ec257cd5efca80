// The API documentation of all packages, out of the comments in their code: a page for each public entry point.
// What is exported without a comment, or mentions a type that is not exported, is a warning.
import { fileURLToPath } from 'node:url';
import {
  Application,
  Converter,
  type DeclarationReflection,
  Logger,
  LogLevel,
  type ProjectReflection,
  ReflectionKind,
  type TypeDocOptions,
  TypeScript,
} from 'typedoc';
import { apiPage, commentOf, type Grouping, type Layout } from './apiPage.ts';
import { publicEntries } from './entries.ts';
import { responseNames } from './responseSchemas.ts';

/** Where the pages lie. */
export const folder: string = fileURLToPath(new URL('../../docs/api/', import.meta.url));

/** The pages by their path below `folder`, and what TypeDoc misses in the code. */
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

const options: TypeDocOptions = {
  entryPoints: [...publicEntries().values()].sort(),
  tsconfig: fileURLToPath(new URL('tsconfig.json', import.meta.url)),
  // The build checks types.
  skipErrorChecking: true,
  name: 'Hedgerow',
  logLevel: 'Warn',
  readme: 'none',
  // Members keep the order of the source, in which related ones are adjacent.
  sort: ['source-order'],
  disableSources: true,
  excludeExternals: true,
  excludeInternal: true,
  excludePrivate: true,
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
  const app = await Application.bootstrap(options);
  const warnings = collectWarnings(app);
  keepRestElements(app);
  const project = await app.convert();
  if (project === undefined)
    throw new Error(`TypeDoc cannot read the code: ${[...warnings].join('\n')}`);
  const modules = orderedModules(project);
  validate(app, project);
  nameParameters(project);
  const pages = new Map([['README.md', `${NOTE}\n${indexPage(modules)}`]]);
  const layouts: Readonly<Record<string, Layout>> = {
    'node-agent': { groupings: { Agent: agentTasks }, responses: responseNames() },
  };
  for (const module of modules)
    pages.set(`${module.name}.md`, `${NOTE}\n${apiPage(module, layouts[module.name])}`);
  return { pages, warnings: [...warnings] };
}

/** TypeDoc prints the return type `[A, ...A[]]` as a pair, unless it converts the type as it is written. */
function keepRestElements({ converter }: Application): void {
  converter.on(Converter.EVENT_CREATE_SIGNATURE, (context, signature, declaration) => {
    const written = declaration?.type;
    if (
      written !== undefined &&
      TypeScript.isTypeNode(written) &&
      written.getText().includes('...')
    )
      signature.type = converter.convertType(context.withScope(signature), written);
  });
}

/** Names the modules as programs import them, and sorts them for the index. */
function orderedModules(project: ProjectReflection): readonly DeclarationReflection[] {
  const modules = project.children ?? [];
  for (const module of modules) {
    module.name = module.name.replace(/\/(src|signing)\b/g, '');
    if (!MODULES.includes(module.name))
      throw new Error(`Add ${module.name} to MODULES in tests/generators/pages.ts`);
  }
  return modules.toSorted((a, b) => MODULES.indexOf(a.name) - MODULES.indexOf(b.name));
}

/** TypeDoc prints a rest parameter without its dots, and a destructured one under a placeholder. */
function nameParameters(project: ProjectReflection): void {
  for (const parameter of project.getReflectionsByKind(ReflectionKind.Parameter)) {
    if (parameter.name === '__namedParameters') parameter.name = 'input';
    if (parameter.flags.isRest) parameter.name = `...${parameter.name}`;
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

/** `Agent` extends one private interface for each area. Readers see its methods as its own. */
const agentTasks: Grouping = {
  titles: Object.keys(TASKS),
  titleOf(member) {
    if (!member.kindOf(ReflectionKind.Method)) return undefined;
    const area = member.inheritedFrom?.name.split('.')[0] ?? 'Agent';
    const title = Object.keys(TASKS).find((each) => TASKS[each]?.includes(area));
    if (title === undefined) throw new Error(`Add ${area} to TASKS in tests/generators/pages.ts`);
    return title;
  },
};

/** TypeDoc looks for mentioned types without a page in one package: that of the project. */
function validate(app: Application, project: ProjectReflection): void {
  for (const name of options.packagesRequiringDocumentation ?? []) {
    project.packageName = name;
    app.validate(project);
  }
}

function indexPage(modules: readonly DeclarationReflection[]): string {
  const rows = modules.map((module) => {
    const [summary = ''] = commentOf(module).split(/(?<=\.)\s/);
    return `| [${module.name}](${module.name}.md) | ${summary.replaceAll('\n', ' ')} |`;
  });
  return [
    '# API',
    '',
    'These are all public entry points. [Compatibility](../reference/compatibility.md#what-keeps-working) says which of their names are stable.',
    'Editors show the same comments, and which properties are `readonly`.',
    '',
    '| module of `@hedgerow/` | contents |',
    '| --- | --- |',
    ...rows,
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
