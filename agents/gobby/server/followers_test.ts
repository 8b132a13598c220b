// Who hears of a new master, whose messages a server passes on, and which watches get past events.

import { assert, assertEquals } from "@std/assert";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { Json } from "../../../core/data/data.ts";
import {
  type Fields,
  grantLease,
  keepAlive,
  lease,
  openSeat,
  put,
  request,
  Setting,
} from "../../../tests/gobby/server_rig.ts";
import { gobbyLimits } from "../machine/limits.ts";
import { gobbyService } from "../service.ts";
import { waitingMax } from "./state.ts";

const servers = ["s1", "s2", "s3"];

/** What clients were told of the master: `c1 true` if it is this server. */
const told = (setting: Setting) =>
  setting.sent().filter(({ message }) => message.type === "master")
    .map(({ to, message }) => `${to} ${message["mine"]}`);

Deno.test("gobby_server tells those who look for the master when it is that, unless they are long silent", () => {
  const setting = new Setting(servers, { watchMs: 2000 });
  setting.from("c1", { type: "checkMaster" });
  setting.server.advance(4000);
  setting.from("c2", { type: "checkMaster" });
  setting.server.advance(1000);
  told(setting);
  // Asking for the lease again takes a moment.
  setting.server.advance(100);
  grantLease(setting);
  setting.serve();
  assertEquals(told(setting), ["c2 true"]);
});

Deno.test("gobby_server serves the clients itself that it has passed on, once it is the master", () => {
  const setting = new Setting(servers);
  lease(setting, "s2");
  setting.from("c1", { type: "checkMaster", client: "c" });
  setting.server.advance(1100);
  told(setting);
  setting.server.advance(100);
  grantLease(setting);
  setting.serve();
  // First, the way through this server ends.
  assertEquals(told(setting), ["c1 false", "c1 true"]);
  setting.from("c1", openSeat).from("c1", { type: "unfollow", client: "c", watch: 1 }).serve();
  assertEquals(setting.types(), ["reply"]);
});

Deno.test("gobby_server passes on messages for so many clients, and not for more", () => {
  const setting = new Setting(servers);
  lease(setting, "s2");
  const offered = (client: string) => {
    setting.sent();
    setting.from("c1", { type: "checkMaster", client });
    return setting.sent().map(({ message }) => message["forwards"]);
  };
  for (let number = 1; number < waitingMax; number++) {
    setting.from("c1", { type: "checkMaster", client: `client ${number}` });
  }
  assertEquals([offered("last"), offered("more"), offered("last")], [[true], [undefined], [true]]);
});

Deno.test("gobby_server remembers so many agents that look for the master, and not more", () => {
  const agents = Array.from({ length: waitingMax + 1 }, (_, index) => `a${index}`);
  const setting = new Setting(["s1"], {}, agents);
  for (const agent of agents) setting.from(agent, { type: "checkMaster" });
  setting.sent();
  assertEquals(told(setting.serve()).length, waitingMax);
});

Deno.test("gobby_server leaves its lease and its clients to others when its box stops", () => {
  const setting = new Setting(servers);
  grantLease(setting);
  setting.serve().from("c1", { type: "checkMaster" });
  assertEquals(told(setting), ["c1 true"]);
  setting.from("c1", openSeat).sent();
  setting.server.stop();
  assertEquals(setting.sent().map(({ to, message }) => `${to} ${message.type}`).sort(), [
    "c1 master",
    "s2 released",
    "s3 released",
  ]);
  // It still votes for the next master, which may need that.
  assertEquals(setting.server.stopped, false);
  lease(setting, "s2", 5000);
  assertEquals(setting.server.stopped, true);
});

const follow = (watch: number, next: number | null, more: Fields = {}): AnyMessage => ({
  ...{ type: "follow", client: "c", watch, target: { kind: "key", key: "a" }, next },
  ...{ oneShot: false, again: false, ...more },
});

/** A master whose client d has put a value into "a" so many times. */
function changed(times: number): Setting {
  const setting = new Setting().serve().from("c1", openSeat);
  setting.from("c2", { type: "open", client: "d" }).serve();
  for (let number = 1; number <= times; number++) change(setting, number);
  setting.sent();
  return setting;
}

const change = (setting: Setting, number: number) =>
  setting.from("c2", request(number, put("a", `${number}`), "d")).serve();

