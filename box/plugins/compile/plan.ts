// Decides whether a user's file needs esbuild before it can run, and with which settings. Module
// hooks, bundles and exports all ask here, so a file means the same in each. Most files need nothing.

import { dirname } from "@std/path";
import { isScript } from "../own_files.ts";
import type { Fields, Projects } from "../project.ts";
import { decoratesMembers, decoratorsIn, hasStandardDecorators } from "./decorators.ts";
import {
  declarationOf,
  isTypedCommonJs,
  isTypeScript,
  readsParameterProperty,
  type SourceReader,
  withoutComments,
} from "./scan.ts";
import { withTypeExports } from "./type_exports.ts";

/** How one file is compiled. */
export interface Plan {
  readonly file: string;
  readonly text: string;
  readonly isCommonJs: boolean;
  /** The options of its tsconfig.json that apply to it. */
  readonly compilerOptions: Fields;
  /** The tsconfig.json that was consulted, if any, and the files that it extends. */
  readonly configs: readonly string[];
  /** The variables of CommonJS that the file uses, with an expression for each. */
  readonly variables: readonly (readonly [name: string, value: string])[];
}

/** What a plan depends on. */
export interface PlanContext extends SourceReader {
  readonly projects: Projects;
  readonly isCommonJs?: (file: string) => boolean;
}

/** The plan for a file; undefined if it runs as it is. */
export function planFor(file: string, context: PlanContext): Plan | undefined {
  const original = isScript(file) ? context.read(file) : undefined;
  if (original === undefined) return undefined;
  const text = isTypeScript(file) ? withTypeExports(file, original, context) : original;
  const isTyped = isTypedCommonJs(file, text);
  const isCommonJs = isTyped || context.isCommonJs?.(file) === true;
  const variables = variablesOf(file, text, isCommonJs);
  const hasJsx = file.endsWith("x");
  const hasDecorators = isTypeScript(file) && decoratorsIn(text).length > 0;
  const needsAssignment = isTypeScript(file) && readsParameterProperty(text);
  const needsConfig = hasJsx || hasDecorators || needsAssignment;
  const config = needsConfig ? context.projects.tsconfig(file) : undefined;
  const { options = {}, files: configs = [] } = config ?? {};
  const { experimentalDecorators, useDefineForClassFields, target } = options;
  const isExperimental = hasDecorators && experimentalDecorators === true &&
    config?.includes(file) && !hasStandardDecorators(file, context);
  // Other classes have always had standard fields in Ovid, and must keep them.
  const mayAssignFields = needsAssignment || (isExperimental && decoratesMembers(text));
  const compilerOptions = {
    ...hasJsx && !/@jsx\s/.test(text) && jsxOptions(withoutComments(text), options),
    ...isExperimental && { experimentalDecorators },
    ...mayAssignFields && { useDefineForClassFields, target },
  };
  const isNeeded = needsConfig || isTyped || variables.length > 0 || text !== original;
  return isNeeded ? { file, text, isCommonJs, compilerOptions, configs, variables } : undefined;
}

/** A file with a `React` of its own keeps using it, unless the project names another library. */
function jsxOptions(code: string, options: Fields): Fields {
  const { jsx, jsxFactory, jsxFragmentFactory, jsxImportSource = "react" } = options;
  const hasReact = /\b(?:import(?:\s*\*\s*as)?|const|let|var)\s+React\b(?!\.)/.test(code);
  if (hasReact && jsxImportSource === "react" && jsxFactory === undefined) return {};
  // Next.js says "preserve", and then compiles for the automatic runtime itself.
  const mode = jsx === "preserve" && jsxFactory === undefined ? "react-jsx" : jsx;
  return { jsx: mode, jsxFactory, jsxFragmentFactory, jsxImportSource: options.jsxImportSource };
}

function variablesOf(file: string, text: string, isCommonJs: boolean): Plan["variables"] {
  const use = /(?<![\w$]|[^.]\.)(?:__dirname|__filename|require(?=\s*\(|\.\w))\b/g;
  if (text.search(use) < 0) return [];
  const code = withoutComments(text);
  const used = new Set(code.match(use));
  if (!isCommonJs && code.includes("require.main") && !code.includes("typeof require")) {
    used.add("module");
  }
  const path = JSON.stringify(file);
  const values = {
    __dirname: JSON.stringify(dirname(file)),
    __filename: path,
    require: `globalThis.process?.getBuiltinModule?.("node:module").createRequire(${path})`,
    module: "{}",
  };
  return Object.entries(values).filter(([name]) => used.has(name)).flatMap(([name, value]) => {
    if (isCommonJs) return [[name, value]];
    // An ES module that defines a variable, or tests for it, already works without ours.
    const own = `${
      declarationOf(name)
    }\\s*[=(]|(?:typeof\\s+|global(?:This)?\\b.{0,9}\\.)${name}\\b`;
    return new RegExp(own).test(code) ? [] : [[name, `globalThis.${name} ?? ${value}`]];
  });
}
