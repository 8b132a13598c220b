// What an executor does with a plain message that the time limit defers.

import { assertEquals } from "@std/assert";
import { Interruption, setTimeLimits } from "../../../core/contract/time_limit.ts";
import { deferredMax } from "../../../core/host/deferred_mail.ts";
import { act, add, answer, executor, mail, till, told } from "../../../tests/rigs/executor.ts";

/** An acting executor whose limit defers `add` of 9 while `limit.defers`. `ran` has the amounts that were added. */
function actingUnder(hasRun: boolean) {
  const ran = [];
  const limit = {
    defers: true,
    run({ message }, call) {
      if (limit.defers && message?.amount === 9) {
        throw new Interruption("deferred", { isFinal: false, hasRun });
      }
      if (message) ran.push(message.amount);
      return call();
    },
  };
  setTimeLimits({ ofAgent: (id) => id === "till" ? limit : undefined, ofType: () => undefined });
  const agent = executor({}, till);
  return {
    agent,
    request: act(agent),
    limit,
    ran,
    [Symbol.dispose]: () => setTimeLimits(undefined),
  };
}

const returned = (agent) =>
  told(agent).filter((line) => line.includes(" back ")).map((line) =>
    /"amount":(\d)/.exec(line)[1]
  );

Deno.test("a deferred plain message runs once, later, and only its sender waits behind it", () => {
  using site = actingUnder(false);
  const { agent, limit, ran } = site;
  mail(agent, add(9));
  mail(agent, add(1));
  mail(agent, add(2), "guest");
  mail(agent, add(3));
  agent.advance(2000);
  assertEquals(ran, [2]);
  limit.defers = false;
  mail(agent, add(4));
  agent.advance(2000);
  assertEquals(ran, [2, 9, 1, 3, 4]);
});

Deno.test("a client's repetitions of a deferred plain question do not pile up", () => {
  using site = actingUnder(false);
  const { agent, limit, ran } = site;
  for (const id of [1, 1, 2, 1, 2]) mail(agent, { ...add(9), id }, "stranger");
  limit.defers = false;
  agent.advance(2000);
  assertEquals(ran, [9, 9]);
});

Deno.test("deferred messages return to their proxy when another executor takes over", () => {
  using site = actingUnder(false);
  const { agent, request } = site;
  mail(agent, add(9));
  mail(agent, add(1));
  mail(agent, add(2), "guest");
  answer(agent, request + 1, 5);
  assertEquals(returned(agent), ["9", "1", "2"]);
});

Deno.test("a plain message that was interrupted for now returns to its proxy once", () => {
  using site = actingUnder(true);
  mail(site.agent, add(9));
  assertEquals(returned(site.agent), ["9"]);
});

Deno.test("a plain message that finds no room behind a deferred one is noted", () => {
  using site = actingUnder(false);
  const { agent } = site;
  const dropped = () => agent.notes.filter(({ event }) => event === "messages.dropped");
  for (let count = 0; count < deferredMax.messages; count++) mail(agent, add(9));
  assertEquals(dropped(), []);
  mail(agent, add(1));
  assertEquals(dropped().map(({ detail }) => detail), [{ count: 1 }]);
});
