import { assert, assertEquals } from "@std/assert";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { Json } from "../../../core/data/data.ts";
import {
  type Fields,
  openSeat,
  outcomeOf,
  put,
  request,
  Setting,
} from "../../../tests/gobby/server_rig.ts";

const begun = () =>
  new Setting().serve().from("c1", openSeat).from("c2", { type: "open", client: "d" }).serve();

/** Answers a client's put, and nothing else that it was sent. */
function requireService(setting: Setting): void {
  setting.sent();
  setting.from("c1", request(1000, put("k", "2"))).serve();
  const replies = setting.sent().filter(({ to, message }) =>
    to === "c1" && message["request"] === 1000
  );
  const stored = replies.map(outcomeOf).map((outcome) => Reflect.get(Object(outcome), "kind"));
  assertEquals(stored, ["done"]);
}

const follow = (target: Json, more: Fields = {}): AnyMessage => ({
  ...{ type: "follow", client: "d", watch: 1, target, next: 1, oneShot: false, again: true },
  ...more,
});

// Each of these characters takes six in JSON.
const longText = (length: number) => "\u0001".repeat(length);
const most = Number.MAX_SAFE_INTEGER;

const extremes: Record<string, AnyMessage> = {
  "a request numbered 0": request(0, put("k", "1"), "d"),
  "the largest request number": request(most, put("k", "1"), "d"),
  "the longest name of a client": { type: "open", client: longText(300) },
  "a value of control characters": request(1, put("k", longText(65_536)), "d"),
  "a value of line feeds": request(1, put("k", "\n".repeat(40_000)), "d"),
  "the longest key": request(1, put(longText(1024), ""), "d"),
  "a key that is too long": request(1, put(longText(20_000), ""), "d"),
  "a transaction of long keys": request(1, {
    ...{ kind: "transaction", if: [], else: [] },
    then: Array.from({ length: 14 }, (_, index) => put(longText(1000) + index, "")),
  }, "d"),
  "a range with a long prefix": request(1, {
    ...{ kind: "range", range: { prefix: longText(100_000) }, limit: 1 },
  }, "d"),
  "events of a long prefix": request(1, {
    ...{ kind: "events", target: { kind: "prefix", prefix: longText(14_000) }, from: 1, limit: 1 },
  }, "d"),
  "a watch of the longest key": follow({ kind: "key", key: longText(1024) }),
  "a watch of a key that is too long": follow({ kind: "key", key: longText(1025) }),
  "a watch of a prefix that is too long": follow({ kind: "prefix", prefix: longText(60_000) }),
  "a watch from revision 0": follow({ kind: "all" }, { next: 0 }),
  "a watch from the last revision that there can be": follow({ kind: "all" }, { next: most }),
  "a keep-alive of session 0": { type: "keepAlive", client: "d", session: 0, number: 0 },
  "a keep-alive of the largest session": {
    ...{ type: "keepAlive", client: "d", session: most, number: most },
  },
};

for (const [what, message] of Object.entries(extremes)) {
  Deno.test(`gobby_server serves others beside ${what}`, () => {
    const setting = begun();
    setting.from("c1", request(1, put("k", "1"))).serve();
    setting.from("c2", message);
    requireService(setting);
  });
}

Deno.test("gobby_server serves others when many long keys expire at once", () => {
  const setting = begun();
  for (let number = 1; number <= 100; number++) {
    const key = longText(1000) + number;
    setting.from("c2", request(number, { ...put(key, ""), ttlMs: 200 }, "d")).serve();
  }
  setting.server.advance(300);
  requireService(setting);
  const { gobby } = Object(setting.state);
  assertEquals([...gobby.entries.keys()], ["k"]);
});

/** A group that accepts no batch in which `isBad` finds a call at fault. */
function serveWithout(setting: Setting, isBad: (call: string) => boolean): void {
  for (let asked = 0; setting.asked !== undefined; asked++) {
    assert(asked < 100, "the master goes on asking");
    const { calls } = setting.operation;
    const isRefused = Array.isArray(calls) && calls.some((call) => isBad(JSON.stringify(call)));
    if (isRefused) setting.tell({ kind: "failed", certain: true, why: "it is Sunday" });
    else setting.carryOut();
  }
}

Deno.test("gobby_server finds the call that the group refuses, and carries out the others", () => {
  const setting = begun();
  setting.from("c1", request(1, put("first", "")));
  const clients = Array.from({ length: 20 }, (_, index) => `client ${index}`);
  for (const client of clients) setting.from("c2", { type: "open", client });
  setting.sent();
  serveWithout(setting, (call) => call.includes('"client 13"'));
  const outcomes = new Map(
    setting.sent().map(({ message }) => [message["client"], outcomeOf({ message })]),
  );
  assertEquals(outcomes.get("client 13"), { kind: "refused", why: "it is Sunday" });
  const opened = clients.filter((client) =>
    Reflect.get(Object(outcomes.get(client)), "kind") === "opened"
  );
  assertEquals(opened.length, 19);
});

Deno.test("gobby_server asks again for an expiry that the group refuses only after its full time", () => {
  const setting = begun();
  setting.from("c2", request(1, { ...put("bad", ""), ttlMs: 200 }, "d")).serve();
  setting.server.advance(200);
  const isExpiry = (call: string) => call.includes("expireKey");
  serveWithout(setting, isExpiry);
  requireService(setting);
  setting.server.advance(199);
  assertEquals(setting.asked, undefined);
  setting.server.advance(1);
  setting.serve();
  assertEquals([...Object(setting.state).gobby.entries.keys()], ["k"]);
});

Deno.test("gobby_server gives way if the group refuses a batch and then answers nothing", () => {
  const setting = begun();
  setting.from("c1", request(1, put("k", "1"))).sent();
  setting.tell({ kind: "failed", certain: true, why: "no answer while a session was opened" });
  assertEquals(setting.operation["kind"], "events");
  for (const _ of [1, 2]) setting.tell({ kind: "failed", certain: true, why: "no answer" });
  assertEquals(setting.asked, undefined);
  setting.from("c1", { type: "checkMaster" });
  assertEquals(setting.sent().at(-1)?.message["mine"], false);
});
