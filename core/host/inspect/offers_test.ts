import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";

const holdAll = (agent: Accounts) =>
  agent.inspect("work", { action: "hold", work: "call", isAll: true });

const viewOf = (agent: Accounts) => agent.inspect("entity", { key: "a", forConsole: true }).work[0];
const act = (agent: Accounts, action: string, value?: unknown) =>
  agent.inspect("work", { action, work: viewOf(agent).id, value });
const hold = (agent: Accounts) => act(agent, "hold");

const begin = (...acts: string[]) => (agent: Accounts) => agent.act("a", ...acts);
const call = begin("call:x");
const end = (fields: object) => (agent: Accounts) => {
  const [{ id, run }] = agent.started();
  agent.end({ type: "failed", id, run, error: "down", isFinal: false, ...fields });
};
const fail = end({});

/** The way to each state of a piece of work, and the actions that it is offered. */
const states = {
  "running": [[call], "retry hold cancel resolve"],
  "failing": [[call, fail], "retry hold cancel resolve"],
  "failing and held": [[call, fail, hold], "retry release cancel resolve"],
  "failing under a hold of its activity": [[call, fail, holdAll], "hold cancel resolve"],
  "held twice": [[holdAll, call, hold], "release cancel resolve"],
  "given up": [[call, end({ isFinal: true })], "cancel"],
  "done, with a handler that throws": [
    [begin("call:x", "note:broken"), end({ type: "done", value: null })],
    "retry hold resolve",
  ],
  "an alarm": [[begin("alarm:5000")], "hold resolve"],
  "a held alarm": [[begin("alarm:5000"), hold], "release resolve"],
  "a question": [[begin("ask")], "retry hold cancel resolve"],
} as const;

for (const [state, [way, offered]] of Object.entries(states)) {
  Deno.test(`each action that is offered on work is accepted: ${state}`, () => {
    for (const action of offered.split(" ")) {
      const agent = new Accounts(accountOf({ requiredAlarms: { bell: "it must ring" } }));
      for (const step of way) step(agent);
      const before = viewOf(agent);
      assertEquals(before.offer.actions.join(" "), offered);
      const { why } = act(agent, action, before.kind === "question" ? {} : null);
      assertEquals(why, undefined, action);
      if (action !== "retry") assertNotEquals(viewOf(agent), before, action);
    }
  });
}

Deno.test("a result that the schema refuses is marked, since a retry repeats its effect", () => {
  const agent = new Accounts();
  call(agent);
  end({ type: "done", value: 7 })(agent);
  assert(viewOf(agent).offer.wouldRepeat);
});

for (const limits of [null, {}]) {
  Deno.test(`all held work is listed ${limits ? "from a store" : "from memory"}, in pages`, () => {
    const agent = new Accounts(accountOf(), limits);
    holdAll(agent);
    const begun = { a: "call:x", b: "call:y", c: "other:z", d: "alarm:5000", e: "ask" };
    for (const [key, what] of Object.entries(begun)) agent.act(key, "note:stored", what);
    for (const key of ["c", "d", "e"]) {
      agent.act(`free ${key}`, "note:stored", begun[key]);
      const [{ id }] = agent.inspect("entity", { key }).work;
      agent.inspect("work", { action: "hold", work: id });
    }
    const keys: string[] = [];
    let after: string | undefined;
    do {
      const page = agent.inspect("failing", { only: "held", limit: 2, after });
      keys.push(...page.items.map(({ key }) => key));
      after = page.next;
    } while (after !== undefined);
    assertEquals(keys.sort(), Object.keys(begun));
    const { items } = agent.inspect("entities", { forConsole: true });
    assertEquals(items.filter(({ held }) => held).map(({ key }) => key), keys);
  });
}
