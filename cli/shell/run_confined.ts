// The main function of a process that simulates code for the grader. That code can print and exit as
// the simulator does, so the grader believes a pass only with a token, which is read before it loads.

import { exitCodes } from "./command.ts";
import { print } from "./output.ts";

/** Takes the token from standard input, drops permissions, and prints the token after a pass. */
export async function runConfined(simulate: () => Promise<number>): Promise<number> {
  const token = await new Response(Deno.stdin.readable).text();
  for (const name of ["write", "net", "sys", "run", "ffi", "import"] as const) {
    Deno.permissions.revokeSync({ name });
  }
  const code = await simulate();
  if (code === exitCodes.fine) print(token);
  return code;
}
