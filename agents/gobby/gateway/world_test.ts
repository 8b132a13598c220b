// The gateway in a world of its own: a group of one, in virtual time.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import { SimulatedHttp } from "../../../sim/world/devices/http.ts";
import { plainGrid } from "../../../sim/world/plain_grid.ts";
import { World } from "../../../sim/world/world.ts";
import { builtIns } from "../../registry.ts";

const token = "correct-horse-battery";

/** A world with a gateway on box `b2`, and a way to ask it something and get the answer. */
function bench(server: { readonly [name: string]: Json } = {}, options = {}) {
  const servers = ["s"];
  const replicas = ["r"];
  const grid = plainGrid({
    s: { type: "gobby_server", box: "b1", attrs: { servers, group: "group", ...server } },
    group: { type: "vr_client", box: "b1", attrs: { replicas } },
    r: {
      type: "vr_replica",
      box: "b1",
      attrs: { replicas, machine: "gobby_service", bootstrap: true },
    },
    c: { type: "gobby_client", box: "b2", attrs: { servers } },
    g: { type: "gobby_gateway", box: "b2", attrs: { client: "c", port: 8080, token } },
  });
  const world = new World({ grid, definitions: [...builtIns.values()], seed: 5n, ...options });
  const http = new SimulatedHttp(world);
  world.start();
  const request = (method: string, target: string, body?: object, more: object = {}) => {
    const [path = "", query = ""] = target.split("?");
    const type = body === undefined ? {} : { "content-type": "application/json" };
    return http.request("g", {
      ...{ method, path, query, body: body === undefined ? "" : JSON.stringify(body) },
      headers: { host: "localhost", authorization: `Bearer ${token}`, ...type, ...more },
    });
  };
  const ask = (method: string, target: string, body?: object, more: object = {}) => {
    const exchange = request(method, target, body, more);
    world.runUntil(() => exchange.state !== "open", { what: `${method} ${target}` });
    return [exchange.answer?.status, exchange.json] as [number, Record<string, unknown>];
  };
  return { world, http, request, ask };
}

Deno.test("gobby_gateway stores, compares and finds keys", () => {
  const { ask } = bench();
  const [status, stored] = ask("PUT", "/v1/keys/a/1", { value: "x" }, { "if-match": "0" });
  assertEquals([status, stored["kind"]], [200, "stored"]);
  for (const condition of [{ "if-match": "0" }, { "if-none-match": "*" }]) {
    assertEquals(ask("PUT", "/v1/keys/a/1", { value: "y" }, condition)[0], 412);
  }
  assertEquals(ask("GET", "/v1/keys/b")[0], 404);
  const [, found] = ask("GET", "/v1/keys?prefix=a");
  assertEquals([found["count"], found["more"]], [1, false]);
  const match = { "if-match": String(stored["revision"]) };
  assertEquals(ask("DELETE", "/v1/keys/a/1", undefined, match)[1]["count"], 1);
  const [, answer] = ask("POST", "/v1/ask", { kind: "get", key: "a/1" });
  assertEquals(answer["entry"], null);
  assertEquals(ask("GET", "/v1/status")[1]["keys"], 0);
});

Deno.test("gobby_gateway refuses puts while the disk is full, and still deletes", () => {
  let bytes = 1e9;
  const { ask } = bench({}, { diskBytes: () => bytes });
  ask("PUT", "/v1/keys/a", { value: "x" });
  bytes = 2e6;
  const [status, { code, certain }] = ask("PUT", "/v1/keys/b", { value: "x" });
  assertEquals([status, code, certain], [507, "diskFull", true]);
  assertEquals([ask("GET", "/v1/keys/b")[0], ask("DELETE", "/v1/keys/a")[0]], [404, 200]);
  bytes = 1e9;
  assertEquals(ask("PUT", "/v1/keys/b", { value: "x" })[0], 200);
});

Deno.test("gobby_gateway writes with If-Match: * only if the key exists", () => {
  const { world, ask } = bench();
  const any = { "if-match": "*" };
  const missing = [412, { error: 'There is no key "a"', certain: true }];
  assertEquals<unknown>(ask("PUT", "/v1/keys/a", { value: "x" }, any), missing);
  assertEquals<unknown>(ask("DELETE", "/v1/keys/a", undefined, any), missing);
  const [, { revision }] = ask("PUT", "/v1/keys/a", { value: "x" });
  assertEquals(
    ask("PUT", "/v1/keys/a", { value: "y" }, any),
    [200, { kind: "stored", revision: Number(revision) + 1, version: 2 }],
  );
  const fence = { lock: "l", token: 1 };
  assertEquals(ask("PUT", "/v1/keys/a", { value: "z", fence }, any)[0], 412);
  assertEquals(ask("PUT", "/v1/keys/a", { value: "z", ifRevision: 0 }, any)[0], 400);
  assertEquals(ask("DELETE", "/v1/keys/a", undefined, any)[1]["count"], 1);
  ask("PUT", "/v1/keys/a", { value: "x" });
  assertEquals(ask("PUT", "/v1/keys/a", { value: "y", ttlMs: 2000 }, any)[0], 200);
  world.runFor(5000);
  assertEquals(ask("GET", "/v1/keys/a")[0], 404);
});

