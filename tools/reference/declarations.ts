// Reads declarations and their doc comments from the sources, and turns the comments into Markdown.

import ts from "typescript";

const parsed = new Map<string, ts.SourceFile>();

/** The top-level statements of a file. */
export function statementsIn(path: string): readonly ts.Statement[] {
  const parse = () =>
    ts.createSourceFile(path, Deno.readTextFileSync(path), ts.ScriptTarget.Latest, true);
  return parsed.getOrInsertComputed(path, parse).statements;
}

const rawCommentOf = (node: ts.Node): string | undefined =>
  ts.getJSDocCommentsAndTags(node).find(ts.isJSDoc)?.getText();

/** Whether a declaration has a comment that offers it to users. */
export const isOffered = (node: ts.Node): boolean =>
  !/@(internal|ignore)\b/.test(rawCommentOf(node) ?? "@internal");

/**
 * The doc comment of a declaration, with a paragraph for each tag.
 *
 * @param edit Changes the text while it still has its tags.
 * @throws {Error} if it has none.
 */
export function commentOf(node: ts.Node, edit = (text: string): string => text): string {
  const comment = rawCommentOf(node);
  if (comment === undefined) throw new Error(`Cannot document ${node.getText()}: no comment`);
  return edit(comment.replaceAll(/^\/\*\* ?|\*\/$|^ *\*(?!\/) ?/gm, ""))
    .replaceAll(/\{@link(?:code)? ([^}]+)\}/g, "`$1`")
    .replaceAll(/^@example *(.*)/gm, "\n$1\n")
    .replaceAll(/^@(?:param|typeParam) (\w+)/gm, "\n`$1`:")
    .replaceAll(/^@returns/gm, "\nReturns")
    .replaceAll(
      /^@throws \{([^}]+)\}/gm,
      (_, type) => `\nThrows ${/^[AEIOU]/.test(type) ? "an" : "a"} \`${type}\``,
    )
    .replaceAll(/^@throws/gm, "\nThrows")
    .trim();
}
