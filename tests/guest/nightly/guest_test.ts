import { assertEquals } from "@std/assert";
import { ROOT } from "../../../tools/files.ts";
import { missingOnHost } from "../host.ts";

Deno.test({
  name: "deno task guest passes (needs root, qemu, debootstrap and micromamba)",
  ignore: missingOnHost().length > 0,
  async fn() {
    const task = new Deno.Command(Deno.execPath(), { args: ["task", "guest"], cwd: ROOT }).spawn();
    assertEquals((await task.status).code, 0);
  },
});
