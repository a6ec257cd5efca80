// Renders one module of TypeDoc's model as Markdown. Each name appears once, with its signature and its comment:
// a type leaves out what it inherits, and an export that another page describes is only a link.
import { posix } from 'node:path';
import {
  type DeclarationReflection,
  makeRecursiveVisitor,
  type ReferenceReflection,
  type Reflection,
  ReflectionKind,
  type SignatureReflection,
  type SomeType,
} from 'typedoc';

/** The sections of a page. Readers start from a function, such as `createAgent`. */
const SECTIONS: Readonly<Record<string, ReflectionKind>> = {
  Functions: ReflectionKind.Function,
  Classes: ReflectionKind.Class,
  Constants: ReflectionKind.Variable,
  Types: ReflectionKind.Interface | ReflectionKind.TypeAlias,
};

/** Chooses the heading under which a member of a long type is listed. Headings appear in the order of `titles`. */
export interface Grouping {
  readonly titles: readonly string[];
  titleOf(member: DeclarationReflection): string | undefined;
}

/** The page of a module. `groupings` is by the name of a type. Such a type also lists what it inherits. */
export function apiPage(
  module: DeclarationReflection,
  groupings: Readonly<Record<string, Grouping>>,
): string {
  const sections = Object.entries(SECTIONS).flatMap(([title, kind]) => {
    const exports = module.getChildrenByKind(kind).sort((a, b) => a.name.localeCompare(b.name));
    const entries = exports.flatMap((one) => entry(one, groupings[one.name]));
    return entries.length > 0 ? [`## ${title}`, ...entries] : [];
  });
  const parts = [`# @hedgerow/${module.name}`, commentOf(module), reExports(module), ...sections];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** The text of a comment. TypeScript's `{@link name}` becomes `name`. */
export function commentOf({ comment }: Reflection): string {
  const parts = comment?.summary ?? [];
  return parts.map(({ kind, text }) => (kind === 'inline-tag' ? `\`${text}\`` : text)).join('');
}

function reExports(module: DeclarationReflection): string {
  const references = module.getChildrenByKind(ReflectionKind.Reference) as ReferenceReflection[];
  const links = references.map(
    (one) => `[\`${one.name}\`](${linkTo(one.getTargetReflectionDeep(), one)})`,
  );
  return links.length > 0 ? `It also exports ${links.join(', ')}.` : '';
}

/** The paragraphs of one export. */
function entry(one: DeclarationReflection, grouping?: Grouping): readonly string[] {
  const heading = `### ${one.name}`;
  if (one.kindOf(ReflectionKind.Function))
    return [
      heading,
      ...(one.signatures ?? []).flatMap((call) => [
        code(signatureText(one.name, call), call),
        commentOf(call),
        list(describedFields(call)),
      ]),
    ];
  if (grouping !== undefined) return [heading, commentOf(one), ...groups(one, grouping)];
  const own = (one.children ?? []).filter((member) => !isDescribedElsewhere(member));
  const members = [...own.flatMap(memberItems), ...describedFields(one)];
  return [heading, declaration(one), commentOf(one), list(members)];
}

function groups(type: DeclarationReflection, { titles, titleOf }: Grouping): readonly string[] {
  const under = (title?: string): string =>
    list((type.children ?? []).filter((member) => titleOf(member) === title).flatMap(memberItems));
  return [under(undefined), ...titles.flatMap((title) => [`#### ${title}`, under(title)])];
}

/** What the heading does not say about a type or a constant. */
function declaration(one: DeclarationReflection): string {
  const name = one.name + typeParametersText(one);
  if (one.type !== undefined) {
    const separator = one.kindOf(ReflectionKind.Variable) ? ':' : ' =';
    return code(`${name}${separator} ${one.type}`, one);
  }
  const bases = [
    ...(one.extendedTypes ? [`extends ${one.extendedTypes.join(', ')}`] : []),
    ...(one.implementedTypes ? [`implements ${one.implementedTypes.join(', ')}`] : []),
  ];
  const text = [name, ...bases].join(' ');
  return text === one.name ? '' : code(text, one);
}

/** True if an exported interface or base class has the member. */
function isDescribedElsewhere(member: DeclarationReflection): boolean {
  const origin = (member.inheritedFrom ?? member.implementationOf)?.reflection;
  return origin !== undefined && origin.parent !== member.parent;
}

/** A list item for a property, or for each signature of a method. */
function memberItems(member: DeclarationReflection): readonly string[] {
  const name = member.name + (member.flags.isOptional ? '?' : '');
  const prefix = member.flags.isStatic ? 'static ' : '';
  if (member.signatures !== undefined)
    return member.signatures.map((call) => item(prefix + signatureText(name, call), call));
  const value = member.getSignature ?? member;
  return [item(`${prefix}${name}: ${value.type}`, value)];
}

function item(text: string, one: DeclarationReflection | SignatureReflection): string {
  const comment = commentOf(one);
  const lines = [code(text, one) + (comment && `: ${comment}`), ...describedFields(one)];
  return `- ${lines.join('\n').replaceAll(/\n(?=.)/g, '\n  ')}`;
}

/** List items for the fields of unnamed object types that have a comment. The signature already shows their types. */
function describedFields(one: DeclarationReflection | SignatureReflection): readonly string[] {
  const items = new Set<string>();
  const visitor = makeRecursiveVisitor({
    reflection({ declaration: { children = [] } }) {
      for (const field of children) {
        const comment = commentOf(field.signatures?.[0] ?? field).replaceAll(/\s+/g, ' ');
        if (comment !== '') items.add(`- \`${field.name}\`: ${comment}`);
        for (const nested of describedFields(field)) items.add(nested);
      }
    },
  });
  for (const type of typesOf(one)) type.visit(visitor);
  return [...items];
}

function typesOf(one: DeclarationReflection | SignatureReflection): readonly SomeType[] {
  const parameters = one.isSignature() ? (one.parameters ?? []) : [];
  return [...parameters, one].flatMap(({ type }) => type ?? []);
}

function signatureText(name: string, call: SignatureReflection): string {
  const parameters = (call.parameters ?? []).map(({ name, flags, type, defaultValue }) => {
    const isOptional = flags.isOptional || defaultValue !== undefined;
    return `${name}${isOptional ? '?' : ''}: ${type}`;
  });
  const head = `${name}${typeParametersText(call)}(${parameters.join(', ')})`;
  return call.kindOf(ReflectionKind.ConstructorSignature) ? head : `${head}: ${call.type}`;
}

function typeParametersText(one: DeclarationReflection | SignatureReflection): string {
  const parameters = (one.typeParameters ?? []).map(
    ({ name, type, default: standard }) =>
      name + (type ? ` extends ${type}` : '') + (standard ? ` = ${standard}` : ''),
  );
  return parameters.length > 0 ? `<${parameters.join(', ')}>` : '';
}

/** Sets a signature as code. Markdown has no links in backquotes, so one that names exported types needs HTML. */
function code(signature: string, from: Reflection): string {
  // TypeDoc omits the fields of other packages' types, which can leave a union of equal objects.
  const text = signature.replaceAll(/(\{[^{}]*\})( \| \1)+/g, '$1');
  const escaped = text.replaceAll(/[<[\]*_`\\]/g, '\\$&');
  const linked = escaped.replaceAll(/(?<![\w"])[A-Z]\w+/g, (name) => {
    const target = exportedType(name, from);
    return target === undefined || target === from ? name : `[${name}](${linkTo(target, from)})`;
  });
  const hasBackquote = text.includes('`');
  return linked === escaped && !hasBackquote ? `\`${text}\`` : `<code>${linked}</code>`;
}

/** The exported type that `from` means by this name. Modules use some names for different types. */
function exportedType(name: string, from: Reflection): Reflection | undefined {
  let found: Reflection | undefined;
  const visitor = makeRecursiveVisitor({
    reference({ reflection }) {
      if (reflection?.name === name && reflection.parent?.kindOf(ReflectionKind.Module))
        found = reflection;
    },
    reflection: ({ declaration }) => search(declaration),
  });
  function search(one: Reflection): void {
    if (one.isDeclaration()) {
      const bases = [...(one.extendedTypes ?? []), ...(one.implementedTypes ?? [])];
      for (const base of bases) base.visit(visitor);
    }
    if ('type' in one) (one.type as SomeType | undefined)?.visit(visitor);
    one.traverse(search);
  }
  search(from);
  return found;
}

function linkTo(target: Reflection, from: Reflection): string {
  const [here, there] = [moduleOf(from), moduleOf(target)];
  const page = here === there ? '' : posix.relative(posix.dirname(here.name), `${there.name}.md`);
  return `${page}#${anchorOf(target)}`;
}

/** Anchors ignore case, so GitHub numbers the later one of a function and a type such as `action` and `Action`. */
function anchorOf(target: Reflection): string {
  const anchor = target.name.toLowerCase();
  const namesake = Object.values(SECTIONS)
    .flatMap((kind) => moduleOf(target).getChildrenByKind(kind))
    .find(({ name }) => name.toLowerCase() === anchor);
  return namesake === target ? anchor : `${anchor}-1`;
}

function moduleOf(one: Reflection): DeclarationReflection {
  const isModule = one.kindOf(ReflectionKind.Module) || one.parent === undefined;
  return isModule ? (one as DeclarationReflection) : moduleOf(one.parent as Reflection);
}

function list(items: readonly string[]): string {
  return items.join('\n');
}
