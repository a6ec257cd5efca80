// Renders one module of TypeDoc's model as Markdown. Each name appears once, with its signature and its comment:
// a type leaves out what it inherits, an export that another page describes is only a link, and a response of the
// local API only names its fields, which its schema describes.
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

/** A name in a signature that may be that of a type. */
const TYPE_NAME = /(?<![\w"])[A-Z]\w+/g;

/** Chooses the heading under which a member of a long type is listed. Headings appear in the order of `titles`. */
export interface Grouping {
  readonly titles: readonly string[];
  titleOf(member: DeclarationReflection): string | undefined;
}

/** The exports that a page treats specially, by name. */
export interface Layout {
  /** Types whose members stand under headings. Such a type also lists what it inherits. */
  readonly groupings?: Readonly<Record<string, Grouping>>;
  /** Types that have a schema among the local API's responses. */
  readonly responses?: ReadonlySet<string>;
}

const RESPONSES_NOTE = [
  "Both an agent's methods and the [local API](../reference/local-api.md) return these types. Each entry here names the fields.",
  "[The schemas of the responses](../../packages/node-agent/src/api/responses.json) give each field's type and meaning, under the same names.",
  'Your editor shows both, and an agent serves the schemas at `/openapi.json`.',
].join('\n');

/** The page of a module. */
export function apiPage(module: DeclarationReflection, layout: Layout = {}): string {
  const isResponse = (one: DeclarationReflection): boolean =>
    one.kindOf(ReflectionKind.Interface) && layout.responses?.has(one.name) === true;
  const exportsOf = (kind: ReflectionKind): readonly DeclarationReflection[] =>
    module.getChildrenByKind(kind).sort((a, b) => a.name.localeCompare(b.name));
  const sections = Object.entries(SECTIONS).flatMap(([title, kind]) => {
    const exports = exportsOf(kind).filter((one) => !isResponse(one));
    const entries = exports.flatMap((one) => entry(one, layout.groupings?.[one.name]));
    return entries.length > 0 ? [`## ${title}`, ...entries] : [];
  });
  const responses = exportsOf(ReflectionKind.Interface).filter(isResponse).flatMap(responseEntry);
  if (responses.length > 0) sections.push('## Responses', RESPONSES_NOTE, ...responses);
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
  const members = [...ownMembers(one).flatMap(memberItems), ...describedFields(one)];
  return [heading, declaration(one), commentOf(one), list(members)];
}

/** The paragraphs of a response. */
function responseEntry(one: DeclarationReflection): readonly string[] {
  const fields = ownMembers(one).map(fieldName);
  return [`### ${one.name}`, declaration(one), commentOf(one), fields.join(', ')];
}

/** The name of a field, with the fields of its unnamed object type in parentheses, or else linked to its exported type. */
function fieldName(field: DeclarationReflection): string {
  const name = `\`${memberName(field)}\``;
  const nested = unnamedObjects(field).flatMap(({ children = [] }) => children.map(fieldName));
  if (nested.length > 0) return `${name} (${nested.join(', ')})`;
  const typeNames = String(field.type).match(TYPE_NAME) ?? [];
  const [target] = typeNames.flatMap((typeName) => exportedType(typeName, field) ?? []);
  return target === undefined ? name : `[${name}](${linkTo(target, field)})`;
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

/** The members that no exported interface or base class describes. */
function ownMembers(type: DeclarationReflection): readonly DeclarationReflection[] {
  return (type.children ?? []).filter((member) => !isDescribedElsewhere(member, type));
}

function isDescribedElsewhere(member: DeclarationReflection, type: DeclarationReflection): boolean {
  const origin = (member.inheritedFrom ?? member.implementationOf)?.reflection;
  if (origin !== undefined && origin.parent !== type) return true;
  // TypeDoc does not resolve every inherited member, so the bases are searched for its name too.
  const bases = (type.extendedTypes ?? []).flatMap((base) =>
    base.type === 'reference' ? (base.reflection ?? []) : [],
  );
  return (
    member.inheritedFrom !== undefined &&
    bases.some((base) => base.getChildByName([member.name]) !== undefined)
  );
}

function memberName({ name, flags }: DeclarationReflection): string {
  return flags.isOptional ? `${name}?` : name;
}

/** A list item for a property, or for each signature of a method. */
function memberItems(member: DeclarationReflection): readonly string[] {
  const name = memberName(member);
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
  const fields = unnamedObjects(one).flatMap(({ children = [] }) => children);
  const items = fields.flatMap((field) => {
    const comment = commentOf(field.signatures?.[0] ?? field).replaceAll(/\s+/g, ' ');
    // The variants of a union share the name of their tag, so only its value tells them apart.
    const label = isTag(field) ? `${field.name}: ${field.type}` : field.name;
    return [...(comment === '' ? [] : [`- \`${label}\`: ${comment}`]), ...describedFields(field)];
  });
  return [...new Set(items)];
}

/** True for the first field of an object if its type consists of literal strings. */
function isTag(field: DeclarationReflection): boolean {
  const isFirst = (field.parent as DeclarationReflection).children?.[0] === field;
  return isFirst && String(field.type).startsWith('"');
}

/** The object types without a name in a type or a signature, but not those nested in them. */
function unnamedObjects(
  one: DeclarationReflection | SignatureReflection,
): readonly DeclarationReflection[] {
  const objects: DeclarationReflection[] = [];
  const visitor = makeRecursiveVisitor({
    reflection({ declaration }) {
      objects.push(declaration);
    },
  });
  for (const type of typesOf(one)) type.visit(visitor);
  return objects;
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
  const linked = escaped.replaceAll(TYPE_NAME, (name) => {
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
