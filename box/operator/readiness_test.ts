import { assertEquals } from "@std/assert";
import { parseGrid } from "../../core/config/parse.ts";
import type { BoxId } from "../../core/id.ts";
import { type AgentCondition, readinessOf } from "./readiness.ts";
import { textOf } from "../status_report.ts";

const boxes = [1, 2, 3].map((port) => `127.0.0.1:${port}`);
const members = [1, 2, 3].map((number) => `till/r${number}of3`);

/** Judges agents of the first box, while the boxes with these ports are down. */
function judge(agents: object[], ports: number[] = [], more = {}) {
  const text = JSON.stringify({ till: { type: "dummy", boxes, ...more } });
  const { grid, problems } = parseGrid(text, "grid.json");
  if (grid === undefined) throw new Error(JSON.stringify(problems));
  const conditions = agents.map((each) => ({ life: "running", own: {}, findings: {}, ...each }));
  const down = new Set(ports.map((port) => `127.0.0.1:${port}` as BoxId));
  const { awaits, lacks } = readinessOf(conditions as AgentCondition[], grid, down);
  return { awaits: awaits.map((words) => textOf(words)), lacks };
}

const replica = (findings = {}) => ({ agent: members[0], findings: { members, ...findings } });
const needing = (needs: string) => ({ needs });

Deno.test("readinessOf() waits for a leader as long as a majority is up", () => {
  const awaits = ["agent till/r1of3 (it needs a leader)"];
  assertEquals(judge([replica(needing("a leader"))]), { awaits, lacks: [] });
  assertEquals(judge([replica(needing("a leader"))], [3]), { awaits, lacks: [] });
  assertEquals(judge([replica()], [3]), { awaits: [], lacks: [] });
});

Deno.test("readinessOf() does not keep the first box of a group waiting for the others", () => {
  const client = { agent: "till/c1", findings: needing("an answer") };
  assertEquals(judge([replica(), client], [2, 3]), {
    awaits: [],
    lacks: ["till"],
  });
});

Deno.test("readinessOf() waits for an executor, unless the box with its old data is down", () => {
  const executor = { agent: "till/1", findings: needing("its data") };
  const words = ["agent till/1 (it needs its data)"];
  const former = { box: "127.0.0.1:4" };
  assertEquals(judge([replica(), executor], [3], former), { awaits: words, lacks: [] });
  assertEquals(judge([replica(), executor], [4], former), { awaits: [], lacks: ["till"] });
});

Deno.test("readinessOf() never excuses an agent that has failed or says that it is not ready", () => {
  const failed = { agent: "till/1", life: "failed", failure: "no key" };
  const late = { agent: "till/c1", findings: { ready: false } };
  assertEquals(judge([failed, late], [2, 3]).awaits, [
    "a restart, since agent till/1 has failed: no key",
    "agent till/c1",
  ]);
});
