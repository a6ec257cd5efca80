// One notation for TypeScript types, JSON schemas and command lines, so that one comparer serves all three.

/** A name (`string`, `undefined`, `unknown`), a literal as JSON (`"ready"`, `5`), or a compound. */
export type Shape = string | Reference | Union | Container | Structure;

/** The recorded shape of a field that the user docs do not show. It may change or go. */
export const undocumented = 'undocumented';

/** A named type in `Surface.types`. */
interface Reference {
  readonly ref: string;
}

interface Union {
  readonly union: readonly Shape[];
}

/** A tuple, or a type of the standard library or of a dependency, with its type arguments. */
export interface Container {
  readonly container: string;
  readonly of: readonly Shape[];
}

/** An object, a function or a class. The name of an optional field ends in `?`. */
export interface Structure {
  readonly fields?: Fields;
  readonly index?: Shape;
  /** A class with private members: a program can pass only instances of it, which have every new field. */
  readonly isNominal?: true;
  readonly calls?: readonly Signature[];
  readonly constructs?: readonly Signature[];
}

export type Fields = Readonly<Record<string, Shape>>;

export interface Signature {
  /** In order. The name of an optional parameter ends in `?`. */
  readonly parameters: readonly (readonly [string, Shape])[];
  readonly returns: Shape;
}

/** Whether a user's program reads a value from Hedgerow or writes it. */
export type Use = 'read' | 'write';

/** One thing that users rely on: an export, a command, a route, a metric. */
export interface Item {
  readonly use: Use;
  readonly shape: Shape;
}

export interface Surface {
  readonly items: ReadonlyMap<string, Item>;
  readonly types: ReadonlyMap<string, Shape>;
}

/** An item of a surface, with its name. */
export type NamedItem = readonly [string, Item];

/** The union of these shapes, flat, without repeats and in a stable order. */
export function unionOf(shapes: readonly Shape[]): Shape {
  const flat = shapes.flatMap((shape) =>
    typeof shape === 'object' && 'union' in shape ? shape.union : [shape],
  );
  const byText = new Map(flat.map((shape) => [JSON.stringify(shape), shape]));
  const union = [...byText].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, shape]) => shape);
  return union.length > 1 ? { union } : (union[0] ?? 'never');
}

/** The parts of JSON Schema that zod writes. */
export interface JsonSchema {
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly items?: JsonSchema;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | boolean;
  readonly required?: readonly string[];
  readonly default?: unknown;
}

/** The shape of the values that a schema describes. Bounds and patterns are not part of it. */
export function shapeOfSchema(schema: JsonSchema, use: Use): Shape {
  const inner = (part: JsonSchema): Shape => shapeOfSchema(part, use);
  const { type = 'unknown', properties = {}, required = [], additionalProperties } = schema;
  const literals = 'const' in schema ? [schema.const] : schema.enum;
  if (literals !== undefined) return unionOf(literals.map((value) => JSON.stringify(value)));
  const variants = schema.anyOf ?? schema.oneOf;
  if (variants !== undefined) return unionOf(variants.map(inner));
  if (typeof type !== 'string') return unionOf(type.map((one) => inner({ ...schema, type: one })));
  if (type === 'array') return { container: 'Array', of: [inner(schema.items ?? {})] };
  if (type === 'boolean') return unionOf(['false', 'true']);
  if (type !== 'object') return type === 'integer' ? 'number' : type;
  const fields = Object.entries(properties).map(([name, part]) => {
    const isRequired = required.includes(name) && !(use === 'write' && 'default' in part);
    return [isRequired ? name : `${name}?`, inner(part)];
  });
  const index = typeof additionalProperties === 'object' && { index: inner(additionalProperties) };
  return { fields: Object.fromEntries(fields), ...index };
}
