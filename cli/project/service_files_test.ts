import { assertEquals } from "@std/assert";
import { Workspace } from "../../tests/e2e/support.ts";
import { serviceFiles } from "./service_files.ts";

Deno.test("the start script of a new service passes its arguments on", async () => {
  const { scripts } = JSON.parse((await serviceFiles("shop")).get("package.json") ?? "");
  using project = new Workspace();
  Deno.writeTextFileSync(project.file("ovid"), '#!/bin/sh\nprintf "%s," "$@"', { mode: 0o755 });
  const start = (words: string) => {
    const env = { PATH: `${project.path}:/usr/bin:/bin` };
    const options = { args: ["-c", `${scripts.start} ${words}`], cwd: project.path, env };
    return new TextDecoder().decode(new Deno.Command("/bin/sh", options).outputSync().stdout);
  };
  assertEquals(start(""), "box,grid.json,--new,");
  Deno.mkdirSync(project.file(".ovid"));
  assertEquals(start(""), "box,grid.json,");
  assertEquals(start("--new --data 'a b'"), "box,grid.json,--new,--data,a b,");
  Deno.writeTextFileSync(project.file("yarn.lock"), "");
  assertEquals(start("--new"), "box,grid.json,--new,");
});
