// The recipes that need a real box: logins and erasing. The others have their tests beside them.

import { assertEquals } from "@std/assert";
import { AgentClient } from "ovid/client";
import { createApp } from "../../../examples/recipes/logins.ts";
import { eventually } from "../../eventually.ts";
import { ovid, Running, Workspace } from "../shared/support.ts";

/** One word each, so that it is also found where the index keeps the words. */
const diaries = { ann: "xylophones", bob: "zeppelins" };

Deno.test("examples/recipes: a user logs in, writes notes, and is erased from the disk", async () => {
  using workspace = new Workspace().copy("examples", "recipes");
  const grid = workspace.file("grid.json");
  const { box } = JSON.parse(Deno.readTextFileSync(grid)).agents.users;
  await using _box = new Running(["box", grid, box]);
  await using users = new AgentClient({ agent: "users", boxes: [box], deadlineMs: 120_000 });
  await using notes = new AgentClient({ agent: "notes", boxes: [box], deadlineMs: 120_000 });
  await using drafts = new AgentClient({ agent: "drafts", boxes: [box], deadlineMs: 120_000 });
  await using erasures = new AgentClient({ agent: "erasures", boxes: [box], deadlineMs: 120_000 });
  const app = createApp(users);
  const headers = { origin: "http://localhost", cookie: "" };
  async function post(path, password = "open sesame") {
    const body = new URLSearchParams({ user: "ann", password });
    const response = await app.request(path, { method: "POST", headers, body });
    headers.cookie = response.headers.get("set-cookie")?.split(";")[0] ?? headers.cookie;
    return response.status;
  }
  const name = async () => await (await app.request("/me/name", { headers })).text();
  const isOnDisk = (text) =>
    new Deno.Command("grep", { args: ["-rq", text, workspace.file(".ovid")] }).outputSync().success;

  assertEquals([await post("/register", "short"), await post("/login")], [400, 401]);
  assertEquals([await post("/register"), await post("/register", "another one")], [201, 409]);
  assertEquals([await post("/login", "another one"), await name()], [401, "Log in first"]);
  assertEquals([await post("/login"), await name()], [200, "ann"]);
  assertEquals([await post("/me/logout"), await name()], [200, "Log in first"]);

  await users.ask({ type: "register", user: "bob", password: { salt: "", hash: "" } });
  await Promise.all(
    ["bob", ...Array(120).fill("ann")].map((owner, at) =>
      notes.ask({ type: "save", note: `n${at}`, owner, text: diaries[owner] })
    ),
  );
  for (const [key, owner, at] of [["d1", "ann", 0], ["d2", "ann", 1e15], ["d3", "bob", 1e15]]) {
    await drafts.ask({ type: "start", key, input: { owner, text: diaries[owner], at } });
  }
  await eventually(
    "the due draft is a note",
    async () => await notes.count({ rows: "notes", search: "xylo" }) === 121,
  );
  assertEquals([diaries.ann, "open sesame"].map(isOnDisk), [true, false]);

  assertEquals([await post("/login"), await post("/me/close")], [200, 200]);
  assertEquals([await name(), await post("/login"), await post("/register")], [
    "Log in first",
    401,
    409,
  ]);
  const input = { closedBefore: Date.now() + 1000 };
  assertEquals((await erasures.ask({ type: "start", key: "e", input, wait: true })).status, "done");
  assertEquals((await drafts.list()).entities.map(({ key }) => key), ["d3"]);
  assertEquals([
    await notes.count({ rows: "notes", search: "xylo" }),
    await notes.count({ rows: "notes" }),
  ], [0, 1]);
  assertEquals([(await ovid(["compact", grid])).code, await users.count()], [0, 1]);
  assertEquals([diaries.ann, diaries.bob].map(isOnDisk), [false, true]);
});
