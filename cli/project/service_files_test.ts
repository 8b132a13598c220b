import { assert, assertEquals, assertMatch } from "@std/assert";
import { projectPath, Workspace } from "../../tests/e2e/shared/support.ts";
import { serviceFiles } from "./service_files.ts";

Deno.test("the scripts of a new service replace their shell, and pass arguments on", async () => {
  const { scripts } = JSON.parse((await serviceFiles("shop")).get("package.json") ?? "");
  using project = new Workspace();
  Deno.writeTextFileSync(project.file("ovid"), '#!/bin/sh\nprintf "%s," $PPID "$@"', {
    mode: 0o755,
  });
  const run = (line: string) => {
    const options = { args: ["-c", line], env: { PATH: project.path } };
    return new TextDecoder().decode(new Deno.Command("/bin/sh", options).outputSync().stdout);
  };
  const box = `${Deno.pid},box,grid.json`;
  assertEquals(run(scripts.dev), `${box},--watch,`);
  assertEquals(run(`${scripts.start} --plugins 'a b'`), `${box},--plugins,a b,`);
});

Deno.test("the AGENTS.md of a new service is short, and names only pages and files that exist", async () => {
  const files = await serviceFiles("shop");
  const guide = files.get("AGENTS.md") ?? "";
  assert(guide.split("\n").length <= 25);
  for (const [page] of guide.matchAll(/[\w/]+\.md/g)) Deno.statSync(projectPath("docs", page));
  for (const [file] of guide.matchAll(/\w+\.(?:ts|json)\b/g)) assert(files.has(file), file);
  const { scripts } = JSON.parse(files.get("package.json") ?? "");
  assertMatch(scripts.check, /^tsc && ovid check .* && vitest run && ovid sim .* --runs 20$/);
});
