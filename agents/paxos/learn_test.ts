import { assert, assertEquals } from "@std/assert";
import { lengths } from "../../core/data/lengths.ts";
import {
  found,
  get,
  type GroupOptions,
  put,
  SimulatedGroup,
} from "../../tests/rigs/paxos_group.ts";
import { slow, verySlow } from "../../tests/rigs/slow.ts";

const large = "v".repeat(60_000);
const count = 100;

/** A group whose r2 is behind by a snapshot of many parts, and the parts that reach it from now on. */
function groupWithLaggard(options: GroupOptions = {}) {
  const attrs = { checkpointOperations: 5, keepOperations: 5 };
  const group = new SimulatedGroup({ latencyUs: 5000, attrs, ...options });
  group.world.crash("br2");
  for (let number = 0; number < count; number++) group.ask(put(`k${number}`, large + number));
  const parts: { slot: number; from: string }[] = [];
  group.world.observe((event) => {
    if (event.kind !== "mail" || event.fate !== "delivered" || event.envelope.to !== "r2") return;
    const { from, message } = event.envelope;
    if (message.type === "decisions" && "part" in message) {
      parts.push({ slot: (message.part as { slot: number }).slot, from });
    }
  });
  return { group, parts };
}

verySlow.test("a member that is behind learns under load, from one snapshot and without a new leader", () => {
  const { group, parts } = groupWithLaggard({ clients: 12, operations: 100_000, thinkMs: 0 });
  const { round } = group.member("r0").ballot;
  const operations = () => group.member("r0").application?.operations ?? 0;
  const before = operations();
  group.world.start("br2");
  const isClose = () => group.decided("r0") - group.decided("r2") < 5;
  group.runUntil(isClose, 5000, "r2 to catch up");
  assertEquals(new Set(parts.map(({ slot }) => slot)).size, 1);
  // These are enough for the log to have been truncated several times.
  assert(operations() - before > 20, `${operations() - before} operations`);
  group.runFor(500);
  assertEquals(group.member("r0").ballot.round, round);
});

slow.test("a member goes on with a snapshot after its own crash, and that of the sender", () => {
  const { group, parts } = groupWithLaggard();
  // An audit gives both members a checkpoint at the same slot.
  group.runFor(15_000);
  group.world.start("br2");
  group.runUntil(() => parts.length >= 5, 1000, "some parts");
  group.world.restart("br2");
  group.runUntil(() => parts.length >= 8, 1000, "more parts");
  // The leader crashes. The other member has the same snapshot, since no requests came since.
  group.world.crash("br0");
  assertEquals(group.ask(get("k99")), found(`${large}99`));
  group.agree(["r1", "r2"]);
  assertEquals(new Set(parts.map(({ from }) => from)).size, 2);
  assertEquals(new Set(parts.map(({ slot }) => slot)).size, 1);
  const needed = Math.ceil(count * large.length / lengths.part);
  // Parts in flight at each crash arrive twice or never.
  assert(parts.length >= needed && parts.length <= needed + 8, `${parts.length} of ${needed}`);
});
