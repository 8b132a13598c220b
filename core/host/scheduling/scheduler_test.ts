import { assertEquals } from "@std/assert";
import { bootPuppets, go, mail, puppet, type PuppetActs } from "../../../tests/rigs/hosts.ts";
import { agentId } from "../../id.ts";
import { Budget, budgetMs, refundMsMax } from "../budget.ts";

/** Two puppets, each of whose handlers spends the whole budget. */
function start(onMail?: PuppetActs["go"]) {
  const ran: string[] = [];
  const acts: PuppetActs = {
    go(state, ctx, act) {
      ran.push(act);
      onMail?.(state, ctx, act);
    },
    timer: (_state, _ctx, timer, key) => void ran.push(key ?? timer),
  };
  const host = bootPuppets({ a: { type: "puppet" }, b: { type: "puppet" } }, acts);
  const budget = new Budget({ now: () => ran.length * budgetMs });
  host.limitBy(budget);
  const finish = (): string => {
    while (host.queued > 0) {
      budget.renew();
      host.step(0, []);
    }
    return ran.join(" ");
  };
  return { host, ran, acts, finish };
}

Deno.test("a spent budget holds work back until it is renewed, and agents then take turns", () => {
  const { host, ran, finish } = start();
  const toB = (act: string) => mail("a", "b", { type: "go", act });
  const { busy } = host.step(0, [go("a1"), go("a2"), go("a3"), toB("b1"), toB("b2")]);
  host.step(0, [go("a4")]);
  assertEquals([ran, busy, host.queued], [["a1"], false, 5]);
  assertEquals(finish(), "a1 a2 b1 a3 b2 a4");
});

Deno.test("a timer that waits for its turn can be cleared or moved, and keeps its place if it stays due", () => {
  const { host, finish } = start((_state, ctx, act) => {
    if (act === "set") {
      for (const key of ["1", "2", "3", "4", "5"]) ctx.setTimer("tick", 0, key);
    }
    if (act !== "change") return;
    ctx.clearTimer("tick", "2");
    ctx.setTimer("tick", 50, "3");
    ctx.setTimer("tick", 0, "4");
  });
  host.step(0, [go("set"), go("change"), go("more")]);
  assertEquals(finish(), "set 1 change 4 more 5");
  assertEquals(host.nextTimer?.key, "3");
});

Deno.test("a backlog goes to the agent's new code, in order", () => {
  const { host, acts, finish } = start();
  host.step(0, [go("1"), go("2"), go("3")]);
  host.replace(0, [agentId("a")], puppet(acts));
  host.step(0, [go("4")]);
  assertEquals(finish(), "1 2 3 4");
});

/** How many handlers run after each of two renewals. Each takes 1 ms, and waits `delayMs` for a processor. */
function batchesWith(delayMs: number): number[] {
  const { host, ran } = start();
  let reported = 0;
  const budget = new Budget({
    now: () => ran.length * (1 + delayMs),
    runDelayMs() {
      const count = ran.length - reported;
      reported = ran.length;
      return count * delayMs;
    },
  });
  host.limitBy(budget);
  host.step(0, Array.from({ length: 100 }, () => go("a")));
  const first = ran.length;
  budget.renew();
  host.step(0, []);
  return [first, ran.length - first];
}

Deno.test("an agent that keeps no other waiting gets the whole budget in one step", () => {
  assertEquals(batchesWith(0), [budgetMs, budgetMs]);
});

Deno.test("waiting for a processor shrinks no batch, until the box must serve its sockets", () => {
  assertEquals(batchesWith(3), [budgetMs, budgetMs]);
  assertEquals(batchesWith((budgetMs + refundMsMax) / 2), [2, 2]);
});

Deno.test("a box that mostly waits for a processor is saturated, though its handlers are quick", () => {
  function isSaturatedAt(share) {
    const { host } = start();
    const budget = new Budget({ now: () => 0, runDelayShare: () => share });
    host.limitBy(budget);
    host.step(0, [go("a")]);
    return [budget.isSaturated(0), budget.isSaturated(1000)];
  }
  assertEquals(isSaturatedAt(0.5), [false, false]);
  assertEquals(isSaturatedAt(0.8), [true, false]);
});
