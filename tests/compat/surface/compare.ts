// Tells additions from incompatible changes. What a program writes must still be accepted, and what it reads must still
// be there. A new item, field, variant or optional parameter is an addition.
import {
  type Container,
  type Fields,
  type Shape,
  type Signature,
  type Structure,
  type Surface,
  type Use,
  undocumented,
} from './shapes.ts';

/** A shape that is neither a reference nor a union. */
type Variant = string | Container | Structure;

/** Each begins with the path inside the item: `(options).ttlMs is gone`. */
type Incompatibilities = readonly string[];

/** A changed type can be reached by thousands of paths; the shortest few name it well enough. */
const faultsPerItem = 5;

/** One line for each removal or incompatible change, beginning with the name of the item. */
export function incompatibilities(released: Surface, current: Surface): readonly string[] {
  const comparison = new Comparison(released, current);
  return [...released.items].flatMap(([name, { shape, use }]) => {
    const now = current.items.get(name);
    if (now === undefined) return [`${name} is gone`];
    if (shape === undocumented) return [];
    return comparison.shapes(shape, now.shape, use).map((fault) => `${name}: ${fault.trim()}`);
  });
}

class Comparison {
  readonly #released: Surface;
  readonly #current: Surface;
  readonly #seen: Record<Use, Map<Variant, Map<Variant, Incompatibilities>>> = {
    read: new Map(),
    write: new Map(),
  };

  constructor(released: Surface, current: Surface) {
    this.#released = released;
    this.#current = current;
  }

  shapes(before: Shape, after: Shape, use: Use): Incompatibilities {
    const [olds, news] = [variantsOf(before, this.#released), variantsOf(after, this.#current)];
    const [from, to] = use === 'read' ? [news, olds] : [olds, news];
    if (to.includes('unknown') || (use === 'read' && to.includes('void'))) return [];
    const changed = [` was ${describe(olds)}, is ${describe(news)}`];
    const kinds = new Set(to.map(kindOf));
    if (from.some((variant) => !kinds.has(kindOf(variant)))) return changed;
    const faults = olds.flatMap((old) => {
      const candidates = news.filter((variant) => kindOf(variant) === kindOf(old));
      // A result that can no longer be absent, say, harms no reader.
      if (candidates.length === 0) return typeof old === 'string' && !isLiteral(old) ? [] : changed;
      if (typeof old !== 'string') return this.#closest(old, candidates, use);
      if (candidates.includes(old) || candidates.includes(kindOf(old))) return [];
      if (!isLiteral(old)) return use === 'read' ? [] : changed;
      return olds.length === 1 ? changed : [` no longer has ${old}`];
    });
    return [...new Set(faults)].sort((a, b) => a.length - b.length).slice(0, faultsPerItem);
  }

  /** Compares a variant with its successor: the candidate with the same tags and the fewest faults. */
  #closest(
    old: Container | Structure,
    candidates: readonly Variant[],
    use: Use,
  ): Incompatibilities {
    const tags = tagsOf(old);
    const tagged = candidates.filter((one) => tags.every((tag) => tagsOf(one).includes(tag)));
    const attempts = (tagged.length > 0 ? tagged : candidates).map((now) =>
      this.#once(old, now, use),
    );
    const best = attempts.reduce((a, b) => (b.length < a.length ? b : a));
    const isLost = best.length > 0 && tagged.length === 0 && candidates.length > 1;
    return isLost ? [` no longer has { ${tags.join(', ')} }`] : best;
  }

  /** A pair that is met again while it is being compared counts as compatible: types may be recursive. */
  #once(old: Container | Structure, now: Variant, use: Use): Incompatibilities {
    const results = this.#seen[use].get(old) ?? new Map<Variant, Incompatibilities>();
    this.#seen[use].set(old, results);
    const known = results.get(now);
    if (known !== undefined) return known;
    results.set(now, []);
    const faults =
      'container' in old
        ? this.#containers(old, now as Container, use)
        : this.#structures(old, now as Structure, use);
    results.set(now, faults);
    return faults;
  }

  #containers(old: Container, now: Container, use: Use): Incompatibilities {
    if (use === 'write' && now.of.length > old.of.length) return [' needs more elements now'];
    return old.of.flatMap((shape, at) => this.#part('[]', shape, now.of[at], use));
  }

  #structures(old: Structure, now: Structure, use: Use): Incompatibilities {
    return [
      ...this.#fields(old.fields ?? {}, now.fields ?? {}, use, now.isNominal),
      ...(old.index === undefined ? [] : this.#part('[key]', old.index, now.index, use)),
      ...this.#overloads(old.calls ?? [], now.calls ?? [], use),
      ...this.#overloads(old.constructs ?? [], now.constructs ?? [], use),
    ];
  }

  #fields(old: Fields, now: Fields, use: Use, isNominal = false): Incompatibilities {
    const find = (fields: Fields, name: string): Shape | undefined =>
      [name, `${name}?`].filter((key) => Object.hasOwn(fields, key)).map((key) => fields[key])[0];
    const path = (name: string): string => (/^-|\s/.test(name) ? ` ${name}` : `.${name}`);
    const changed = Object.entries(old).flatMap(([key, shape]) =>
      this.#part(path(withoutOptionalMark(key)), shape, find(now, withoutOptionalMark(key)), use),
    );
    if (isNominal && use === 'write') return changed;
    const [provided, needed] = use === 'read' ? [now, old] : [old, now];
    const missing = Object.keys(needed)
      .filter((key) => !isOptional(key) && !Object.hasOwn(provided, key))
      .filter((key) => find(now, key) !== undefined && old[key] !== undocumented)
      .map((key) => `${path(key)} is ${use === 'read' ? 'optional' : 'required'} now`);
    return [...changed, ...missing];
  }

  #overloads(olds: readonly Signature[], news: readonly Signature[], use: Use): Incompatibilities {
    return olds.flatMap((old) => {
      const attempts = news.map((now) => this.#signatures(old, now, use));
      return attempts.sort((a, b) => a.length - b.length)[0] ?? [' can no longer be called'];
    });
  }

  /** A program writes the arguments of a function that it reads, and reads those of a callback that it writes. */
  #signatures(old: Signature, now: Signature, use: Use): Incompatibilities {
    const opposite = use === 'read' ? 'write' : 'read';
    const changed = old.parameters.flatMap(([name, shape], at) =>
      this.#part(`(${withoutOptionalMark(name)})`, shape, now.parameters[at]?.[1], opposite),
    );
    const required = now.parameters
      .filter(([name], at) => !isOptional(name) && isOptional(old.parameters[at]?.[0] ?? '?'))
      .map(([name]) => `(${name}) is required now`);
    const isIgnored = use === 'write' && now.returns === 'void';
    const returned = isIgnored ? [] : this.#part('()', old.returns, now.returns, use);
    return [...changed, ...(use === 'read' ? required : []), ...returned];
  }

  #part(path: string, old: Shape, now: Shape | undefined, use: Use): Incompatibilities {
    if (old === undocumented) return [];
    const faults = now === undefined ? [' is gone'] : this.shapes(old, now, use);
    return faults.map((fault) => path + fault);
  }
}

