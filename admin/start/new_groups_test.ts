import { assertEquals, assertThrows } from "@std/assert";
import { generateGrid } from "../../agents/course/goovid/paxos_chatroom/grid.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { loadGrid } from "../load.ts";
import { versionOf } from "../versions.ts";
import { allowAdded, allowToBegin, beginReplicas } from "./new_groups.ts";

const [a, b, c, d, e] = [1, 2, 3, 4, 5].map((port) => `127.0.0.1:500${port}`);

/** The entries of a group with a replica on each box. */
function groupOn(name: string, boxes: string[]) {
  const replicas = boxes.map((_, at) => `${name}${at}`);
  const attrs = { replicas, machine: "kv" };
  return Object.fromEntries(
    replicas.map((id, at) => [id, { type: "vr_replica", box: boxes[at], attrs }]),
  );
}

/** The replicas of box `a` that begin their groups. */
async function beginning(loaded, folder: string, more = {}): Promise<string[]> {
  const start = {
    box: a,
    folder,
    images: new Map(),
    number: 0,
    isReplacement: false,
    remembered: [],
  };
  const { agents } = await beginReplicas(loaded, { ...start, ...more });
  return [...agents.values()].filter(({ attrs }) => attrs.bootstrap).map(({ id }) => id);
}

const load = (workspace: Workspace, agents: object) =>
  loadGrid(workspace.file("grid.json"), { content: { agents } });

Deno.test("a replica begins only on a disk that allows it, in that version, and that no box knows better", async () => {
  using workspace = new Workspace();
  const loaded = await load(workspace, groupOn("r", [a, b, c]));
  const folder = workspace.file("journal");
  assertEquals(await beginning(loaded, folder), []);
  for (const doubt of [{ number: 1 }, { isReplacement: true }, { remembered: ["r0"] }]) {
    allowToBegin(folder, [loaded.grid.agents.get("r0")]);
    assertEquals(await beginning(loaded, folder), ["r0"]);
    assertEquals(await beginning(loaded, folder, doubt), []);
    assertEquals(await beginning(loaded, folder), []);
  }
});

Deno.test("an edit begins the group that it adds, and none that the disk has run with", async () => {
  using workspace = new Workspace();
  const old = groupOn("r", [a, b, c]);
  const record = { number: 0, version: versionOf(await load(workspace, old)) };
  const edited = await load(workspace, { ...old, ...groupOn("s", [a, b, d]) });
  allowAdded(edited, workspace.file("journal"), record);
  assertEquals(await beginning(edited, workspace.file("journal")), ["s0"]);
  const farther = await load(workspace, { ...old, ...groupOn("s", [a, d, e]) });
  assertThrows(() => allowAdded(farther, workspace.file("other"), record), Error, "ovid apply");
});

Deno.test("GoOvid's paxos_replica begins by its attr, unless other boxes remember it", async () => {
  using workspace = new Workspace();
  const content = generateGrid({ failures: 1, clients: 1, mode: "manual" });
  const loaded = await loadGrid(workspace.file("paxos.json"), { content });
  const { box } = loaded.grid.agents.get("1");
  const start = { box, folder: workspace.path, images: new Map(), number: 0, isReplacement: false };
  const mayBegin = async (remembered: string[]) =>
    (await beginReplicas(loaded, { ...start, remembered })).agents.get("1").attrs.bootstrap ?? true;
  assertEquals([await mayBegin([]), await mayBegin(["1"])], [true, false]);
});
