// Tests that a master that has missed events still serves watches correctly. The test plays the group with the real
// machine.

import { assertEquals } from "@std/assert";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { Json } from "../../../core/data/data.ts";
import { rig } from "../../../sim/rig/rig.ts";
import { gobbyServer } from "./server.ts";
import { gobbyService } from "../service.ts";

const attrs = {
  ...{ servers: ["s1"], group: "group", leaseMs: 1000, maxLeaseMs: 1000 },
  ...{ roundMs: 50, retryMs: 5, clockDriftPpm: 0 },
};

/** A master of its first term, at revision 1. */
function master() {
  const server = rig(gobbyServer, { id: "s1", attrs, peers: ["group", "c1"] });
  const state = gobbyService.initial();
  const told: AnyMessage[] = [];
  let asked: AnyMessage | undefined;
  /** Takes the messages that were sent to the group and to the client. */
  const look = () => {
    for (const { to, message } of server.take().sent) {
      if (to === "group") asked = message;
      else told.push(message);
    }
    return asked;
  };
  const operationOf = ({ command }: AnyMessage): { readonly [field: string]: Json } => ({
    ...Object(Reflect.get(Object(command), "operation")),
  });
  const answer = (outcome: Json) => {
    const id = look()?.id;
    asked = undefined;
    server.deliver("group", { type: "result", id, outcome });
  };
  const serve = () => {
    for (let message = look(); message !== undefined; message = look()) {
      answer({ kind: "applied", result: gobbyService.apply(state, operationOf(message)) });
    }
  };
  /** Carries out operations without the master's knowledge. */
  const behindItsBack = (...operations: Json[]) => {
    const calls = operations.map((operation) => ({ kind: "own", operation }));
    gobbyService.apply(state, { kind: "batch", term: 1, calls });
  };
  // Its acceptor votes only after the longest lease.
  server.advance(attrs.maxLeaseMs + 10);
  serve();
  return { server, serve, behindItsBack, told: () => (look(), told.splice(0)) };
}

const put = (key: string, value: string) => ({ kind: "put", key, value });
const follow = (next: number | null, key = "a", more = {}): AnyMessage => ({
  ...{ type: "follow", client: "c", watch: 1, target: { kind: "key", key } },
  ...{ next, oneShot: false, again: false, ...more },
});
const open = { type: "open", client: "c" };

Deno.test("gobby_server ends a watch if it has missed events that are no longer kept", () => {
  const { server, serve, behindItsBack, told } = master();
  server.deliver("c1", follow(null));
  behindItsBack(put("a", "1"), put("b", "1"), { kind: "compact", revision: 3 });
  // The next batch shows that the master has missed events, and the history that they are gone.
  server.deliver("c1", open);
  serve();
  assertEquals(told().filter(({ type }) => type === "followEnded").map(({ end }) => end), [
    { why: "compacted", oldest: 3 },
  ]);
});

Deno.test("gobby_server resumes a watch that another master served, if only events of others are compacted", () => {
  const { server, serve, behindItsBack, told } = master();
  behindItsBack(put("b", "1"), put("a", "1"), { kind: "compact", revision: 4 });
  server.deliver("c1", open);
  serve();
  told();
  server.deliver("c1", follow(2, "b", { watch: 1, again: true }));
  server.deliver("c1", follow(2, "c", { watch: 2, again: true }));
  serve();
  server.deliver("c1", follow(2, "c", { watch: 2, again: true }));
  assertEquals(
    told().filter(({ type }) => type !== "news").map((
      { type, watch, next, end },
    ) => [type, watch, next ?? end]),
    [
      ["following", 1, 2],
      ["following", 2, 2],
      ["followEnded", 1, { why: "compacted", oldest: 4 }],
      ["following", 2, 4],
    ],
  );
});

Deno.test("gobby_server moves a watch past events that do not match it", () => {
  const { server, serve, behindItsBack, told } = master();
  server.deliver("c1", follow(null));
  behindItsBack(put("b", "1"), put("b", "2"));
  server.deliver("c1", open);
  serve();
  assertEquals(told().map(({ type }) => type), ["following", "reply"]);
  server.deliver("c1", follow(2, "a", { again: true }));
  assertEquals(told().map(({ type, next }) => [type, next]), [["following", 4]]);
  // The history is not read for a watch that has all its events.
  server.deliver("c1", follow(4, "a"));
  serve();
  assertEquals(told(), []);
});