Deno.test("gobby_gateway leaves sessions to those who ask, and they end without keep-alive", () => {
  const { world, ask } = bench();
  const [, { session }] = ask("POST", "/v1/sessions", { ttlMs: 5000 });
  for (let time = 0; time < 5; time++) {
    world.runFor(4000);
    assertEquals(ask("POST", `/v1/sessions/${session}/keep-alive`)[0], 200);
  }
  const [, { token: first }] = ask("POST", "/v1/locks/l", { session });
  const [, { session: other }] = ask("POST", "/v1/sessions", { ttlMs: 60_000 });
  assertEquals(ask("POST", "/v1/locks/l", { session: other })[0], 409);
  const [status, { token: second }] = ask("POST", "/v1/locks/l", {
    session: other,
    waitMs: 20_000,
  });
  assertEquals([status, Number(second) > Number(first)], [200, true]);
  assertEquals(ask("POST", `/v1/sessions/${session}/keep-alive`)[0], 404);
  assertEquals(ask("DELETE", `/v1/locks/l?token=${second}`)[0], 200);
  assertEquals(ask("DELETE", `/v1/locks/l?token=${second}`)[0], 409);
  assertEquals(ask("DELETE", `/v1/sessions/${other}`)[0], 200);
});

Deno.test("gobby_gateway leaves no lock to a request that hung up, and takes none from its session", () => {
  const { world, http, request, ask } = bench();
  const [, { session }] = ask("POST", "/v1/sessions", { ttlMs: 3_600_000 });
  const [, { session: other }] = ask("POST", "/v1/sessions", { ttlMs: 3_600_000 });
  const isFree = (key: string) => {
    const [status, { token }] = ask("POST", `/v1/locks/${key}`, { session: other });
    if (status === 200) ask("DELETE", `/v1/locks/${key}?token=${token}`);
    return status === 200;
  };
  ask("POST", "/v1/locks/held", { session });
  const { sessions } = ask("GET", "/v1/status")[1];
  // The HTTP client hangs up before the request arrives, while it is under way, and while the answer is.
  for (let ms = 0; ms < 12; ms += 0.5) {
    const opening = request("POST", "/v1/sessions", { ttlMs: 3_600_000 });
    world.runFor(ms);
    if (opening.state === "open") {
      http.leave("g", opening);
      world.runFor(1000);
      assertEquals(ask("GET", "/v1/status")[1]["sessions"], sessions, `after ${ms} ms`);
    } else ask("DELETE", `/v1/sessions/${Object(opening.json).session}`);
    for (const key of ["held", "free"]) {
      const exchange = request("POST", `/v1/locks/${key}`, { session, waitMs: 1000 });
      world.runFor(ms);
      if (exchange.state !== "open") {
        // It was answered in time, so the session has the lock.
        if (key === "free") ask("DELETE", `/v1/locks/free?token=${Object(exchange.json).token}`);
        continue;
      }
      http.leave("g", exchange);
      world.runFor(1000);
      assertEquals(isFree(key), key === "free", `${key} after ${ms} ms`);
    }
  }
});

Deno.test("gobby_gateway leaves the queue of a lock when its box stops", () => {
  const { world, request, ask } = bench();
  const [holder, waiter] = [1, 2].map(() =>
    Number(ask("POST", "/v1/sessions", { ttlMs: 3_600_000 })[1]["session"])
  );
  ask("POST", "/v1/locks/l", { session: holder });
  const waiting = request("POST", "/v1/locks/l", { session: waiter, waitMs: 30_000 });
  const waiters = () => ask("GET", "/v1/locks/l")[1]["waiterCount"];
  assertEquals(waiters(), 1);
  world.stop("b2");
  world.runUntil(() => !world.isUp("b2"));
  assertEquals([waiting.state, waiting.answer?.status], ["answered", 503]);
  world.start("b2");
  assertEquals(waiters(), 0);
});

Deno.test("gobby_gateway lets a repeated request take over a wait that a killed gateway has left", () => {
  const { world, http, request, ask } = bench();
  const [holder, waiter] = [1, 2].map(() =>
    Number(ask("POST", "/v1/sessions", { ttlMs: 3_600_000 })[1]["session"])
  );
  const waiters = () => ask("GET", "/v1/locks/l")[1]["waiterCount"];
  const wait = () => request("POST", "/v1/locks/l", { session: waiter, waitMs: 30_000 });
  const leaveOne = () => {
    wait();
    assertEquals(waiters(), 1);
    world.crash("b2");
    world.start("b2");
  };
  const [, { token }] = ask("POST", "/v1/locks/l", { session: holder });
  leaveOne();
  const impatient = wait();
  assertEquals(waiters(), 1);
  http.leave("g", impatient);
  world.runFor(1000);
  assertEquals(waiters(), 0);
  leaveOne();
  assertEquals(ask("DELETE", `/v1/locks/l?session=${waiter}`)[0], 200);
  assertEquals(waiters(), 0);
  leaveOne();
  const patient = wait();
  assertEquals(waiters(), 1);
  ask("DELETE", `/v1/locks/l?token=${token}`);
  world.runUntil(() => patient.state !== "open");
  assertEquals(patient.answer?.status, 200);
  const own = Object(patient.json).token;
  assertEquals(ask("DELETE", `/v1/locks/l?token=${own}`)[0], 200);
});

