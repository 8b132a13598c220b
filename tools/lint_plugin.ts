// The project's own lint rules. An agent's step is a function of state, message and context, so that it gives the same
// result on every machine, live, on replay and in the simulator. mod.ts only re-exports. The host knows Ovid's own agents
// only by what they declare. Only the command line ends the process and knows flags, and what it prints is escaped.
// No test is committed with `.only`, or with properties that have no seed.

type Node = Deno.lint.Node;
type Report = (node: Node, message: string, hint: string) => void;

const TIME = "Use the step's own time (ctx.now), and ask for a timer (ctx.setTimer)";
const CHANCE = "Draw from the seeded random of the step (ctx.random)";
const WORLD = "Record what should happen (ctx.send, ctx.append, ctx.note), and let a driver do it";
const WAIT = "Answer at once; a later message or timer goes on from there";
const STATE =
  "Keep it in the agent's state; a constant is `const`, its type a ReadonlyMap, ReadonlySet or alike";
const EXACT =
  "Use integers and the exact functions of Math; the others may differ between machines";
const LOCALE = "Compare by < and >, and format by hand: the same on every machine";

const UNTIMELY: ReadonlyMap<string, string> = new Map([
  ...["Date", "performance", "Temporal"].map((name) => [name, TIME] as const),
  ...["setTimeout", "setInterval", "setImmediate"].map((name) => [name, TIME] as const),
  ...["clearTimeout", "clearInterval", "queueMicrotask"].map((name) => [name, TIME] as const),
  ...["crypto", "WeakRef", "FinalizationRegistry"].map((name) => [name, CHANCE] as const),
  ["Intl", LOCALE],
  ["globalThis", WORLD],
]);

const IMPURE: ReadonlyMap<string, string> = new Map([
  ...UNTIMELY,
  ...["Deno", "process", "console", "fetch", "Worker"].map((name) => [name, WORLD] as const),
  ["Promise", WAIT],
]);

const EXACT_MATH: ReadonlySet<string> = new Set(
  [
    "abs",
    "ceil",
    "clz32",
    "floor",
    "fround",
    "imul",
    "max",
    "min",
    "round",
    "sign",
    "sqrt",
    "trunc",
  ],
);

const MUTABLE: ReadonlySet<string> = new Set(["Map", "Set", "WeakMap", "WeakSet", "Array"]);

const BELOW_CLI = /^(core|agents|transport|box|admin|client|sim|web|master)\//;

/** Files that write a command line: for a process that they start, or for a user to copy. */
const WRITES_COMMANDS =
  /^(master\/(bench\/(bare_command|boxes)|foreign|jail)|sim\/report\/repeat_command)\.ts$/;

const ROOT = decodeURIComponent(new URL("..", import.meta.url).pathname);

function isTest(path: string): boolean {
  return /_test\.ts$/.test(path);
}

/**
 * A rule that applies only to files for which `applies` returns true. Its visitor names plain types of nodes, since
 * selectors with attributes make the linter much slower.
 */
function rule(
  applies: (path: string) => boolean,
  visit: (report: Report) => Deno.lint.LintVisitor,
): Deno.lint.Rule {
  return {
    create(ctx) {
      const { filename } = ctx;
      // A folder above the project's root is not one of ours.
      const path = filename.startsWith(ROOT) ? filename.slice(ROOT.length) : filename;
      if (!applies(path)) return {};
      return visit((node, message, hint) => ctx.report({ node, message, hint }));
    },
  };
}

function isNamed(node: Node, ...names: string[]): boolean {
  return node.type === "Identifier" && names.includes(node.name);
}

function samePlace(a: Node | null | undefined, b: Node): boolean {
  return a?.range[0] === b.range[0] && a.range[1] === b.range[1];
}

/** Whether an identifier is a value, and not a property's name, part of a type, or an import's name. */
function isValue(node: Deno.lint.Identifier): boolean {
  const { parent } = node;
  switch (parent.type) {
    case "MemberExpression":
      return parent.computed || samePlace(parent.object, node);
    case "Property":
    case "PropertyDefinition":
    case "MethodDefinition":
      return parent.computed || samePlace(parent.value, node);
    case "BinaryExpression":
      return parent.operator !== "instanceof"; // Checking for a promise is not waiting for it.
    case "ImportSpecifier":
    case "ExportSpecifier":
      return false;
    case "TSAsExpression":
    case "TSSatisfiesExpression":
    case "TSNonNullExpression":
      return true;
    default:
      return !parent.type.startsWith("TS");
  }
}

function checkMath(node: Deno.lint.Identifier, report: Report): void {
  const { parent } = node;
  const member = parent.type === "MemberExpression" && !parent.computed
    ? parent.property
    : undefined;
  const name = member?.type === "Identifier" ? member.name : "";
  if (EXACT_MATH.has(name)) return;
  if (name === "random") report(node, "Math.random is not seeded", CHANCE);
  else report(node, `Math.${name || "*"} is not exact`, EXACT);
}

