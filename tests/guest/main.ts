// `deno task guest`: runs the tests that need an emulated machine. CONTRIBUTING.md describes the arguments.
// Exit codes: 0 all parts have passed, 1 one has failed, 2 wrong usage.

import { join, resolve } from "@std/path";
import { unknownWord, UsageError } from "../../cli/shell/command.ts";
import { messageOf } from "../../core/error.ts";
import { readArguments } from "../../tools/arguments.ts";
import { runDeno } from "../../tools/files.ts";
import { missingOnHost } from "./host.ts";
import { parts } from "./parts.ts";

async function compile(out: string): Promise<string> {
  console.log("building the executable");
  await runDeno(["task", "compile", "--self-extracting", "--level", "1", "--out", out]);
  return out;
}

async function main(): Promise<number> {
  const call = readArguments("[--program PATH] [PART ...]");
  const known = Object.keys(parts);
  const names = call.operands.length > 0 ? call.operands : known;
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UsageError(unknownWord(unknown, unknown, known));
  const missing = missingOnHost();
  if (missing.length > 0) throw new UsageError(`Cannot run a guest without ${missing.join(", ")}`);

  const scratch = Deno.makeTempDirSync({ prefix: "ovid-guest-" });
  const program = resolve(call.value("program") ?? await compile(join(scratch, "ovid")));
  let code = 0;
  for (const [name, run] of Object.entries(parts).filter(([name]) => names.includes(name))) {
    const folder = join(scratch, name);
    const print = (line: string) =>
      console.log(new Date().toISOString().slice(11, 19), `${name}: ${line}`);
    Deno.mkdirSync(folder);
    try {
      await run({ folder, program, print });
      print("passed");
    } catch (error) {
      console.error(error);
      print(`failed; its disks and logs are in ${folder}`);
      code = 1;
    }
  }
  if (code === 0) Deno.removeSync(scratch, { recursive: true });
  return code;
}

try {
  Deno.exit(await main());
} catch (error) {
  console.error(messageOf(error));
  Deno.exit(error instanceof UsageError ? 2 : 1);
}
