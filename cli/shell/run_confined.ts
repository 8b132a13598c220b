// The main function of a process that simulates code for the grader. That code can print and exit as
// the simulator does, so the grader believes a pass only with a token, which is read before it loads.

import { readdirSync } from "node:fs";
import { resolve } from "@std/path";
import { isFile } from "../../box/if_there.ts";
import { compileAhead } from "../../box/plugins/compile/compiler.ts";
import { isScript } from "../../box/plugins/own_files.ts";
import { Resolver } from "../../box/plugins/resolver.ts";
import { deno } from "../../box/plugins/runtime.ts";
import { exitCodes } from "./command.ts";
import { print } from "./output.ts";

/** Takes the token from standard input, compiles the folder, drops permissions, and prints the token after a pass. */
export async function runConfined(simulate: () => Promise<number>): Promise<number> {
  const token = await new Response(Deno.stdin.readable).text();
  // esbuild can read any file, so it must have ended before any code of the submission runs.
  const names = readdirSync(".", { recursive: true, encoding: "utf8" });
  const scripts = names.map((name) => resolve(name)).filter(isScript).filter(isFile);
  await compileAhead(scripts, new Resolver(), deno);
  for (const name of ["write", "net", "sys", "run", "ffi", "import"] as const) {
    Deno.permissions.revokeSync({ name });
  }
  const code = await simulate();
  if (code === exitCodes.fine) print(token);
  return code;
}
