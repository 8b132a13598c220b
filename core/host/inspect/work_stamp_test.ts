// An action on pending work applies only to the state that the operator has seen.

import { assertEquals } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { blankStamp } from "../../contract/stamp.ts";

const viewOf = (agent: Accounts) => agent.inspect("entity", { key: "a" }).work[0];
const send = (agent: Accounts, action: string, stamp?: string) =>
  agent.inspect("work", { action, work: viewOf(agent).id, value: null, stamp });

const act = (action: string) => (agent: Accounts) => (send(agent, action), agent.advance(0));
const begin = (...acts: string[]) => (agent: Accounts) => agent.act("a", ...acts);
const wait = (ms: number) => (agent: Accounts) => agent.advance(ms);
const end = (fields: object) => (agent: Accounts) => {
  const { id, run } = agent.started().at(-1);
  agent.end({ type: "failed", id, run, error: "down", isFinal: false, ...fields });
};
const [call, fail, giveUp] = [begin("call:x"), end({}), end({ isFinal: true })];
const succeedUnusably = end({ type: "done", value: 7 });
const breakHandler = begin("note:broken");

/** The way to the operator's view, what happens then, and the actions that are refused and taken. */
const stories = {
  "nothing happens": [[call, fail], [], "", "retry hold release cancel resolve"],
  "further attempts fail": [[call, fail], [wait(2000), fail], "", "retry cancel resolve"],
  "its attempt fails": [[call], [fail], "", "retry cancel resolve"],
  "another operator retries it": [[call, fail], [act("retry")], "retry", "hold cancel resolve"],
  "another operator ends its attempt": [[call], [act("retry")], "retry", "cancel"],
  "another operator holds it": [[call, fail], [act("hold")], "retry", "hold release cancel"],
  "another operator resolves it, and the handler throws": [
    [call, breakHandler, fail],
    [act("resolve")],
    "retry cancel resolve",
    "hold",
  ],
  "it succeeds with an unusable result": [[call], [succeedUnusably], "retry cancel resolve", ""],
  "a retry gives an unusable result again": [
    [call, succeedUnusably],
    [act("retry"), succeedUnusably],
    "retry",
    "resolve",
  ],
  "it gives up": [[call], [giveUp], "cancel", ""],
  "its alarm is set again": [
    [begin("alarm:5000")],
    [begin("alarm:9000")],
    "cancel resolve",
    "hold",
  ],
} as const;

for (const limits of [null, {}]) {
  const where = limits ? "in a store" : "in memory";
  for (const [story, [toView, since, refused, taken]] of Object.entries(stories)) {
    Deno.test(`an action on work ${where} is checked against its stamp if ${story}`, () => {
      for (const action of `${refused} ${taken}`.trim().split(" ")) {
        const agent = new Accounts(accountOf(), limits);
        for (const step of toView) step(agent);
        const { stamp } = viewOf(agent);
        for (const step of since) step(agent);
        const before = viewOf(agent);
        const { isStale = false, why } = send(agent, action, stamp);
        assertEquals([isStale, why], [refused.includes(action), undefined], action);
        if (isStale) assertEquals(viewOf(agent), before, action);
      }
    });
  }
}

Deno.test("work that gave up and was retried is not dismissed by a stale or a blank stamp", () => {
  const agent = new Accounts(accountOf({ onResult: undefined }));
  call(agent);
  giveUp(agent);
  const { stamp } = viewOf(agent);
  assertEquals(send(agent, "retry", blankStamp).isStale, undefined);
  assertEquals([stamp, blankStamp].map((each) => send(agent, "cancel", each).isStale), [
    true,
    true,
  ]);
  assertEquals(viewOf(agent).status, "running");
});

Deno.test("a blank stamp serves for failing work, but repeats and replaces no success", () => {
  const agent = new Accounts(accountOf());
  call(agent);
  assertEquals(send(agent, "retry", blankStamp).isStale, undefined);
  succeedUnusably(agent);
  for (const action of ["retry", "cancel", "resolve"]) {
    assertEquals(send(agent, action, blankStamp).isStale, true, action);
  }
  assertEquals(send(agent, "resolve", viewOf(agent).stamp).isStale, undefined);
});
