// An executor in a host, which can give it several messages in one step. The test plays the group and the proxies.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { parseGrid } from "../../../core/config/parse.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { groupOf, roleOf } from "../../../core/grid/parts.ts";
import { shardOf } from "../../../core/grid/shard.ts";
import { mail, makeHost } from "../../../tests/rigs/hosts.ts";
import { executorOf } from "./executor.ts";

const diary = defineAgent({
  type: "diary",
  protocol: {
    write: z.object({ key: z.string() }),
    pass: z.object({ key: z.string() }),
    echo: z.object({ key: z.string() }),
  },
  record: z.string(),
  durable: () => ({}),
  apply() {},
  on: {
    write: (_state, { key }, ctx) => ctx.append(key),
    echo: (_state, message, ctx) => ctx.reply(message),
    pass: (_state, { key }, ctx) => ctx.sendTo(ctx.self, { type: "write", key }),
  },
});

const boxes = [1, 2, 3].map((port) => `127.0.0.1:${port}`);
const proxy = `diary/at/${boxes[0]}`;
const fromProxy = (message) => ({
  type: "ovid.mail",
  door: proxy,
  from: "guest",
  message,
  number: 0,
  term: 0,
});

/** Lets the first executor run the agent. Returns a function that gives it messages of a proxy, and returns what it sends. */
function acting(more = {}) {
  const agents = { diary: { type: "diary", boxes, ...more } };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  const { id, attrs } = grid.agents.values().find(({ type }) => roleOf(type) === "executor");
  const executor = executorOf(diary, grid, new Map());
  const host = makeHost({ [id]: { type: executor.type, attrs } }, [executor], {
    isClient: (other) => other !== id,
  });
  host.boot(0);
  let now = 0;
  function deliver(from: string, ...messages) {
    const batches = [
      host.step(now, messages.map((each) => mail(from, id, each))),
      host.step(now, []),
    ];
    assertEquals(batches.flatMap(({ faults }) => faults), []);
    return batches.flatMap(({ sends }) => sends.map(({ message }) => message));
  }
  const [replica, client] = ["r1of3", "c1"].map((part) => `${groupOf(id)}/${part}`);
  const take = deliver(replica, { type: "leading", leads: true }).find((each) => each.command);
  const result = { term: 1, format: 5 };
  deliver(client, { type: "result", id: take.id, outcome: { kind: "applied", result } });
  deliver(replica, { type: "looked", id: take.id + 1, result });
  return Object.assign((...messages) => deliver(proxy, ...messages), {
    fromReplica: (message) => deliver(replica, message),
    after(ms: number) {
      now += ms;
      return deliver(replica);
    },
  });
}

const recordsIn = (sent) => sent.flatMap(({ command }) => command?.operation?.records ?? []);

Deno.test("an executor commits a step that has waited for more mail, when another message came instead", () => {
  const sent = acting()(fromProxy({ type: "write", key: "a" }), {
    type: "ovid.who",
    door: proxy,
    term: 1,
  });
  assertEquals(recordsIn(sent), ['"a"']);
});

Deno.test("a shard handles a message to its own name only if the key is its own", () => {
  const appended = (shard: number) => {
    const key = [..."abcdefgh"].find((each) => shardOf(each, 2) === shard);
    const sent = acting({ shard: { by: "key", into: 2 } })(fromProxy({ type: "pass", key }));
    return recordsIn(sent).length;
  };
  assertEquals([appended(0), appended(1)], [1, 0]);
});

Deno.test("the answers of a commit share a message only to the proxy on the executor's box", () => {
  const handedThrough = (door: string) => {
    const executor = acting();
    const echoes = [..."abc"].map((key) => ({ ...fromProxy({ type: "echo", key }), door }));
    const [{ id }] = executor(...echoes);
    return executor.fromReplica({ type: "leaderResult", id, result: { term: 1 } })
      .map((hand) => [hand, ...hand.more ?? []].map(({ message }) => message.key).join(""));
  };
  assertEquals(handedThrough(proxy), ["abc"]);
  assertEquals(handedThrough(`diary/at/${boxes[1]}`), ["a", "b", "c"]);
});

Deno.test("a read goes through the client only if the replica has no lease, or is silent", () => {
  const sentAfter = (answer?: object) => {
    const executor = acting();
    const [{ id, type }] = executor(fromProxy({ type: "echo", key: "a" }));
    assertEquals(type, "leaderRead");
    const sent = answer ? executor.fromReplica({ type: "leaderResult", id, ...answer }) : [];
    return [sent, executor.after(40)].map((messages) =>
      messages.map(({ type }) => type).filter((type) => type !== "follow").join()
    );
  };
  assertEquals(sentAfter({ result: { term: 1 } }), ["ovid.hand", ""]);
  assertEquals(sentAfter({ result: { term: 2 } }), ["ovid.back", ""]);
  assertEquals(sentAfter({}), ["invoke", ""]);
  assertEquals(sentAfter(), ["", "invoke"]);
});
