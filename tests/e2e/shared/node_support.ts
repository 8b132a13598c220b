// Shared code of the tests of the client library on Node: the library in one file, and programs that use it.

import { join } from "@std/path";
import { builtOnce } from "../../built_once.ts";
import type { ProcessResult, Workspace } from "./support.ts";

/** Bundles the client library as for the npm package, into `client.mjs`. */
export async function bundleClient(workspace: Workspace): Promise<void> {
  const folder = await builtOnce("client", async (folder) => {
    const tool = await import("../../../tools/binary/bundle.ts");
    await Deno.writeFile(join(folder, "client.mjs"), await tool.bundleClient());
  });
  await Deno.copyFile(join(folder, "client.mjs"), workspace.file("client.mjs"));
}

/** Runs a program that imports `./client.mjs` on Node. */
export async function runOnNode(workspace: Workspace, source: string): Promise<ProcessResult> {
  const program = workspace.file("program.mjs");
  await Deno.writeTextFile(program, source);
  const { code, stdout, stderr } = await new Deno.Command("node", { args: [program] }).output();
  const decoder = new TextDecoder();
  return { code, stdout: decoder.decode(stdout), stderr: decoder.decode(stderr) };
}
