// What each command prints with `--json`, read from the types: every value that reaches
// `io.out(JSON.stringify(value))` from the command's definition.
import { pathToFileURL } from 'node:url';
import ts from 'typescript';
import { commands } from '../../../packages/node-agent/src/cli/commands/all.ts';
import { type NamedItem, unionOf } from './shapes.ts';
import type { TypeReader } from './typeReader.ts';

/** The command line: its frame, and the commands and steps of each feature. */
const cli =
  /\/packages\/node-agent\/src\/(cli|kubernetes|(?!member)\w+\/(commands|doctor|setup))\//;
const commandFolders = /\/packages\/node-agent\/src\/\w+\/commands\//;

/** One item for each command that prints JSON, and one for the error document of all commands. */
export async function jsonAnswers(
  program: ts.Program,
  reader: TypeReader,
): Promise<readonly NamedItem[]> {
  const checker = program.getTypeChecker();
  const typesPrintedBy = createOutputTracer(checker);
  const items: NamedItem[] = [];
  for (const source of program.getSourceFiles()) {
    const module = cli.test(source.fileName) ? checker.getSymbolAtLocation(source) : undefined;
    if (module === undefined) continue;
    const hasCommands = commandFolders.test(source.fileName);
    const values = hasCommands ? await import(pathToFileURL(source.fileName).href) : {};
    const definitions = checker
      .getExportsOfModule(module)
      .flatMap((symbol) => definitionsIn(checker, symbol, values[symbol.name]));
    for (const [command, declaration] of definitions) {
      if (command === undefined || declaration === undefined) continue;
      const shapes = typesPrintedBy(declaration).map((type) => reader.shapeOf(type));
      if (shapes.length > 0)
        items.push([`--json of ${command}`, { use: 'read', shape: unionOf(shapes) }]);
    }
  }
  return items;
}

/** The names and declarations of the commands in one export, which is a command or a list of them. */
function definitionsIn(
  checker: ts.TypeChecker,
  { name, valueDeclaration }: ts.Symbol,
  value: unknown,
): readonly (readonly [string | undefined, ts.Node | undefined])[] {
  const list =
    valueDeclaration && ts.isVariableDeclaration(valueDeclaration) && valueDeclaration.initializer;
  if (!Array.isArray(value) || !list || !ts.isArrayLiteralExpression(list))
    return [[name === 'printRefusal' ? 'errors' : commandName(value), valueDeclaration]];
  return list.elements.map((element, at) => [
    commandName(value[at]),
    checker.getSymbolAtLocation(element)?.valueDeclaration,
  ]);
}

function commandName(value: unknown): string | undefined {
  const spec = commands.find((command) => command === value);
  return spec && ['hedgerow', spec.group, spec.usage.split(' ')[0]].filter(Boolean).join(' ');
}

/** Follows references to functions and constants of the command line, and fills in their type arguments. */
function createOutputTracer(checker: ts.TypeChecker): (declaration: ts.Node) => readonly ts.Type[] {
  const traced = new Map<ts.Node, ts.Type[]>();

  function typesPrintedBy(declaration: ts.Node): readonly ts.Type[] {
    const known = traced.get(declaration);
    if (known !== undefined) return known;
    const types: ts.Type[] = [];
    traced.set(declaration, types);
    const visit = (node: ts.Node): void => {
      const value = printedValue(node);
      if (value !== undefined) types.push(checker.getTypeAtLocation(value));
      if (ts.isIdentifier(node)) types.push(...typesPrintedVia(node, declaration));
      node.forEachChild(visit);
    };
    visit(declaration);
    return types;
  }

  function typesPrintedVia(name: ts.Identifier, from: ts.Node): readonly ts.Type[] {
    const symbol = checker.getSymbolAtLocation(name);
    const isAlias = symbol !== undefined && symbol.flags & ts.SymbolFlags.Alias;
    const target = (isAlias ? checker.getAliasedSymbol(symbol) : symbol)?.valueDeclaration;
    if (target === undefined || target === from || !isTopLevelInCli(target)) return [];
    const types = typesPrintedBy(target);
    const call = name.parent;
    if (types.length === 0 || !ts.isCallExpression(call) || call.expression !== name) return types;
    const signature = checker.getResolvedSignature(call);
    const typeArguments =
      (signature && checker.getTypeArgumentsForResolvedSignature(signature)) ?? [];
    const typeParameters =
      checker.getTypeAtLocation(name).getCallSignatures()[0]?.typeParameters ?? [];
    return types.map((type) => typeArguments[typeParameters.indexOf(type)] ?? type);
  }

  return typesPrintedBy;
}

/** `value`, where the node is `JSON.stringify(value)` or `printableJson(value)` inside a call of `out`. */
function printedValue(node: ts.Node): ts.Expression | undefined {
  const isCallTo = (one: ts.Node, callee: RegExp): one is ts.CallExpression =>
    ts.isCallExpression(one) && callee.test(one.expression.getText());
  if (!isCallTo(node, /^(JSON\.stringify|printableJson)$/)) return undefined;
  return ts.findAncestor(node, (one) => isCallTo(one, /\bout$/)) && node.arguments[0];
}

function isTopLevelInCli(node: ts.Node): boolean {
  const statement = ts.isVariableDeclaration(node) ? node.parent.parent : node;
  const holder = statement.parent;
  return holder !== undefined && ts.isSourceFile(holder) && cli.test(holder.fileName);
}
