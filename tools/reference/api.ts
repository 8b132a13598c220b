// The generated parts of docs/reference/api/, a page for each entry point. `deno doc` says what that exports, and where each export is
// declared. Those that a service uses get a section with their members.

import { fromFileUrl } from "@std/path";
import ts from "typescript";
import { runDeno } from "../files.ts";
import { commentOf, isOffered, statementsIn } from "./declarations.ts";

/** For each page, its module, and the exports that get a section, in their order. */
const entryPoints: Readonly<Record<string, readonly [module: string, sections: string]>> = {
  ovid: [
    "mod.ts",
    `defineAgent ActivityDeclaration ActivityQueue Activities ActivityContext ActivityContextOf ActivityResult NonRetryableError RetryAfterError
    defineWorkflow Workflow Flow StepFailedError CancelledError`,
  ],
  client: [
    "client/mod.ts",
    `AgentClient AgentClientOptions QuestionOptions OperationError OperationErrorCode PageOptions Paging CountOptions Where EntityList AnsweredList
    SubscribeOptions Subscription tls TlsOptions TlsKeys`,
  ],
  sim: [
    "sim/mod.ts",
    `rig RigOptions Rig simulate SimulateOptions SimulationError defineInvariant Invariant View
    AnsweredRequest EntityChange EntityStates RunView RunStepView defineStandIn StandIn
    defineScriptedClient ScriptedContext checkActivities CheckActivitiesOptions`,
  ],
  grid: [
    "box/mod.ts",
    `startGrid StartGridOptions TestGrid loadGrid LoadGridOptions startBox StartBoxOptions RunningBox OvidError
    GridErrorCode`,
  ],
  replicate: ["agents/mod.ts", "defineMachine Machine"],
};

export const apiPages: Record<string, () => Promise<Record<string, string>>> = Object.fromEntries(
  Object.entries(entryPoints).map(([page, [module, sections]]) => [
    `docs/reference/api/${page}.md`,
    () => apiBlocks(module, sections.split(/\s+/)),
  ]),
);

async function apiBlocks(
  module: string,
  names: readonly string[],
): Promise<Record<string, string>> {
  const exported = await exportsOf(module);
  const anchors = names.map((name) => name.toLowerCase());
  // The class `Rig` would have the anchor of the function `rig`, which comes first.
  const contents = names.filter((name, at) => anchors.indexOf(name.toLowerCase()) === at)
    .map((name) => `[\`${name}\`](#${name.toLowerCase()})`).join(", ");
  const sections = names.map((name) => {
    const declaration = exported.get(name);
    if (declaration === undefined) {
      throw new Error(`Cannot document ${name}: ${module} does not export it`);
    }
    return sectionOf(name, declaration);
  });
  return { main: [contents, ...sections].join("\n\n") };
}

/** What is used of a symbol in the output of `deno doc --json`. Lines count from 0. */
interface DocSymbol {
  readonly name: string;
  readonly declarations: readonly {
    readonly declarationKind: string;
    readonly location: { readonly filename: string; readonly line: number };
  }[];
}

/** The declarations that a module offers, by the names of their exports. */
async function exportsOf(module: string): Promise<Map<string, ts.Statement>> {
  const { nodes } = JSON.parse(await runDeno(["doc", "--json", module]));
  const symbols = Object.values<{ symbols: DocSymbol[] }>(nodes).flatMap(({ symbols }) => symbols);
  return new Map(symbols.flatMap(({ name, declarations: [first] }) => {
    if (first?.declarationKind !== "export") return [];
    const { filename, line } = first.location;
    const statement = statementsIn(fromFileUrl(filename))
      .find((each) => each.getSourceFile().getLineAndCharacterOfPosition(each.end).line >= line);
    return statement !== undefined && isOffered(statement) ? [[name, statement] as const] : [];
  }));
}

/** The classes whose instances users only get. */
const madeByOvid = ["OperationError", "OvidError", "Rig", "SimulationError", "StepFailedError"];

