// Reads what the entry points export, and which types a signature needs.

import ts from "typescript";

/** One name that an entry point exports. */
export interface Export {
  /** The specifier by which users import it, such as `ovid/sim`. */
  readonly entryPoint: string;
  readonly name: string;
  /** Whether it exists at run time. A class that is exported with `type` does not. */
  readonly isValue: boolean;
  readonly declared: ts.Symbol;
}

/** The exports of some modules, and the declarations behind them. */
export class Exports {
  readonly all: readonly Export[];
  readonly #checker: ts.TypeChecker;

  /** @param files The absolute path of each entry point, by its specifier. */
  constructor(files: ReadonlyMap<string, string>) {
    // Only names are resolved, so neither packages nor the standard types are read.
    const program = ts.createProgram([...files.values()], {
      target: ts.ScriptTarget.ESNext,
      module: ts.ModuleKind.ESNext,
      moduleResolution: ts.ModuleResolutionKind.Bundler,
      allowImportingTsExtensions: true,
      noLib: true,
      types: [],
    });
    this.#checker = program.getTypeChecker();
    this.all = [...files].flatMap(([entryPoint, file]) => {
      const source = program.getSourceFile(file);
      const module = source && this.#checker.getSymbolAtLocation(source);
      if (module === undefined) throw new Error(`Cannot read the exports of ${file}`);
      return this.#checker.getExportsOfModule(module).map((symbol) => {
        const declared = this.#declared(symbol);
        const isTypeOnly = symbol.declarations?.some(ts.isTypeOnlyExportDeclaration) ?? false;
        const isValue = !isTypeOnly && (declared.flags & ts.SymbolFlags.Value) !== 0;
        return { entryPoint, name: symbol.name, isValue, declared };
      });
    });
  }

  /**
   * These exports, the declarations that their signatures name, and those that these name in turn.
   * Each leads to one declaration that needs it.
   */
  neededBy(first: readonly Export[]): Map<ts.Symbol, ts.Symbol> {
    const values = new Set(first.filter(({ isValue }) => isValue).map(({ declared }) => declared));
    const needed = new Map(first.map(({ declared }) => [declared, declared]));
    for (const symbol of needed.keys()) {
      const visit = (node: ts.Node): void => {
        if (!isPublic(node) || (needsClassValue(node) && !values.has(symbol))) return;
        const found = ts.isIdentifier(node) ? this.#checker.getSymbolAtLocation(node) : undefined;
        const named = found && this.#declared(found);
        if (named?.declarations?.some((each) => isTopLevel(each) && isPublic(each))) {
          needed.getOrInsert(named, symbol);
        }
        ts.forEachChild(node, visit);
      };
      symbol.declarations?.forEach(visit);
    }
    return needed;
  }

  #declared(symbol: ts.Symbol): ts.Symbol {
    return symbol.flags & ts.SymbolFlags.Alias ? this.#checker.getAliasedSymbol(symbol) : symbol;
  }
}

/** A line for each part of a declaration without a comment, or whose type is left to be inferred. */
export function findUndocumented({ name, declarations = [] }: ts.Symbol): string[] {
  // The first of several overloads has the comment.
  return declarations.slice(0, 1).flatMap((declaration) => {
    const hasMembers = ts.isClassDeclaration(declaration) || ts.isInterfaceDeclaration(declaration);
    const members: readonly ts.NamedDeclaration[] = hasMembers ? declaration.members : [];
    const parts = new Map<string, ts.Node>([[name, declaration]]);
    for (const member of members) {
      if (member.name) parts.getOrInsert(`${name}.${member.name.getText()}`, member);
    }
    return [...parts].filter(([, node]) => isPublic(node)).flatMap(([label, node]) => [
      ...ts.getJSDocCommentsAndTags(node).length === 0 ? [`${label} has no comment`] : [],
      ...lacksType(node) ? [`${label} has no written type`] : [],
    ]);
  });
}

function lacksType(node: ts.Node): boolean {
  if (ts.isFunctionLike(node)) return node.type === undefined && !ts.isSetAccessor(node);
  if (!ts.isVariableDeclaration(node) && !ts.isPropertyDeclaration(node)) return false;
  const { type, initializer: value } = node;
  return !type &&
    !(value && (ts.isLiteralExpression(value) || ts.isObjectLiteralExpression(value)));
}

const isTopLevel = (node: ts.Node): boolean =>
  !ts.isSourceFile(node) &&
  ts.isSourceFile(ts.isVariableDeclaration(node) ? node.parent.parent.parent : node.parent);

const hasModifier = (node: ts.Node, kind: ts.SyntaxKind): boolean =>
  ts.canHaveModifiers(node) && (ts.getModifiers(node) ?? []).some((each) => each.kind === kind);

/** Whether a node is a part of a signature that is offered to users, and not of the code behind it. */
function isPublic(node: ts.Node): boolean {
  if (ts.isBlock(node) || ("initializer" in node.parent && node.parent.initializer === node)) {
    return false;
  }
  if (ts.isClassElement(node) && node.name && ts.isPrivateIdentifier(node.name)) return false;
  return !hasModifier(node, ts.SyntaxKind.PrivateKeyword) &&
    !ts.getJSDocTags(node).some(({ tagName }) => /^(?:internal|ignore)$/.test(tagName.text));
}

/** Whether a member is out of reach for users who have only the type of its class. */
const needsClassValue = (node: ts.Node): boolean =>
  ts.isConstructorDeclaration(node) || hasModifier(node, ts.SyntaxKind.StaticKeyword);
