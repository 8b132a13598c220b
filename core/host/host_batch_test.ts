import { assert, assertEquals, assertThrows } from "@std/assert";
import { agentId } from "../id.ts";
import {
  type AgentLines,
  bootPuppets,
  boxB,
  go,
  type HostExtras,
  mail,
  makeHost,
  puppet,
  type PuppetActs,
  revive,
  seen,
} from "../../tests/rigs/hosts.ts";

const lines: AgentLines = {
  a: { type: "puppet", routes: { both: { b: 1, far: 2 } } },
  b: { type: "puppet" },
  far: { type: "puppet", box: boxB },
};

const boot = (acts: PuppetActs, options: HostExtras = {}) => bootPuppets(lines, acts, options);

Deno.test("host.deliver() does what a step with the same mail does", () => {
  const error = new Error("no");
  const acts: PuppetActs = {
    go(_state, ctx, act) {
      if (act === "throw") throw error;
      if (act === "tick") ctx.setTimer("tick", 5);
      ctx.send("both", { type: "text", text: act });
      ctx.append({ line: act });
    },
    timer: (_state, ctx) => ctx.send("both", { type: "go", act: "late" }),
  };
  const options = { stepMailMax: 2 };
  const [stepped, delivered] = [boot(acts, options), boot(acts, options)];
  const told = ["a", "tick", "b", "c", "throw", "d"].map((act) => go(act));
  for (const [index, input] of told.entries()) {
    const now = 3 * index;
    const batch = delivered.deliver(now, input);
    assertEquals(batch, stepped.step(now, [input]));
    if (batch.faults.length > 0) {
      const revived = revive(delivered, now, agentId("a"), undefined);
      assertEquals(revived, revive(stepped, now, agentId("a"), undefined));
    }
  }
  assertEquals(seen(delivered, "b"), seen(stepped, "b"));
  assertEquals(delivered.counters, stepped.counters);
  assert(delivered.counters.delivered > told.length);
  assertThrows(() => delivered.deliver(0, go()), Error, "the clock of");
});

Deno.test("host: one that uses its batch again says the same in it, and nothing of the step before", () => {
  const error = new Error("no");
  const acts: PuppetActs = {
    go(_state, ctx, act) {
      if (act === "") return;
      ctx.send("both", { type: "text", text: act });
      ctx.append({ line: act });
      ctx.output("console", { type: "print", text: act });
      if (act === "throw") throw error;
      if (act === "stop") ctx.stop();
    },
  };
  const [fresh, reused] = [boot(acts), boot(acts, { reuseBatch: true })];
  const first = reused.step(0, []);
  for (const [now, act] of ["a", "", "b", "throw", "", "c", "stop", ""].entries()) {
    const batch = reused.step(now, [go(act)]);
    assertEquals(batch, fresh.step(now, [go(act)]));
    assert(batch === first);
    if (batch.faults.length === 0) continue;
    assertEquals(
      revive(reused, now, agentId("a"), undefined),
      revive(fresh, now, agentId("a"), undefined),
    );
  }
});

Deno.test("host: mail waits for the records that its sender may know of, and for no others", () => {
  const routes = { one: { b: 1 }, both: { far: 2 } };
  const host = bootPuppets({
    ...lines,
    a: { type: "puppet", routes },
    b: { type: "puppet", routes },
  }, {
    go(_state, ctx, act) {
      if (act.includes("write")) ctx.append({ line: act });
      if (act.includes("tell")) ctx.send("one", { type: "go" });
      ctx.send("both", { type: "go" });
    },
  });
  const told = (...acts: [to: string, act: string][]) =>
    host.step(1, acts.map(([to, act]) => mail("far", to, { type: "go", act }))).releases;
  // Nothing has been written yet.
  assertEquals(told(["b", ""]), []);
  assertEquals(told(["b", ""], ["a", "write"], ["b", ""], ["a", ""]), [
    { writes: 0, sends: 1, outputs: 0 },
    { writes: 1, sends: 2, outputs: 0 },
    { writes: 0, sends: 3, outputs: 0 },
    { writes: 1, sends: 4, outputs: 0 },
  ]);
  host.countWrite();
  // One step writes all of its records at once, whichever agent they are of.
  assertEquals(told(["a", "write"], ["b", "write"], ["a", ""]), [
    { writes: 3, sends: 3, outputs: 0 },
  ]);
  assertEquals(told(["a", "write"], ["b", ""], ["a", "tell"]), [
    { writes: 4, sends: 1, outputs: 0 },
    { writes: 3, sends: 2, outputs: 0 },
    // By now, the neighbour has heard of it.
    { writes: 4, sends: 4, outputs: 0 },
  ]);
});

Deno.test("host: early mail waits for its sender's earlier records, and keeps its sender's order", () => {
  const writer = puppet({
    go(_state, ctx, act) {
      for (const word of act.split(" ")) {
        if (word === "write") ctx.append({ line: act });
        else {ctx.sendTo(
            agentId("far"),
            word === "early" ? { type: "go" } : { type: "text", text: "" },
          );}
      }
    },
  });
  const host = makeHost(lines, [{ ...writer, early: ["go"] }]);
  host.boot(0);
  /** How many writes each message of a step waits for. */
  const waits = (...acts: [to: string, act: string][]) => {
    const inputs = acts.map(([to, act]) => mail("far", to, { type: "go", act }));
    const { sends, releases = [] } = host.step(1, inputs);
    return sends.map((_, at) => releases.find((release) => release.sends > at)?.writes);
  };
  assertEquals(waits(["b", "plain"], ["a", "write early plain early"]), [0, 0, 1, 1]);
  assertEquals(waits(["a", "plain"], ["a", "write early early"], ["a", "early"]), [1, 1, 1, 2]);
  assertEquals(waits(["b", "write plain"], ["a", "write early"]), [3, 2]);
  assertEquals(waits(["a", "write plain early"], ["b", "early write"]), [4, 4, 3]);
});

Deno.test("host: mail is early unless its sender knows of records of the same step", () => {
  const writer = puppet({
    go(_state, ctx, act) {
      ctx.send("both", { type: "go" });
      ctx.sendTo(agentId("far"), { type: "go" });
      if (act === "write") ctx.append({ line: act });
    },
  });
  const host = makeHost(lines, [{ ...writer, early: ["go"] }]);
  host.boot(0);
  const early = (...acts: string[]) =>
    host.step(1, acts.map((act) => go(act))).sends.filter(({ from }) => from === "a")
      .map(({ early = false }) => early);
  assertEquals(early("", "write", ""), [true, true, true, true, false, false]);
  assertEquals(early(""), [true, true]);
});
