// Searches source text without a parser, which would slow down the start of every box.

/** The files of a project, as one load sees them. */
export interface SourceReader {
  /** The text of a file; undefined if it cannot be read. */
  readonly read: (file: string) => string | undefined;
  /** The file that an import means; undefined if it means none. */
  readonly follow: (specifier: string, importer: string) => string | undefined;
}

/** An escape in a regular expression, a comment, a string or a template. */
const token =
  /\\.|\/\/.*|\/\*[^]*?\*\/|"[^"\\\n]*(?:\\.[^"\\\n]*)*"|'[^'\\\n]*(?:\\.[^'\\\n]*)*'|`[^`\\]*(?:\\[^][^`\\]*)*`/g;

/** Replaces text by spaces, so that the text after it keeps its line and column. */
export function blank(text: string): string {
  return text.replaceAll(/.+/g, (line) => " ".repeat(line.length));
}

export function withoutComments(text: string): string {
  return text.replaceAll(token, (found) => found.startsWith("/") ? blank(found) : found);
}

/** The text without its comments, strings and templates. */
export function codeIn(text: string): string {
  return text.replaceAll(token, blank);
}

/** The source of a pattern that finds the declaration of a value. */
export function declarationOf(name: string): string {
  return `\\b(?:class|const|enum|function|let|var)[\\s*]+${RegExp.escape(name)}(?![\\w$])`;
}

/** Whether a field's initializer reads a parameter property, which a standard field cannot. */
export function readsParameterProperty(text: string): boolean {
  const property = /[(,]\s*(?:(?:private|protected|public|readonly)\s+)+(\w+)/g;
  if (!text.includes("constructor") || text.search(property) < 0) return false;
  // Blocks are removed from the inside, so the body of a class comes without those of its methods.
  const block = /\{[^{}]*\}/g;
  for (let code = codeIn(text); code.search(block) >= 0; code = code.replaceAll(block, ";")) {
    for (const [body] of code.matchAll(block)) {
      for (const [, name] of body.matchAll(property)) {
        const field = `[{;][^;()=]*=(?:(?!=>|\\n.*\\w\\()[^;])*\\bthis\\.${name}\\b`;
        if (new RegExp(field).test(body)) return true;
      }
    }
  }
  return false;
}

export function isTypeScript(file: string): boolean {
  return /\.[cm]?tsx?$/.test(file);
}

/** Whether a file is TypeScript that exports as CommonJS does. */
export function isTypedCommonJs(file: string, text: string): boolean {
  if (file.endsWith(".cts")) return true;
  const assignment = /(?:^|; *)(?:export|module\.exports|(?:module\.)?exports\.\w+)\s*=/m;
  if (!/\.tsx?$/.test(file) || !assignment.test(text)) return false;
  const code = codeIn(text);
  return assignment.test(code) && !/\bexport\b(?!\s*(?:=|type\b|interface\b))/.test(code);
}