/** The rules shared by pure code and the simulator: no names in `forbidden`, nothing inexact or locale-dependent. */
function sameEverywhere(
  forbidden: ReadonlyMap<string, string>,
  report: Report,
): Deno.lint.LintVisitor {
  return {
    Identifier(node) {
      if (node.name === "Math" && isValue(node)) checkMath(node, report);
      const hint = forbidden.get(node.name);
      if (hint !== undefined && isValue(node)) {
        report(node, `"${node.name}" is not for this folder`, hint);
      }
    },
    MemberExpression(node) {
      if (node.property.type !== "Identifier" || node.computed) return;
      const { name } = node.property;
      if (name === "localeCompare" || name.startsWith("toLocale")) {
        report(node.property, `${name}() depends on the machine`, LOCALE);
      }
    },
  };
}

function declaration(statement: Deno.lint.Statement): Node | null {
  return statement.type === "ExportNamedDeclaration" ? statement.declaration : statement;
}

/** Whether a later step could change a module's variable. */
function isMutable(variable: Deno.lint.VariableDeclarator): boolean {
  const { id, init } = variable;
  if (init?.type !== "NewExpression" || init.callee.type !== "Identifier") return false;
  if (!MUTABLE.has(init.callee.name)) return false;
  const type = id.type === "Identifier" ? id.typeAnnotation?.typeAnnotation : undefined;
  if (type?.type !== "TSTypeReference" || type.typeName.type !== "Identifier") {
    return type?.type !== "TSTypeOperator";
  }
  return MUTABLE.has(type.typeName.name); // Types named by the project are trusted to be read-only.
}

function checkModuleState(program: Deno.lint.Program, report: Report): void {
  for (const statement of program.body) {
    const node = declaration(statement);
    if (node?.type !== "VariableDeclaration") continue;
    for (const variable of node.declarations) {
      if (node.kind !== "const" || isMutable(variable)) {
        report(variable, "A module must not hold state", STATE);
      }
    }
  }
}

function pure(report: Report): Deno.lint.LintVisitor {
  const refuseAsync = (
    node:
      | Deno.lint.FunctionDeclaration
      | Deno.lint.FunctionExpression
      | Deno.lint.ArrowFunctionExpression,
  ) => {
    if (node.async) report(node, "A step cannot be asynchronous", WAIT);
  };
  return {
    ...sameEverywhere(IMPURE, report),
    Program: (node) => checkModuleState(node, report),
    FunctionDeclaration: refuseAsync,
    FunctionExpression: refuseAsync,
    ArrowFunctionExpression: refuseAsync,
    AwaitExpression: (node) => report(node, "A step cannot wait", WAIT),
    ImportExpression: (node) => report(node, "A step cannot wait for an import", WAIT),
    ForOfStatement(node) {
      if (node.await) report(node, "A step cannot wait", WAIT);
    },
    ImportDeclaration(node) {
      if (node.source.value.startsWith("node:")) {
        report(node.source, `"${node.source.value}" is not for this folder`, WORLD);
      }
    },
    PropertyDefinition(node) {
      if (node.static && !node.readonly) report(node, "A class must not hold state", STATE);
    },
  };
}

