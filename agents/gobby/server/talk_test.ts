// What a server does for clients that cannot reach the master, and for watches that no client needs any more. The test plays
// the other servers, and the group.

import { assert, assertEquals } from "@std/assert";
import type { AnyMessage } from "../../../core/contract/agent.ts";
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

const servers = ["s1", "s2", "s3"];

const client = { client: "c" };
const look = { type: "checkMaster", ...client };

/** The server s1, which knows that s2 is the master, and has offered c1 to forward its messages. */
function forwarding(): Setting {
  const setting = new Setting(servers, { watchMs: 5000 });
  lease(setting, "s2");
  setting.from("c1", look).sent();
  return setting;
}

/** The messages since the last call, but for those of the lease: `c1 master s2 mine forwards`. */
function told(setting: Setting): string[] {
  return setting.sent().flatMap(({ to, message: { type, ...rest } }) => {
    if (/^p|^released/.test(type)) return [];
    if (type !== "master") return `${to} ${type}`;
    const flags = ["mine", "forwards"].filter((flag) => rest[flag] === true);
    return [to, type, rest["master"], ...flags].join(" ");
  });
}

Deno.test("gobby_server offers to forward a client's messages, and passes the answers back", () => {
  const setting = new Setting(servers);
  lease(setting, "s2");
  setting.sent();
  setting.from("c1", { type: "checkMaster" });
  assertEquals(told(setting), ["c1 master s2"]);
  setting.from("c1", look);
  assertEquals(told(setting), ["c1 master s2 mine forwards"]);
  const follow = { type: "follow", ...client, watch: 1, target: { kind: "all" }, next: null };
  const messages: AnyMessage[] = [
    openSeat,
    request(1, put("a", "1")),
    keepAlive,
    { ...follow, oneShot: false, again: false },
    { type: "unfollow", ...client, watch: 1 },
  ];
  for (const message of messages) {
    setting.from("c1", message);
    assertEquals(setting.sent(), [{ to: "s2", message }]);
  }
  // Another agent cannot speak for this client, and only servers answer.
  setting.from("c2", keepAlive);
  assertEquals(told(setting), ["c2 master s2"]);
  const answer = { ...keepAlive, type: "keptAlive", term: 1, ended: false };
  setting.from("s2", answer);
  assertEquals(setting.sent(), [{ to: "c1", message: answer }]);
  setting.from("c2", answer).from("s2", { ...answer, client: "d" });
  assertEquals(setting.sent(), []);
});

Deno.test("gobby_server tells a forwarded client that there is another master, or none", () => {
  const setting = forwarding();
  setting.server.advance(1000);
  lease(setting, "s3", 2000);
  setting.sent();
  setting.from("c1", keepAlive);
  assertEquals(told(setting), ["c1 master ", "c1 master s3 mine forwards"]);
  const word = { type: "master", mine: false, term: 2, master: null };
  setting.from("s2", word).from("c2", word);
  assertEquals(told(setting), []);
  setting.from("s3", word);
  assertEquals(told(setting), ["c1 master "]);
  setting.from("c1", keepAlive);
  assertEquals(told(setting), ["c1 master s3"]);
});

Deno.test("gobby_server that knows no master asks the others for a client, and takes the first that reaches one", () => {
  const setting = new Setting(servers);
  setting.sent();
  setting.from("c1", look);
  assertEquals(told(setting), ["s2 checkMaster", "s3 checkMaster", "c1 master "]);
  setting.from("c1", keepAlive);
  assertEquals(told(setting), ["c1 master "]);
  // A server that asks does so for a client of its own.
  setting.from("s2", { ...look, client: "d" });
  assertEquals(told(setting), ["s2 master "]);
  const word = { type: "master", mine: true, term: 2, master: "s3", forwards: true };
  setting.from("c2", word).from("s3", word).from("s2", word);
  assertEquals(told(setting), ["c1 master s3 mine forwards"]);
  setting.from("c1", keepAlive);
  assertEquals(told(setting), ["s3 keepAlive"]);
});

Deno.test("gobby_server forgets whom it forwards for when they are silent", () => {
  const isForwarded = (says: boolean) => {
    const setting = forwarding();
    for (let ms = 0; ms < 12_000; ms += 500) {
      lease(setting, "s2");
      if (says) setting.from("c1", keepAlive);
      setting.server.advance(500);
    }
    lease(setting, "s2");
    setting.sent();
    setting.from("c1", keepAlive);
    return told(setting)[0];
  };
  assertEquals([isForwarded(true), isForwarded(false)], ["s2 keepAlive", "c1 master s2"]);
});

