import { assertEquals, assertMatch } from "@std/assert";
import { freePorts, ovid, Workspace } from "./support.ts";

const plugin = (type: string, options: string, attempts = ""): string => `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "${type}", ${options}
  protocol: {},
  activities: { mail: { input: z.string(), output: z.string(), ${attempts} } },
  on: {},
});`;

const plugins = {
  unset: plugin("unset", ""),
  on: plugin("on", "recover: true,"),
  off: plugin("off", "recover: false,"),
  counted: plugin("counted", "", "attempts: 3"),
};

Deno.test("ovid check advises recover only where work is given up by default", async () => {
  using workspace = new Workspace();
  const box = `127.0.0.1:${freePorts(1)[0]}`;
  const activities = "./activities.ts";
  Deno.writeTextFileSync(workspace.file(activities), "export default { mail: (to) => to };");
  const agents = {};
  for (const [name, code] of Object.entries(plugins)) {
    Deno.writeTextFileSync(workspace.file(`${name}.ts`), code);
    agents[name] = { type: `./${name}.ts`, box, activities };
  }
  Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify(agents));
  for (const flag of ["--sandbox-ms=60000", "--run-plugins"]) {
    const { code, stderr } = await ovid(["check", workspace.file("grid.json"), flag]);
    assertEquals([code, stderr.match(/warning: \S+/g)], [0, ["warning: unset.type"]], stderr);
    assertMatch(stderr, /an agent that does not set recover.*activity "mail" give up/s);
  }
});
