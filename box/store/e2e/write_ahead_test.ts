// The hints to the kernel, in a process that has only the permissions that the manual names.

import { assertEquals } from "@std/assert";
import { projectPath, Workspace } from "../../../tests/e2e/shared/support.ts";

const script = `
  import { writeAhead } from ${JSON.stringify(import.meta.resolve("../pacing.ts"))};
  using file = Deno.openSync(Deno.args[0]);
  let pieces = 0;
  writeAhead(Deno.args[0], 100, () => ++pieces > 0);
  console.log(String(pieces));`;

Deno.test("writeAhead() works with --allow-ffi --allow-read, and does nothing with less", {
  ignore: Deno.build.os !== "linux",
}, async () => {
  using workspace = new Workspace();
  Deno.writeTextFileSync(workspace.file("hint.js"), script);
  Deno.writeFileSync(workspace.file("störe"), new Uint8Array(1 << 20));
  const piecesWith = async (...flags: string[]) => {
    const args = ["run", "--config", projectPath("deno.json"), ...flags, "hint.js", "störe"];
    const command = new Deno.Command(Deno.execPath(), { args, cwd: workspace.path });
    const { code, stdout, stderr } = await command.output();
    assertEquals(code, 0, new TextDecoder().decode(stderr));
    return Number(new TextDecoder().decode(stdout));
  };
  assertEquals(await piecesWith("--allow-ffi", "--allow-read"), 8);
  assertEquals(await piecesWith("--allow-all"), 8);
  assertEquals(await piecesWith("--allow-read"), 0);
});
