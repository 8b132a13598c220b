import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { makeVrReplica } from "../agents/built_in_replicas.ts";
import { type TestClock, virtualTimeTest } from "../tests/rigs/clock.ts";
import { Grounds, type Watched } from "../tests/rigs/boxes.ts";
import type { BoxId } from "../core/id.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { GroupClient } from "./group_client.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import { KvClient } from "./kv.ts";

const names = ["r0", "r1", "r2"];
const boxOf = (name: string) => `box-${name}` as BoxId;

class Group implements AsyncDisposable {
  readonly network = new MemoryNetwork();
  readonly #clock: TestClock;
  readonly #grounds: Grounds;
  readonly #running = new Map<string, Watched>();

  constructor(clock: TestClock) {
    this.#clock = clock;
    const attrs = { replicas: names, machine: "kv", bootstrap: true };
    const lines = Object.fromEntries(
      names.map((name) => [name, { type: "vr_replica", box: boxOf(name), attrs }]),
    );
    this.#grounds = new Grounds(lines, [makeVrReplica()], this.network, clock);
  }

  async start(...which: string[]): Promise<this> {
    for (const name of which) this.#running.set(name, await this.#grounds.start(boxOf(name)));
    return this;
  }

  async stop(name: string): Promise<void> {
    await this.#running.get(name)?.box.close();
    this.#running.delete(name);
  }

  client(deadlineMs = 10_000): GroupClient {
    const replicas = Object.fromEntries(names.map((name) => [name, boxOf(name)]));
    return new GroupClient({ replicas, deadlineMs, transport: this.network, clock: this.#clock });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { box } of this.#running.values()) await box.close();
  }
}

virtualTimeTest(
  "GroupClient.invoke() carries out operations, several clients at a time",
  async (clock) => {
    await using group = await new Group(clock).start(...names);
    await using first = group.client();
    await using second = group.client();
    const [one, two] = [new KvClient(first), new KvClient(second)];
    await Promise.all([one.put("a", "1"), two.put("b", "2")]);
    assertEquals([await two.get("a"), await one.get("b"), await one.get("c")], [
      "1",
      "2",
      undefined,
    ]);
    assertEquals(await one.compareAndSwap("a", "0", "3"), false);
    assertEquals(await one.compareAndSwap("a", "1", "3"), true);
    assertEquals([await two.delete("a"), await two.delete("a")], [true, false]);
  },
);

virtualTimeTest(
  "GroupClient.invoke() follows the primary when it ends, and when it comes back",
  async (clock) => {
    await using group = await new Group(clock).start(...names);
    await using client = group.client();
    const store = new KvClient(client);
    await store.put("a", "1");
    for (const name of names) {
      await group.stop(name);
      await store.put("a", `without ${name}`);
      await group.start(name);
      assertEquals(await store.get("a"), `without ${name}`);
    }
  },
);

virtualTimeTest(
  "GroupClient.invoke() says whether what failed may have happened",
  async (clock) => {
    await using group = await new Group(clock).start(...names);
    await using client = group.client(300);
    const store = new KvClient(client);
    await store.put("a", "1");
    const refused = await assertRejects(() => client.invoke({ kind: "sing" }), OperationError);
    assertEquals(refused.certain, true);
    await group.stop("r0");
    await group.stop("r1");
    const lost = await assertRejects(() => store.put("a", "2"), OperationError);
    assertEquals(lost.certain, false);
    await using late = group.client(300);
    const unsent = await assertRejects(() => new KvClient(late).put("a", "3"), OperationError);
    assertEquals(unsent.certain, true);
  },
);

virtualTimeTest(
  "GroupClient.invoke() refuses what no replica could take, and goes on",
  async (clock) => {
    await using group = await new Group(clock).start(...names);
    await using client = group.client();
    const store = new KvClient(client);
    const long = await assertRejects(() => store.put("a", "x".repeat(2_000_000)), OperationError);
    assertEquals([long.certain, long.message.includes("expected at most")], [true, true]);
    await assertRejects(
      () => client.invoke({ kind: "put", key: "a", value: NaN }),
      TypeError,
      "NaN",
    );
    await store.put("a", "1");
    assertEquals(await store.get("a"), "1");
  },
);

virtualTimeTest(
  "GroupClient.invoke() gives up when its signal aborts, and when it is closed",
  async (clock) => {
    await using group = await new Group(clock).start("r0");
    const client = group.client();
    const store = new KvClient(client);
    const abort = new AbortController();
    const waiting = assertRejects(() => store.get("a", { signal: abort.signal }), Error, "enough");
    abort.abort(new Error("enough"));
    await waiting;
    const closing = assertRejects(() => store.get("a"), OperationError, "closed");
    await client.close();
    await closing;
    await assertRejects(() => store.get("a"), OperationError, "closed");
  },
);

virtualTimeTest(
  "GroupClient.invoke() that gave up in an outage changes nothing after it",
  async (clock) => {
    await using group = new Group(clock);
    await using client = group.client();
    const store = new KvClient(client);
    const giveUp = new AbortController();
    clock.startTimer(20, () => giveUp.abort());
    const puts = ["1", "2"].map((value) => store.put("a", value, { signal: giveUp.signal }));
    assertEquals((await Promise.allSettled(puts)).map(({ status }) => status), [
      "rejected",
      "rejected",
    ]);
    await group.start(...names);
    assertEquals(await store.get("a"), undefined);
  },
);

virtualTimeTest(
  "GroupClient warns when no replica answers, and says why of each",
  async (clock) => {
    const warned = Promise.withResolvers<string>();
    const replicas = { r0: boxOf("r0"), r1: boxOf("r1") };
    await using client = new GroupClient({
      ...{ replicas, transport: new MemoryNetwork(), clock },
      warn: warned.resolve,
    });
    const giveUp = new AbortController();
    const invoking = client.invoke({ kind: "get", key: "a" }, { signal: giveUp.signal });
    const warning = await warned.promise;
    assertEquals(clock.now(), 1000);
    for (const box of Object.values(replicas)) assertStringIncludes(warning, box);
    giveUp.abort();
    await assertRejects(() => invoking);
  },
);

virtualTimeTest(
  "GroupClient.invoke() carries out concurrent calls in order, beside one that is refused",
  async (clock) => {
    await using group = await new Group(clock).start(...names);
    await using client = group.client();
    const store = new KvClient(client);
    await store.put("a", "0");
    const swap = (from) => store.compareAndSwap("a", String(from), String(from + 1));
    const first = Array.from({ length: 500 }, (_, from) => swap(from));
    const refused = assertRejects(() => client.invoke({ kind: "sing" }), OperationError);
    const read = store.get("a");
    const second = Array.from({ length: 500 }, (_, from) => swap(500 + from));
    assertEquals(new Set(await Promise.all([...first, ...second])), new Set([true]));
    assertEquals([(await refused).certain, await read], [true, "500"]);
  },
);