function sectionOf(name: string, declaration: ts.Statement): string {
  // An error's `name` is that of its class, and only `using` calls a member that is a symbol.
  const hidden = name.endsWith("Error") ? /^(#|"~|name$)/ : /^(#|"~|\[Symbol)/;
  const members = membersOf(declaration).filter(isOffered).filter((member) =>
    !hidden.test(member.name?.getText() ?? "") &&
    !(ts.isConstructorDeclaration(member) && madeByOvid.includes(name))
  );
  const items = members.map((member) => {
    const text = textOf(member);
    const comment = text.includes("```") ? text.replaceAll("\n", "\n  ") : oneLine(text);
    return `- \`${signatureOf(checkedMethodOf(member) ?? member)}\`\\\n  ${comment}`;
  });
  return [`## ${name}`, headOf(declaration), textOf(declaration), items.join("\n")].join("\n\n");
}

/** The method in a member of the type `Checked<Mistake, { method }["method"]>`. */
function checkedMethodOf(member: ts.Node): ts.TypeElement | undefined {
  if (!ts.isPropertySignature(member) || member.type === undefined) return undefined;
  if (!ts.isTypeReferenceNode(member.type) || member.type.typeName.getText() !== "Checked") {
    return undefined;
  }
  const checked = member.type.typeArguments?.[1];
  const holder = checked && ts.isIndexedAccessTypeNode(checked) ? checked.objectType : undefined;
  return holder && ts.isTypeLiteralNode(holder) ? holder.members[0] : undefined;
}

/** A comment without the examples that are whole programs. The guide has such programs, and an editor shows these. */
const textOf = (node: ts.Node): string =>
  commentOf(node, (text) => text.replaceAll(/^@example.*\n+```ts\n[^]*?^```$/gm, ""));

/** The members of a class or an interface, or of the object types in a type alias. A parameter can be a member. */
function membersOf(node: ts.Node): readonly ts.NamedDeclaration[] {
  if (
    ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node) || ts.isTypeLiteralNode(node)
  ) {
    return node.members.flatMap((member): ts.NamedDeclaration[] =>
      ts.isConstructorDeclaration(member) ? [...member.parameters, member] : [member]
    );
  }
  if (ts.isTypeAliasDeclaration(node)) return membersOf(node.type);
  return ts.isIntersectionTypeNode(node) ? node.types.flatMap(membersOf) : [];
}

/** What stands between the heading of a section and its comment. */
function headOf(node: ts.Statement): string {
  if (ts.isFunctionDeclaration(node)) return `\`${signatureOf(node)}\``;
  if (ts.isTypeAliasDeclaration(node)) {
    const parts = ts.isIntersectionTypeNode(node.type) ? node.type.types : [];
    const bases = parts.filter(ts.isTypeReferenceNode).map(codeOf).join(", ");
    if (!ts.isUnionTypeNode(node.type)) return bases && `\`extends ${bases}\``;
    // The page explains each code, so it needs no list of them.
    return node.name.text.endsWith("Code") ? "" : `\`${codeOf(node.type)}\``;
  }
  const clauses = ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node)
    ? node.heritageClauses
    : [];
  return clauses?.map((clause) => `\`${codeOf(clause)}\``).join(" ") ?? "";
}

/** A type that is longer than this says less than its comment does, and is left to the editor. */
const typeLengthMax = 60;

function signatureOf(
  node: ts.NamedDeclaration & {
    readonly type?: ts.TypeNode | undefined;
    readonly questionToken?: ts.Node | undefined;
  },
): string {
  const isOptional = node.questionToken || (ts.isParameter(node) && node.initializer);
  const rest = ts.isParameter(node) && node.dotDotDotToken ? "..." : "";
  const name = node.name && ts.isObjectBindingPattern(node.name)
    ? "options"
    : node.name?.getText() ?? "constructor";
  const parameters = ts.isFunctionLike(node) && !ts.isGetAccessor(node)
    ? `(${node.parameters.map(signatureOf).join(", ")})`
    : "";
  const written = node.type === undefined ? "" : `: ${codeOf(node.type)}`;
  const type = isOptional ? written.replace(/ \| undefined$/, "") : written;
  return `${rest}${name}${isOptional ? "?" : ""}${parameters}${
    type.length > typeLengthMax ? "" : type
  }`;
}

const oneLine = (text = ""): string => text.replaceAll(/\s+/g, " ");

const codeOf = (node: ts.Node): string =>
  oneLine(node.getText().replaceAll(/\/\*.*?\*\/|\/\/[^\n]*|-?\breadonly /gs, "")).replace(
    /^[|&] /,
    "",
  );