Deno.test("gobby_server tells the clients that it forwards for when it becomes the master itself", () => {
  const setting = forwarding();
  setting.server.advance(1100);
  grantLease(setting);
  // It forwards nothing any more, and does not serve yet.
  setting.from("c1", keepAlive).sent();
  setting.from("c1", keepAlive);
  assertEquals(told(setting), ["c1 master "]);
  setting.serve();
  assertEquals(told(setting), ["c1 master s1 mine"]);
});

/** A master with a seat for c, which puts and watches. */
function master(): Setting {
  const setting = new Setting(["s1"], { watchMs: 5000 }).serve().from("c1", openSeat).serve();
  setting.sent();
  return setting;
}

const follow = (setting: Setting, watch: number, more: Fields = {}) =>
  setting.from("c1", {
    ...{ type: "follow", client: "c", watch, target: { kind: "key", key: "a" }, next: null },
    ...{ oneShot: false, again: false, ...more },
  });

Deno.test("gobby_server forgets a watch that was closed, or whose client is silent", () => {
  const types = (act: (setting: Setting) => void) => {
    const setting = master();
    follow(setting, 1);
    act(setting);
    setting.sent();
    setting.from("c1", request(1, put("a", "1"))).serve();
    return setting.types().sort();
  };
  assertEquals(types(() => {}), ["news", "reply"]);
  const unfollow = (watch: number) => ({ ...client, type: "unfollow", watch });
  assertEquals(types((setting) => setting.from("c1", unfollow(1))), ["reply"]);
  // The second watch waits for past events.
  const leaveBoth = (setting: Setting) =>
    follow(setting, 2, { next: 1 }).from("c1", unfollow(1)).from("c1", unfollow(2));
  assertEquals(types(leaveBoth), ["reply"]);
  const wait = (setting: Setting, refreshes: boolean) => {
    for (let ms = 0; ms < 12_000; ms += 1000) {
      if (refreshes) follow(setting, 1, { next: 2, again: true });
      setting.serve().server.advance(1000);
    }
  };
  assertEquals(types((setting) => wait(setting, false)), ["reply"]);
  assertEquals(types((setting) => wait(setting, true)), ["news", "reply"]);
});

Deno.test("gobby_server gives a client so many watches, and a new one for each that it closes", () => {
  const setting = master();
  const limits = () =>
    setting.sent().filter(({ message }) => message.type === "followEnded")
      .map(({ message }) => Object(message["end"]).limit);
  const most = gobbyLimits.watchesOfClient;
  for (let watch = 1; watch <= most; watch++) follow(setting, watch);
  assertEquals(limits(), []);
  follow(setting, most + 1);
  assertEquals(limits(), ["watchesOfClient"]);
  setting.from("c1", { ...client, type: "unfollow", watch: 1 });
  follow(setting, most + 1);
  assertEquals(limits(), []);
  follow(setting, 1);
  assertEquals(limits(), ["watchesOfClient"]);
  const key = "k".repeat(gobbyLimits.keyLength + 1);
  follow(setting, most + 2, { target: { kind: "key", key } });
  assertEquals(limits(), ["keyLength"]);
});

Deno.test("gobby_server tells the group how long it has served, more and more rarely", () => {
  const setting = master();
  const times = () => {
    const found: number[] = [];
    for (const end = setting.server.now + 20_000; setting.server.now < end;) {
      setting.server.advance(100);
      const { calls, servedMs } = setting.operation;
      if (Array.isArray(calls) && calls.length === 0) found.push(Number(servedMs));
      setting.serve();
    }
    return found;
  };
  assertEquals(times(), [], "no key has a lifetime");
  setting.from("c1", request(1, { kind: "put", key: "a", value: "", ttlMs: 1_000_000 })).serve();
  const served = times();
  assertEquals(served.length, 5);
  // Whenever it has served for an eighth longer.
  for (const [index, ms] of served.slice(1).entries()) {
    const growth = ms / (served[index] ?? 0);
    assert(Math.abs(growth - 9 / 8) < 0.001, `${growth} times`);
  }
});