/** From where to where each `news` goes, and of which revisions it tells. */
const news = (setting: Setting) =>
  setting.sent().filter(({ message }) => message.type === "news").map(({ message }) => {
    const events: Fields[] = Object(message["events"]);
    return [message["from"], message["next"], events.map(({ revision = null }) => revision)];
  });

Deno.test("gobby_server reads the past for a few watches at a time, in turn", () => {
  const setting = changed(2);
  const asked: Json[][] = [];
  setting.from("c1", keepAlive).serve();
  for (let watch = 1; watch <= 6; watch++) setting.from("c1", follow(watch, 2));
  while (setting.asked !== undefined) {
    const calls: Fields[] = Object(setting.operation["calls"]);
    asked.push(calls.map(({ operation }) => Object(operation).kind));
    setting.carryOut();
  }
  const events = (count: number) => Array(count).fill("events");
  assertEquals(asked, [events(1), events(4), events(1)]);
  assertEquals(news(setting), Array(6).fill([2, 4, [2, 3]]));
});

Deno.test("gobby_server reads a long past in parts", () => {
  const setting = changed(100);
  setting.from("c1", follow(1, 2)).serve();
  assertEquals(news(setting).map(([from, next]) => [from, next]), [[2, 66], [66, 102]]);
});

Deno.test("gobby_server sends no event again that a watch has read from the history before the server", () => {
  const setting = changed(0);
  const behindItsBack = (operation: Json) => {
    const calls = [{ kind: "own", operation }];
    gobbyService.apply(setting.state, { kind: "batch", term: 1, calls });
  };
  setting.from("c1", follow(1, 1));
  behindItsBack(put("a", "1"));
  setting.carryOut();
  behindItsBack(put("a", "2"));
  setting.serve();
  assertEquals(news(setting), [[1, 3, [2]], [3, 4, [3]]]);
});

Deno.test("gobby_server begins again where a watch says that it is, also while it reads the past", () => {
  const setting = changed(0);
  setting.from("c1", follow(1, null));
  for (let number = 1; number <= 10; number++) change(setting, number);
  // After eight messages without a confirmation, the rest must be read.
  assertEquals(news(setting).length, 8);
  setting.from("c1", follow(1, 6));
  assert(setting.asked !== undefined);
  setting.from("c1", follow(1, 6, { again: true })).serve();
  assertEquals(news(setting), [[6, 12, [6, 7, 8, 9, 10, 11]]]);
});

Deno.test("gobby_server tells a watch of all events of a batch, in one message", () => {
  const setting = changed(0);
  setting.from("c1", follow(1, null)).sent();
  // The group is busy, so both puts are in the next batch.
  setting.from("c2", { type: "open", client: "e" });
  setting.from("c2", request(1, put("a", "1"), "d"));
  const steps = { kind: "transaction", if: [], then: [put("a", "2"), put("b", "2")], else: [] };
  setting.from("c1", { ...request(1, steps), seat: 1 }).serve();
  assertEquals(news(setting), [[2, 4, [2, 3]]]);
});

Deno.test("gobby_server keeps a watch as long as it promises", () => {
  for (const later of [0, 2500]) {
    const setting = new Setting(["s1"], { watchMs: 5000 }).serve().from("c1", openSeat).serve();
    setting.from("c2", { type: "open", client: "d" }).serve().server.advance(later);
    setting.serve().from("c1", follow(1, null));
    setting.server.advance(4900);
    setting.serve().sent();
    change(setting, 1);
    assertEquals(news(setting).length, 1);
  }
});

Deno.test("gobby_server has room for so many watches", () => {
  const setting = new Setting().serve();
  const { watches, watchesOfClient } = gobbyLimits;
  for (let watch = 0; watch <= watches; watch++) {
    const client = `client ${Math.floor(watch / watchesOfClient)}`;
    setting.from("c1", follow(watch, null, { client }));
  }
  const ended = setting.sent().filter(({ message }) => message.type === "followEnded");
  assertEquals(ended.map(({ message: { watch = null, end } }) => [watch, Object(end).limit]), [
    [watches, "watches"],
  ]);
});

Deno.test("gobby_server takes a watch of the longest key", () => {
  const setting = changed(0);
  const key = "k".repeat(gobbyLimits.keyLength);
  setting.from("c1", follow(1, null, { target: { kind: "key", key } }));
  assertEquals(setting.types(), ["following"]);
});
