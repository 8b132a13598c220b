import { assertEquals } from "@std/assert";
import { Project } from "../../../tests/e2e/shared/packages_support.ts";
import { serviceFiles } from "../service_files.ts";

const yarn = [
  "npx",
  "--yes",
  "--prefer-offline",
  "-p",
  "@yarnpkg/cli-dist@4.19.0",
  "yarn",
] as const;

Deno.test("the start script of a new service passes the same words under npm and Yarn", async () => {
  const { scripts } = JSON.parse((await serviceFiles("shop")).get("package.json") ?? "");
  for (const [tool, ...first] of [["npm", "--no-audit"] as const, yarn]) {
    using project = new Project().write({
      "package.json": { scripts },
      "bin/ovid": '#!/bin/sh\necho "$# $*" >> calls',
    });
    Deno.chmodSync(project.file("bin/ovid"), 0o755);
    Object.assign(project.env, {
      PATH: `${project.file("bin")}:${Deno.env.get("PATH")}`,
      YARN_ENABLE_TELEMETRY: "0",
      YARN_ENABLE_IMMUTABLE_INSTALLS: "0",
    });
    for (const word of ["install", "start"]) await project.install(tool, ...first, word);
    assertEquals(Deno.readTextFileSync(project.file("calls")), "2 box grid.json\n");
  }
});
