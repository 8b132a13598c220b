// Runs tsc on programs that exist only as text, as if they were files of this folder.

import { join } from "@std/path";
import ts from "typescript";
import { ROOT } from "../../../tools/files.ts";
import { openProgram } from "../../../tools/npm/declarations.ts";

/** The compiler's messages for each of these programs. */
export async function compile(sources: readonly string[]): Promise<string[][]> {
  const options = (await openProgram(["mod.ts"], {
    noEmit: true,
    declaration: false,
    exactOptionalPropertyTypes: false,
  }))
    .getCompilerOptions();
  const files = new Map(
    sources.map((text, at) => [join(ROOT, `tests/long/slips/planted_${at}.ts`), text]),
  );
  const host = ts.createCompilerHost(options);
  host.readFile = (path) => files.get(path) ?? ts.sys.readFile(path);
  const program = ts.createProgram([...files.keys(), join(ROOT, "tools/std.d.ts")], options, host);
  return Array.from(
    files.keys(),
    (path) =>
      ts.getPreEmitDiagnostics(program, program.getSourceFile(path))
        .map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, "\n")),
  );
}