/** The type names of Ovid's own agents, and the suffixes of their parts' types. */
const BUILT_IN_TYPE =
  /^(chat|dummy|gateway|ovid\.steward|(gobby|kvs|lease|load|paxos|vr)_\w*|#[a-z]+)$/;

/** The constants and functions that stand for those names, or for a workflow's messages. */
const NAMES_BUILT_IN =
  /^((gateway|gobbyGateway|configAgent|reconfigurer)Type|isConfigAgent|childTypes)$/;

/** Whether an expression is the whole state of an agent: `x.state`, or the result of `stateOf`. */
function isAgentState(node: Node | undefined): boolean {
  const named = node?.type === "ChainExpression" ? node.expression : node;
  if (named?.type === "CallExpression") {
    return named.callee.type === "MemberExpression" && isNamed(named.callee.property, "stateOf");
  }
  return named?.type === "MemberExpression" && isNamed(named.property, "state");
}

/** The fields that are read from the result of a call, other than by a computed name. */
function fieldsReadFrom({ parent }: Deno.lint.CallExpression): Node[] {
  if (parent.type === "MemberExpression") return parent.computed ? [] : [parent.property];
  if (parent.type !== "VariableDeclarator" || parent.id.type !== "ObjectPattern") return [];
  return parent.id.properties.flatMap((each) =>
    each.type === "Property" && !each.computed ? [each.key] : []
  );
}

/** Keeps the host from knowing an agent in any way that the compiler cannot check. */
function seam(report: Report): Deno.lint.LintVisitor {
  const declare = "Declare it in SystemParts or Derived (core/contract/definition.ts)";
  const view = "Read it through innerViewOf (core/host/inner_view.ts)";
  const checkText = (node: Node, text: unknown) => {
    if (typeof text !== "string") return;
    if (/^~[a-z]/i.test(text)) report(node, "The host must not read a hidden member", declare);
    if (BUILT_IN_TYPE.test(text)) report(node, "A user's agent may have this type too", declare);
  };
  return {
    Literal: (node) => checkText(node, node.value),
    TemplateElement: (node) => checkText(node, node.cooked),
    Identifier(node) {
      if (node.name === "internalsOf") {
        report(node, "A cast must not widen a context", "Use ctx.system of a SystemContext");
      } else if (NAMES_BUILT_IN.test(node.name) && isValue(node)) {
        report(node, "The host must not know a built-in agent by its name", declare);
      }
    },
    CallExpression(node) {
      const [first] = node.arguments;
      const readsState = isAgentState(first) || (first !== undefined && isNamed(first, "state"));
      if (!isNamed(node.callee, "fieldsOf") || !readsState) return;
      // Every agent's state has `durable`, by the contract.
      for (const field of fieldsReadFrom(node).filter((each) => !isNamed(each, "durable"))) {
        report(field, "The host must not know a field of an agent's state", view);
      }
    },
    TSAsExpression({ expression, typeAnnotation: type }) {
      const namesNoField = type.type === "TSTypeReference" &&
        isNamed(type.typeName, "Record", "Data");
      if (isAgentState(expression) && !namesNoField) {
        report(type, "The host must not copy the shape of an agent's state", view);
      }
    },
  };
}

export default {
  name: "ovid",
  rules: {
    "pure": rule((path) => /^(core|agents)\//.test(path) && !isTest(path), pure),
    "virtual": rule(
      (path) => path.startsWith("sim/") && !isTest(path),
      (report) => sameEverywhere(UNTIMELY, report),
    ),
    "seam": rule((path) => path.startsWith("core/host/") && !isTest(path), seam),
    "no-exit": rule((path) => !/^(cli|tests)\//.test(path) && !isTest(path), (report) => ({
      MemberExpression(node) {
        if (isNamed(node.property, "exit") && isNamed(node.object, "Deno", "process")) {
          report(
            node,
            "Only cli/ ends the process",
            "Return or throw, or set Deno.exitCode in a tool",
          );
        }
      },
    })),
    "escaped": rule(
      (path) => /^cli\/(?!shell\/output\.ts)/.test(path) && !isTest(path),
      (report) => ({
        MemberExpression(node) {
          if (!isNamed(node.object, "console") || !isNamed(node.property, "log", "error", "warn")) {
            return;
          }
          report(node, "The console passes escapes on to the terminal", "Use cli/shell/output.ts");
        },
      }),
    ),
    "no-flags": rule(
      (path) => BELOW_CLI.test(path) && !WRITES_COMMANDS.test(path) && !isTest(path),
      (report) => ({
        "Literal, TemplateElement"(node: Deno.lint.Literal | Deno.lint.TemplateElement) {
          const text = node.type === "Literal" ? node.value : node.cooked;
          if (typeof text !== "string" || !/(?<![\w(-])--[a-z]{2,}(?![\w-]*:)/.test(text)) return;
          report(node, "Only cli/ knows flags", "Name the option through an OptionNamer");
        },
      }),
    ),
    "plain": rule((path) => !path.startsWith("tests/") && !isTest(path), (report) => ({
      CallExpression(node) {
        if (!isNamed(node.callee, "Object")) return;
        report(node, "Object(x) hides an any", "Give it a type, or use fieldsOf()");
      },
      SpreadElement(node) {
        const { type } = node.argument;
        if (type !== "ObjectExpression" && type !== "ArrayExpression") return;
        report(node, "The spread of a literal adds nothing", "Write its parts in its place");
      },
      VariableDeclarator(node) {
        if (node.id.type !== "ArrayPattern" || node.init?.type !== "ArrayExpression") return;
        if (node.init.elements.some((element) => element?.type === "SpreadElement")) return;
        report(node, "A tuple parts each name from its value", "Declare one variable at a time");
      },
    })),
    "no-test-only": rule(isTest, (report) => ({
      MemberExpression(node) {
        if (!isNamed(node.property, "only") || node.parent.type !== "CallExpression") return;
        report(node, "One test keeps all others from running", "Remove `.only`");
      },
    })),
    "seeded": rule((path) => path !== "tests/rigs/fast_check.ts", (report) => ({
      ImportDeclaration({ source }) {
        if (source.value !== "fast-check") return;
        report(
          source,
          "fast-check draws a new seed for each run",
          "Import fc from tests/rigs/fast_check.ts",
        );
      },
    })),
    "only-re-exports": rule((path) => /(^|\/)mod\.ts$/.test(path), (report) => ({
      Program(node) {
        for (const statement of node.body) {
          const isReExport = statement.type === "ExportAllDeclaration" ||
            (statement.type === "ExportNamedDeclaration" && statement.source !== null);
          if (!isReExport) {
            report(statement, "mod.ts only re-exports", "Move it to a file of its own");
          }
        }
      },
    })),
  },
} satisfies Deno.lint.Plugin;