function variantsOf(shape: Shape, surface: Surface): readonly Variant[] {
  if (typeof shape === 'string') return shape === 'never' ? [] : [shape];
  if ('union' in shape) return shape.union.flatMap((part) => variantsOf(part, surface));
  if (!('ref' in shape)) return [shape];
  const named = surface.types.get(shape.ref);
  if (named === undefined) throw new Error(`the surface has no type ${shape.ref}`);
  return variantsOf(named, surface);
}

/** `string` for `"ready"`, `Array` for any array, `object` for any structure. */
function kindOf(variant: Variant): string {
  if (typeof variant !== 'string') return 'container' in variant ? variant.container : 'object';
  return isLiteral(variant) ? typeof JSON.parse(variant) : variant;
}

function isLiteral(name: string): boolean {
  return /^("|-?\d|true$|false$)/.test(name);
}

/** The literal fields that tell the variants of a union apart: `type: "tick"`. */
function tagsOf(variant: Variant): readonly string[] {
  if (typeof variant === 'string' || 'container' in variant) return [];
  return Object.entries(variant.fields ?? {})
    .filter(([name, shape]) => !isOptional(name) && typeof shape === 'string' && isLiteral(shape))
    .map(([name, shape]) => `${name}: ${shape}`);
}

function describe(variants: readonly Variant[]): string {
  const [only] = variants;
  if (variants.length === 1 && typeof only === 'string') return only;
  return [...new Set(variants.map(kindOf))].join(' | ') || 'never';
}

function isOptional(name: string): boolean {
  return name.endsWith('?');
}

function withoutOptionalMark(name: string): string {
  return name.replace(/\?$/, '');
}
