import { assertEquals, assertStringIncludes } from "@std/assert";
import { namesIn } from "../../../box/if_there.ts";
import { Project } from "../../../tests/e2e/shared/packages_support.ts";

Deno.test("ovid new service --add changes no file, and refuses before it writes any", async () => {
  const own = {
    "package.json": '\uFEFF{\r\n\t"dependencies": { "ovid": "file:ovid.tgz" }\r\n}\r\n',
    "orders/AGENTS.md": "Mine.",
    "src/main.ts": "",
    "broken/package.json": "{,",
  };
  using project = new Project().write(own);
  const refusals = [
    [["service", "src", "--add"], "src/main.ts is there already. Choose another name"],
    [["service", "shop", "--add", "--into", "broken"], "broken/package.json"],
    [["service", "."], "run ovid new service NAME --add"],
    [["agent", "shop", "--add"], "Cannot use --add for an agent"],
  ] as const;
  for (const [args, message] of refusals) {
    const { code, stderr } = await project.run("new", ...args);
    assertEquals(code, 2, stderr);
    assertStringIncludes(stderr, message);
  }
  assertStringIncludes(await project.fine("new", "service", "orders", "--add"), "orders/agent.ts");
  assertEquals(namesIn(project.path).sort(), ["broken", "orders", "package.json", "src"]);
  for (const [name, text] of Object.entries(own)) {
    assertEquals(Deno.readTextFileSync(project.file(name)), text);
  }
});

Deno.test("ovid new service --add says what to do outside a project", async () => {
  using folder = new Project();
  const { code, stderr } = await folder.run("new", "service", "orders", "--add");
  assertEquals([code, namesIn(folder.path)], [2, []]);
  assertStringIncludes(stderr, "there is no package.json");
});
