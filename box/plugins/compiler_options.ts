// The options of its tsconfig.json that apply to a file. Only a file with JSX or a class reads them.

import type { JsonFields, Projects } from "./project.ts";

export interface FileOptions {
  readonly compilerOptions: JsonFields;
  /** The tsconfig.json that was consulted, if any, and the files that it extends. */
  readonly configs: readonly string[];
}

export function isTypeScript(file: string): boolean {
  return /\.[cm]?tsx?$/.test(file);
}

/** Matches each class, and few other texts. */
export const classSign = /\bclass\b\s*(?:[\w$]+\s*)?(?:[{</]|extends\b|implements\b)/;

/**
 * The compiler options that apply to a file.
 * @throws {TsconfigError} if the file needs a tsconfig.json that cannot be read.
 */
export function optionsOf(file: string, text: string, projects: Projects): FileOptions {
  const hasJsx = /\.[jt]sx$/.test(file);
  const hasClass = isTypeScript(file) && classSign.test(text);
  const config = hasJsx || hasClass ? projects.requireTsconfig(file) : undefined;
  const { options = {}, files: configs = [] } = config ?? {};
  const ofClasses = hasClass && config?.includes(file) ? options : {};
  const compilerOptions = {
    ...hasJsx && jsxOptions(text, options),
    ...ofClasses.experimentalDecorators === true && { experimentalDecorators: true },
    ...assignsFields(ofClasses) && { useDefineForClassFields: false },
  };
  return { compilerOptions, configs };
}

/** Whether a class assigns its fields, so that a field without a value emits no code. */
function assignsFields({ useDefineForClassFields, target }: JsonFields): boolean {
  if (typeof useDefineForClassFields === "boolean") return !useDefineForClassFields;
  return /^es(?:[356]|201\d|202[01])$/i.test(String(target));
}

/** The JSX options of a file. Its own pragma overrides its project's options. */
function jsxOptions(text: string, options: JsonFields): JsonFields {
  const { jsx, jsxFactory, jsxFragmentFactory, jsxImportSource } = options;
  if (/[*/]\s*@jsx\s/.test(text)) return {};
  if (/[*/]\s*@jsxImportSource\s/.test(text)) {
    return { jsx: jsx === "react-jsxdev" ? jsx : "react-jsx" };
  }
  // Next.js says "preserve", and then compiles for the automatic runtime itself.
  const mode = jsx === "preserve" && jsxFactory === undefined ? "react-jsx" : jsx;
  return { jsx: mode, jsxFactory, jsxFragmentFactory, jsxImportSource };
}
