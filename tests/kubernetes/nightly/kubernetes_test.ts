import { assertEquals } from "@std/assert";
import { ROOT } from "../../../tools/files.ts";
import { missingOnHost } from "../host.ts";

Deno.test({
  name: "deno task kubernetes passes (needs root, micromamba and ip)",
  ignore: missingOnHost().length > 0,
  async fn() {
    const args = ["task", "kubernetes"];
    const task = new Deno.Command(Deno.execPath(), { args, cwd: ROOT }).spawn();
    assertEquals((await task.status).code, 0);
  },
});
