// Turns TypeScript types into shapes. It uses TypeScript 6, because TypeScript 7 has no stable compiler API.
import ts from 'typescript';
import { type NamedItem, type Shape, type Signature, type Structure, unionOf } from './shapes.ts';

const { TypeFlags, SymbolFlags } = ts;

export class TypeReader {
  /** The named types that the shapes read so far refer to. */
  readonly types: Map<string, Shape> = new Map();
  readonly #program: ts.Program;
  readonly #checker: ts.TypeChecker;
  readonly #known = new Map<ts.Type, Shape>();

  constructor(program: ts.Program) {
    this.#program = program;
    this.#checker = program.getTypeChecker();
  }

  /** What a module exports. A class is both a value and a type. */
  exportsOf(specifier: string, file: string): readonly NamedItem[] {
    const checker = this.#checker;
    const source = this.#program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${specifier}: ${file} is not a module`);
    return checker.getExportsOfModule(module).flatMap((exported) => {
      const isAlias = exported.flags & SymbolFlags.Alias;
      const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
      const isTypeOnly = exported.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration);
      const item = (kind: string, type: ts.Type): NamedItem => [
        `${kind} ${exported.name} of ${specifier}`,
        { use: 'read', shape: this.shapeOf(type) },
      ];
      const items: NamedItem[] = [];
      // The value of a constant, such as a limit or a format version, may change.
      if (symbol.flags & SymbolFlags.Value && !isTypeOnly)
        items.push(item('export', this.#widened(checker.getTypeOfSymbol(symbol))));
      if (symbol.flags & SymbolFlags.Type)
        items.push(item('type', checker.getDeclaredTypeOfSymbol(symbol)));
      return items;
    });
  }

  shapeOf(type: ts.Type): Shape {
    const known = this.#known.get(type);
    if (known !== undefined) return known;
    const name = this.#nameOf(type);
    // An anonymous type that contains itself ends there.
    this.#known.set(type, name === undefined ? 'unknown' : { ref: name });
    if (name !== undefined) this.types.set(name, 'unknown');
    const shape = this.#expand(type);
    if (name === undefined) this.#known.set(type, shape);
    else this.types.set(name, shape);
    return name === undefined ? shape : { ref: name };
  }

  #widened(type: ts.Type): ts.Type {
    return type.isUnion() ? type : this.#checker.getBaseTypeOfLiteralType(type);
  }

  #nameOf(type: ts.Type): string | undefined {
    const symbol = type.aliasSymbol ?? type.getSymbol();
    const namedTypeFlags = SymbolFlags.TypeAlias | SymbolFlags.Interface | SymbolFlags.Class;
    if (symbol === undefined || !(symbol.flags & namedTypeFlags) || isExternal(symbol))
      return undefined;
    const text = this.#checker.typeToString(type).slice(0, 60);
    let name = text;
    for (let count = 2; this.types.has(name); count++) name = `${text} ${count}`;
    return name;
  }

  #expand(type: ts.Type): Shape {
    const checker = this.#checker;
    if (type.isUnion()) return unionOf(type.types.map((part) => this.shapeOf(part)));
    if (type.isStringLiteral() || type.isNumberLiteral()) return JSON.stringify(type.value);
    if (type.flags & TypeFlags.StringLike) return 'string';
    if (type.flags & TypeFlags.BigIntLike) return 'bigint';
    if (type.flags & TypeFlags.ESSymbolLike) return 'symbol';
    if (type.flags & TypeFlags.Any) return 'unknown';
    if (type.flags & TypeFlags.Instantiable) {
      const bound = checker.getBaseConstraintOfType(type);
      return bound === undefined || bound === type ? 'unknown' : this.shapeOf(bound);
    }
    if (type.isIntersection()) {
      const branded = type.types.find(({ flags }) => flags & (TypeFlags.String | TypeFlags.Number));
      return branded === undefined ? this.#structure(type) : this.shapeOf(branded);
    }
    if (!(type.flags & TypeFlags.Object)) return checker.typeToString(type);
    const symbol = type.getSymbol();
    const isLibrary = symbol !== undefined && isExternal(symbol) && symbol.name !== '__type';
    if (!isLibrary && !checker.isTupleType(type)) return this.#structure(type);
    const reference = type as ts.TypeReference;
    const count = reference.target?.typeParameters?.length ?? 0;
    const of = count === 0 ? [] : checker.getTypeArguments(reference).slice(0, count);
    const container = symbol?.name.replace(/^Readonly/, '') ?? 'tuple';
    return { container, of: container === 'Uint8Array' ? [] : of.map((one) => this.shapeOf(one)) };
  }

  #structure(type: ts.Type): Structure {
    const checker = this.#checker;
    const fields = checker
      .getPropertiesOfType(type)
      .filter(isPublic)
      .map((field): readonly [string, Shape] => [
        field.flags & SymbolFlags.Optional ? `${field.name}?` : field.name,
        this.shapeOf(checker.getTypeOfSymbol(field)),
      ]);
    const index = type.getStringIndexType() ?? type.getNumberIndexType();
    const calls = type.getCallSignatures().map((one) => this.#signature(one));
    const constructs = type.getConstructSignatures().map((one) => this.#signature(one));
    return {
      ...(fields.length > 0 && { fields: Object.fromEntries(fields) }),
      ...(index !== undefined && { index: this.shapeOf(index) }),
      ...(checker.getPropertiesOfType(type).some(isPrivate) && { isNominal: true }),
      ...(calls.length > 0 && { calls }),
      ...(constructs.length > 0 && { constructs }),
    };
  }

  #signature(signature: ts.Signature): Signature {
    const parameters = signature.parameters.map((parameter): readonly [string, Shape] => {
      const node = parameter.valueDeclaration;
      const isOptional =
        node !== undefined &&
        ts.isParameter(node) &&
        (node.dotDotDotToken !== undefined || this.#checker.isOptionalParameter(node));
      const name = parameter.name.replace(/^__\d+$/, 'options');
      return [
        isOptional ? `${name}?` : name,
        this.shapeOf(this.#checker.getTypeOfSymbol(parameter)),
      ];
    });
    return { parameters, returns: this.shapeOf(signature.getReturnType()) };
  }
}

/** Declared by the standard library or a dependency. */
function isExternal({ declarations = [] }: ts.Symbol): boolean {
  const isOutside = (node: ts.Node): boolean =>
    node.getSourceFile().fileName.includes('/node_modules/');
  return declarations.length > 0 && declarations.every(isOutside);
}

function isPrivate({ name, valueDeclaration: node }: ts.Symbol): boolean {
  const modifiers = node === undefined ? 0 : ts.getCombinedModifierFlags(node);
  return name.startsWith('#') || (modifiers & ts.ModifierFlags.NonPublicAccessibilityModifier) > 0;
}

function isPublic(field: ts.Symbol): boolean {
  return !isPrivate(field) && !/^(__@|prototype$)/.test(field.name) && !isExternal(field);
}