Deno.test("gobby_gateway answers 409 if a lock is not free in time", () => {
  const { ask } = bench();
  const [holder, waiter] = [1, 2].map(() =>
    Number(ask("POST", "/v1/sessions", { ttlMs: 3_600_000 })[1]["session"])
  );
  ask("POST", "/v1/locks/l", { session: holder });
  for (const waitMs of [0, 1000]) {
    const [status, { certain }] = ask("POST", "/v1/locks/l", { session: waiter, waitMs });
    assertEquals([status, certain], [409, true]);
  }
});

/** The revisions of the events of a stream, in order. */
function revisions(body: string): number[] {
  return [...body.matchAll(/^data: \{"revision":(\d+)/gm)].map(([, digits]) => Number(digits));
}

Deno.test("gobby_gateway resumes a watch by Last-Event-ID without a gap and without a repetition", () => {
  const { world, http, request, ask } = bench();
  const [, { revision }] = ask("PUT", "/v1/keys/a", { value: "0" });
  const first = request("GET", "/v1/watch?prefix=");
  world.runUntil(() => first.body.includes("event: watching"));
  for (const value of ["1", "2"]) ask("PUT", "/v1/keys/a", { value });
  world.runUntil(() => revisions(first.body).length === 2);
  http.leave("g", first);
  for (const value of ["3", "4"]) ask("PUT", "/v1/keys/a", { value });
  world.runFor(1000);
  const ids = [...first.body.matchAll(/^id: (\d+)$/gm)].map(([, id]) => id ?? "");
  const second = request("GET", "/v1/watch?prefix=", undefined, { "last-event-id": ids.at(-1) });
  ask("PUT", "/v1/keys/a", { value: "5" });
  world.runUntil(() => revisions(second.body).length === 3);
  const seen = [...revisions(first.body), ...revisions(second.body)];
  assertEquals(seen, [1, 2, 3, 4, 5].map((later) => Number(revision) + later));
  assertEquals(second.state, "open");
});

Deno.test("gobby_gateway ends a watch of compacted events, and names the oldest revision left", () => {
  const { world, request, ask } = bench();
  for (const value of ["1", "2", "3"]) ask("PUT", "/v1/keys/a", { value });
  assertEquals(ask("POST", "/v1/ask", { kind: "compact", revision: 3 })[0], 200);
  const late = request("GET", "/v1/watch?key=a", undefined, { "last-event-id": "1" });
  world.runUntil(() => late.state !== "open");
  assertMatch(late.answer?.contentType ?? "", /event-stream/);
  assertStringIncludes(late.body, 'id: 2\nevent: compacted\ndata: {"oldest":3}\n\n');
  const again = request("GET", "/v1/watch?key=a", undefined, { "last-event-id": "2" });
  world.runUntil(() => revisions(again.body).length > 0);
  assertEquals(revisions(late.body), []);
});

Deno.test("gobby_gateway answers 413 at once if a request is too large", () => {
  const { ask, world } = bench();
  const since = world.now;
  const put = (value: string) => ask("PUT", "/v1/keys/a", { value })[0];
  assertEquals(put("x".repeat(65_536)), 200);
  assertEquals(put("x".repeat(65_537)), 413);
  assertEquals(put("\n".repeat(65_536)), 200);
  // In JSON each of these has six characters.
  assertEquals(put("\u0001".repeat(25_000)), 413);
  assertEquals(put("x".repeat(1_000_000)), 413);
  assertEquals(ask("PUT", `/v1/keys/${"k".repeat(1025)}`, { value: "" })[0], 413);
  assert(world.now - since < 5000);
});

Deno.test("gobby_gateway says that a write without an answer may have happened", () => {
  const { world, ask, request } = bench();
  ask("PUT", "/v1/keys/a", { value: "1" });
  world.crash("b1");
  const lost = ask("PUT", "/v1/keys/a", { value: "2" });
  assertEquals([lost[0], lost[1]["certain"]], [503, false]);
  const stream = request("GET", "/v1/watch?key=a");
  world.runFor(61_000);
  assertEquals([stream.state, stream.answer?.status], ["answered", 503]);
  world.crash("b2");
  assertEquals(request("GET", "/v1/status").state, "cut");
});

Deno.test("gobby_gateway tells any probe whether Gobby can serve", () => {
  const { world, ask } = bench();
  const stranger = { host: "", authorization: "" };
  const probe = (method = "GET") => ask(method, "/health", undefined, stranger)[0];
  ask("GET", "/v1/status");
  assertEquals(["GET", "OPTIONS", "POST"].map(probe), [200, 200, 405]);
  assertEquals(ask("GET", "/v1/status", undefined, stranger)[0], 403);
  world.crash("b1");
  assertEquals([probe(), probe()], [503, 503]);
  world.restart("b1");
  world.runFor(10_000);
  assertEquals(probe(), 200);
});
