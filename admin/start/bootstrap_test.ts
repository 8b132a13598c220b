// Replicas that may begin without `isNew`, as those of GoOvid's grids do.

import { assertEquals } from "@std/assert";
import { generateGrid } from "../../agents/course/goovid/paxos_chatroom/grid.ts";
import { Founders } from "../../box/journal/founders.ts";
import { addHeard } from "../../box/journal/heard.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { loadGrid } from "../load.ts";
import { beginReplicas } from "./first_start.ts";

async function chatroomIn(workspace: Workspace) {
  const content = generateGrid({ failures: 1, clients: 1, mode: "manual" });
  const loaded = await loadGrid(workspace.file("paxos.json"), { content });
  const journalOf = (box: string) => workspace.file(box.replace(":", "_"));
  const witnesses = { transport: new MemoryNetwork(), addressOf: String, journalOf };
  const replica = loaded.grid.agents.get("1");
  /** Starts replica 1 on an empty disk. */
  async function begin(folder: string) {
    const warnings = [];
    Deno.mkdirSync(folder);
    const warn = (text: string) => warnings.push(text);
    const start = { box: replica.box, folder, images: new Map(), isNew: false, warn };
    const grid = await beginReplicas(loaded, start, witnesses);
    const founders = new Founders(folder, [replica]);
    return { mayBegin: grid.agents.get("1").attrs.bootstrap ?? true, warnings, founders };
  }
  return { begin, neighbour: journalOf(loaded.grid.agents.get("2").box) };
}

Deno.test("a paxos_replica begins on an empty disk only if no other box has heard from it", async () => {
  using workspace = new Workspace();
  const { begin, neighbour } = await chatroomIn(workspace);
  assertEquals((await begin(workspace.file("first"))).mayBegin, true);
  Deno.mkdirSync(neighbour);
  addHeard(neighbour, ["1"]);
  const { mayBegin, warnings } = await begin(workspace.file("second"));
  assertEquals([mayBegin, warnings.length], [false, 1]);
});

Deno.test("a paxos_replica that has begun twice is a rival of its earlier self", async () => {
  using workspace = new Workspace();
  const { begin } = await chatroomIn(workspace);
  const first = await begin(workspace.file("first"));
  const second = await begin(workspace.file("second"));
  assertEquals(first.founders.meet(second.founders.hello)?.founder, "1");
});
