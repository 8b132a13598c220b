// Unknown fields and strict messages through a real gateway, in each place where an agent can live.

import { assertEquals, assertMatch } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const plugin = (type: string, options: string, object: string = "object"): string => `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "${type}", keyedBy: "user", ${options}
  protocol: {
    edit: z.${object}({ user: z.string(), changes: z.${object}({ name: z.string() }) }),
    is: z.${object}({ role: z.string() }),
  },
  requests: { edit: "is" },
  durable: z.object({ name: z.string().default(""), role: z.string().default("member") }),
  on: {
    edit({ durable }, { changes }, ctx) {
      ctx.update(changes);
      ctx.answer({ type: "is", ...durable });
    },
  },
});`;

const plugins: Record<string, string> = {
  lenient: plugin("lenient", "strict: false,"),
  keep: plugin("keep", 'unknownFields: "keep",'),
  unset: plugin("unset", ""),
  strict: plugin("strict", "", "strictObject"),
};

/** Writes the plugins, and a grid whose gateway exposes them. */
function writeGrid(workspace: Workspace, box: string, place: object): string {
  const attrs = { port: 0, expose: Object.keys(plugins) };
  const agents: Record<string, object> = { web: { type: "gateway", box, attrs } };
  for (const [name, code] of Object.entries(plugins)) {
    Deno.writeTextFileSync(workspace.file(`${name}.ts`), code);
    agents[name] = { type: `./${name}.ts`, ...place };
  }
  Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify(agents));
  return workspace.file("grid.json");
}

const places: Record<string, (box: string) => object> = {
  "on a box": (box) => ({ box }),
  "in a sandbox": (box) => ({ box, sandbox: true }),
  "in shards": (box) => ({ boxes: [box], shard: { by: "user", into: 2 } }),
};

for (const [where, place] of Object.entries(places)) {
  Deno.test(`an agent ${where} treats unknown fields as its definition says`, async () => {
    using workspace = new Workspace();
    const address = `127.0.0.1:${freePorts(1)[0]}`;
    const grid = writeGrid(workspace, address, place(address));
    await using box = new Running(["box", grid, address, "--new", "--sandbox-ms=60000"]);
    const logged = (): string => box.stdout + box.stderr;
    const port = await eventually(
      "the gateway",
      () => /web listens at http:\S+:(\d+);/.exec(logged())?.[1],
    );
    const edit = async (agent: string, user: string, changes: object): Promise<unknown> => {
      const response = await fetch(`http://127.0.0.1:${port}/${agent}/edit`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ user, changes }),
      });
      const answer = await response.json();
      return response.ok ? answer : response.status;
    };
    const more = { name: "Ann", role: "admin" };
    for (const user of "abcd") {
      assertEquals(await edit("unset", user, more), { role: "member" });
      assertEquals(await edit("keep", user, more), more);
      assertEquals(await edit("lenient", user, more), { role: "member" });
      assertEquals(await edit("strict", user, more), 400);
      assertEquals(await edit("strict", user, { name: "Ann" }), { role: "member" });
    }
  });
}

Deno.test("ovid check refuses a misspelt option", async () => {
  using workspace = new Workspace();
  const box = `127.0.0.1:${freePorts(1)[0]}`;
  const grid = writeGrid(workspace, box, { boxes: [box] });
  Deno.writeTextFileSync(workspace.file("unset.ts"), plugin("unset", 'unknownFeilds: "keep",'));
  for (const flag of ["--sandbox-ms=60000", "--run-plugins"]) {
    const { code, stderr } = await ovid(["check", grid, flag]);
    assertEquals(code, 3, stderr);
    assertMatch(stderr, /unknown option "unknownFeilds".*\. Did you mean "unknownFields"\?/);
  }
});
