// A whole change, with two boxes in this process and a stand-in for the rehearsal. It waits only for conditions.

import { assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { loadGrid, startBox } from "ovid/grid";
import members from "../../../examples/embedded/members.ts";
import { freePorts } from "../../../tests/ports.ts";
import { changeGrid } from "../apply.ts";

Deno.test("changeGrid() checks the code, rehearses, lets the new box stand by, and follows the change", async () => {
  await using stack = new AsyncDisposableStack();
  const folder = Deno.makeTempDirSync({ prefix: "ovid-apply-" });
  stack.defer(() => Deno.removeSync(folder, { recursive: true }));
  const [a, b] = freePorts(2).map((port) => `127.0.0.1:${port}`);
  function grid(name: string, boxes: string[], added = members) {
    const typeAt = (index: number) => index === 0 ? members.type : added.type;
    const agents = boxes.map((box, index) => [`agent${index}`, { type: typeAt(index), box }]);
    const file = { agents: Object.fromEntries(agents), simulation: {} };
    Deno.writeTextFileSync(join(folder, name), JSON.stringify(file));
    return loadGrid(join(folder, name), { definitions: [...new Set([members, added])] });
  }
  async function start(loaded, at: string, options = {}) {
    const log = { debug() {}, info() {}, warn() {}, error() {} };
    const { box } = await startBox(loaded, at, { log, ...options });
    stack.defer(() => box.close());
    return box;
  }
  const [old, next] = [await grid("old.json", [a]), await grid("next.json", [a, b])];
  await start(old, a);
  const added = await start(next, b, { isNew: true });

  const origin = { from: old, name: "old.json", addresses: {} };
  const rehearse = () => Promise.resolve({ runs: 3, notices: [] });
  // No box has this type. The change must be refused before anybody is asked to confirm it.
  const unknown = await grid("unknown.json", [a, a], { ...members, type: "unknown" });
  const refused = changeGrid(origin, unknown, rehearse, { confirm: () => false });
  await assertRejects(() => refused, Error, `box ${a} cannot run it`);

  const texts: string[] = [];
  const { outcome, version, rehearsed } = await changeGrid(origin, next, rehearse, {
    rehearseMs: 2500,
    onProgress({ type, text }) {
      if (["rehearsing", "rehearsed", "proposed"].includes(type)) texts.push(text);
    },
  });
  assertEquals([outcome, version, rehearsed], ["applied", 1, 3]);
  assertEquals(texts, [
    "Rehearsing the change in the simulator, for at most 2.5 s.",
    "The rehearsal has passed 3 runs with faults.",
    "The boxes are asked to agree on the change.",
  ]);
  assertEquals(added.status().agents, 1);
});
