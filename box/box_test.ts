// Boxes in one process, on a network in memory.

import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { stopMsMax } from "../core/contract/agent.ts";
import { type AgentDefinition, defineAgent } from "../core/definitions/define.ts";
import { agentId } from "../core/id.ts";
import { TestClock } from "../tests/rigs/clock.ts";
import { boxA, boxB, makeGrid } from "../tests/rigs/hosts.ts";
import { text } from "../core/contract/text.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { tcp } from "../transport/tcp.ts";
import { Box } from "./box.ts";
import { startLoneBox } from "../tests/rigs/lone_box.ts";
import { openJournal } from "./journal/journal.ts";
import { memoryJournal, MemoryStore } from "./journal/memory.ts";
import { Grounds, type Watched } from "../tests/rigs/boxes.ts";

const echo = defineAgent({
  type: "echo",
  version: 1,
  doc: "Passes lines of its terminal on, and prints what comes back.",
  attrs: z.object({}),
  protocol: { text, shout: z.object({ words: z.string() }) },
  routes: ["peer"],
  devices: ["terminal"],
  init: () => ({ lines: 0 }),
  on: {
    text(_state, message, ctx) {
      ctx.output("terminal", {
        type: "print",
        text: `${ctx.from}@${message.port}: ${message.text}`,
      });
    },
    shout(_state, message, ctx) {
      ctx.output("terminal", { type: "print", text: `${ctx.from} shouts ${message.words}` });
    },
  },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type === "eof") return ctx.stop();
      state.lines++;
      if (event.text === "throw") throw new Error("as asked");
      if (event.text === "fail") ctx.fail("as asked");
      if (event.text.startsWith("!")) ctx.send("peer", { type: "shout", words: event.text });
      else ctx.send("peer", { type: "text", text: event.text });
    },
  },
});

const a = agentId("a");
const b = agentId("b");

function grounds(clock = new TestClock()): Grounds {
  const lines = {
    a: { type: "echo", box: boxA, routes: { peer: { b: 7 } } },
    b: { type: "echo", box: boxB, routes: { peer: { a: 8 } } },
  };
  return new Grounds(lines, [echo], new MemoryNetwork(), clock);
}

const link = (clock: TestClock, ...boxes: Watched[]) =>
  clock.run(Promise.all(boxes.map(({ box }) => box.linked)));

const line = (text: string) => ({ device: "terminal", event: { type: "line", text } } as const);
const eof = { device: "terminal", event: { type: "eof" } } as const;

Deno.test("Box carries text and typed mail between agents of two boxes", async () => {
  const clock = new TestClock();
  const place = grounds(clock);
  await using first = await place.start(boxA);
  await using second = await place.start(boxB);
  await link(clock, first, second);
  first.box.deviceEvent(a, line("  hello  there "));
  first.box.deviceEvent(a, line("!now"));
  second.box.deviceEvent(b, line("back"));
  await clock.advanceUntil(
    "both lines",
    () => second.printed() === "a@7: hello  there\na shouts !now\n",
  );
  await clock.advanceUntil("the answer", () => first.printed() === "b@8: back\n");
  assertEquals(first.box.alive, [boxA, boxB]);
});

Deno.test("Box drops mail that names an agent of another box as its sender", async () => {
  const clock = new TestClock();
  const network = new MemoryNetwork();
  const lines = {
    a: { type: "echo", box: boxA },
    b: { type: "echo", box: boxB },
  };
  await using first = await new Grounds(lines, [echo], network, clock).start(boxA);
  const forger = new Grounds(
    {
      ...lines,
      b: { type: "echo", box: boxA },
      forged: { type: "echo", box: boxB, routes: { peer: { a: 1 } } },
    },
    [echo],
    network,
    clock,
  );
  await using second = await forger.start(boxB);
  await link(clock, first, second);
  const warnings = () =>
    first.logged().filter((entry) => entry.includes("dropped mail from forged")).length;
  for (let i = 0; i < 100; i++) second.box.deviceEvent(agentId("forged"), line("let me in"));
  await clock.advanceUntil("a warning", () => warnings() > 0);
  await first.box.settle();
  assertEquals(warnings(), 1, "a box with another grid file must not fill the disk");
  assertEquals(first.printed(), "");
});

Deno.test("Box.status() says how long the last sync took, once there was one", async () => {
  const clock = new TestClock();
  const keeper = defineAgent({
    type: "keeper",
    protocol: {},
    record: z.null(),
    durable: () => ({ records: 0 }),
    apply: (durable) => void durable.records++,
    start: (_state, ctx) => ctx.append(null),
    on: {},
  });
  const lines = { a: { type: "keeper", box: boxA }, b: { type: "echo", box: boxB } };
  const place = new Grounds(lines, [keeper, echo], new MemoryNetwork(), clock);
  await using first = await place.start(boxA);
  await using second = await place.start(boxB);
  await first.box.settle();
  assert((first.box.status().syncMs ?? -1) >= 0);
  assertEquals(second.box.status().syncMs, null);
});

Deno.test("Box.stop() lets an agent hand over, and waits for no other agent", async () => {
  const clock = new TestClock();
  const heir = agentId("heir");
  const worker = defineAgent({
    type: "worker",
    protocol: { take: z.object({}), taken: z.object({}) },
    on: {
      take: (_state, _message, ctx) => ctx.reply({ type: "taken" }),
      taken(_state, _message, ctx) {
        ctx.note("handed over");
        ctx.stop();
      },
    },
    onStop: (_state, ctx) => ctx.sendTo(heir, { type: "take" }),
    status: () => ({ works: true }),
  });
  const lines = {
    a: { type: "worker", box: boxA },
    idle: { type: "echo", box: boxA },
    heir: { type: "worker", box: boxB },
  };
  const place = new Grounds(lines, [worker, echo], new MemoryNetwork(), clock);
  await using first = await place.start(boxA, { debug: true });
  await using second = await place.start(boxB);
  await link(clock, first, second);
  const { awaits, statuses, links } = first.box.status();
  assertEquals([awaits, links.map(({ up }) => up)], [[], [true]]);
  assertEquals(statuses, [{ agent: "a", life: "running", says: { works: true } }]);
  await clock.run(first.box.stop(), stopMsMax - 1);
  assert(first.logged().includes("a handed over"), first.logged().join("\n"));
  assertEquals(first.box.status().statuses, [{ agent: "a", life: "stopped", says: {} }]);
});

Deno.test("Box.stop() also tells an agent that has just thrown", async () => {
  const clock = new TestClock();
  const worker = defineAgent({
    type: "worker",
    protocol: { fault: z.object({}) },
    on: {
      fault() {
        throw new Error("oops");
      },
    },
    onStop(_state, ctx) {
      ctx.note("handed over");
      ctx.stop();
    },
  });
  const place = new Grounds(
    { a: { type: "worker", box: boxA } },
    [worker],
    new MemoryNetwork(),
    clock,
  );
  await using first = await place.start(boxA, { debug: true });
  first.box.addGuest(agentId("me"), () => {}).send(a, { type: "fault" });
  await clock.run(first.box.stop(), stopMsMax - 1);
  assert(first.logged().includes("a handed over"), first.logged().join("\n"));
});

Deno.test("Box serves the chatroom: alive, broadcast, get, and the crash of a peer", async () => {
  const clock = new TestClock();
  const place = grounds(clock);
  await using first = await place.start(boxA);
  const second = await place.start(boxB);
  await link(clock, first, second);
  assertEquals(first.box.command("alive").reply, `alive ${boxA},${boxB}`);
  first.box.command("broadcast one, two");
  assertEquals(first.box.command("get").reply, "messages one, two");
  await clock.advanceUntil(
    "the broadcast",
    () => second.box.command("get json").reply === 'messages ["one, two"]',
  );
  second.box.command("crash");
  assertEquals(await second.box.ended, { why: "crash" });
  await second.box.close();
  await clock.advanceUntil(
    "its absence",
    () => first.box.command("alive").reply === `alive ${boxA}`,
  );
});

Deno.test("Box.agentEnd() resolves at the end of a terminal's agent, not before its output is out", async () => {
  const clock = new TestClock();
  const place = grounds(clock);
  await using first = await place.start(boxA);
  let ended = false;
  const end = first.box.agentEnd(a).then(() => ended = true);
  first.box.deviceEvent(a, line("x"));
  await new Promise<void>((resolve) => setImmediate(resolve));
  assertEquals(ended, false);
  first.box.deviceEvent(a, eof);
  await end;
  await first.box.agentEnd(a);
});

Deno.test("Box outlives agents that throw and agents that give up, and says so", async () => {
  const clock = new TestClock();
  const place = grounds(clock);
  await using first = await place.start(boxA);
  await using second = await place.start(boxB);
  await link(clock, first, second);
  first.box.deviceEvent(a, line("throw"));
  await clock.advanceUntil(
    "a word of it",
    () => first.logged().some((entry) => entry.includes("starts again")),
  );
  first.box.deviceEvent(a, line("still here"));
  await clock.advanceUntil("its mail", () => second.printed() === "a@7: still here\n");
  first.box.deviceEvent(a, line("fail"));
  await first.box.agentEnd(a);
  assert(first.logged().some((entry) => entry.includes("was stopped")));
  assertEquals(first.box.status().awaits, ["a restart, since agent a has failed: as asked"]);
  assertEquals(first.box.alive, [boxA, boxB]);
});

Deno.test("Box.addGuest() lets a program send to agents of the box, and hear their answers", async () => {
  const clock = new TestClock();
  const adder = defineAgent({
    type: "adder",
    version: 1,
    doc: "Adds, durably.",
    attrs: z.object({}),
    protocol: { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) },
    record: z.object({ amount: z.int() }),
    durable: () => ({ total: 0 }),
    apply: (durable, record) => void (durable.total += record.amount),
    init: () => ({}),
    on: {
      add(state, message, ctx) {
        ctx.append({ amount: message.amount });
        ctx.reply({ type: "total", value: state.durable.total });
      },
    },
  });
  const place = new Grounds({ a: { type: "adder" } }, [adder], new MemoryNetwork(), clock);
  await using first = await place.start(boxA);
  const heard: unknown[] = [];
  const client = first.box.addGuest(
    agentId("program"),
    (from, message) => heard.push([from, message]),
  );
  client.send(a, { type: "add", amount: 2 });
  client.send(a, { type: "add", amount: 3 });
  await clock.advanceUntil("both answers", () => heard.length === 2);
  assertEquals(heard, [["a", { type: "total", value: 2 }], ["a", { type: "total", value: 5 }]]);
  assertThrows(() => first.box.addGuest(a, () => {}), RangeError, "Cannot be a client as a");
  assertThrows(() => client.send(b, { type: "add", amount: 1 }), RangeError, "Cannot send to b");
  client.leave();
  client.send(a, { type: "add", amount: 4 });
  await first.box.settle();
  assertEquals(heard.length, 2);
});

Deno.test("Box repeats the end of input to an agent that starts again after it", async () => {
  const clock = new TestClock();
  const patient = defineAgent({
    type: "patient",
    version: 1,
    doc: "Ends when its input has ended, but throws once meanwhile.",
    attrs: z.object({}),
    protocol: {},
    timers: ["throw"],
    devices: ["terminal"],
    record: z.object({}),
    durable: () => ({ starts: 0 }),
    apply: (durable) => void durable.starts++,
    init: () => ({}),
    start: (_state, ctx) => ctx.append({}),
    on: {},
    onTimer: {
      throw() {
        throw new Error("once");
      },
    },
    onDevice: {
      terminal(state, event, ctx) {
        if (event.type !== "eof") return;
        if (state.durable.starts > 1) ctx.stop();
        else ctx.setTimer("throw", 1);
      },
    },
  });
  const place = new Grounds({ a: { type: "patient" } }, [patient], new MemoryNetwork(), clock);
  await using first = await place.start(boxA);
  first.box.deviceEvent(a, eof);
  await clock.run(first.box.agentEnd(a));
});

Deno.test("Box.start() fails if its address is taken, and leaves nothing open", async () => {
  const clock = new TestClock();
  const place = grounds(clock);
  await using _first = await place.start(boxA);
  let message = "";
  try {
    await place.start(boxA);
  } catch (error) {
    message = String(error);
  }
  assertStringIncludes(message, boxA);
});

Deno.test("Box collects garbage after many connections", async () => {
  const clock = new TestClock();
  const network = new MemoryNetwork();
  let collections = 0;
  const place = new Grounds({ a: { type: "echo", box: boxA } }, [echo], network, clock);
  await using _box = await place.start(boxA, {
    collector: { collect: () => collections++, collectAll: () => {} },
  });
  for (let i = 0; i < 600; i++) {
    (await network.dial(boxA, new AbortController().signal)).close();
    await new Promise<void>((resolve) => setImmediate(resolve));
  }
  await clock.advanceUntil("a collection", () => collections === 1);
});

Deno.test("Box says for which box it waits, after two seconds and once", async () => {
  const clock = new TestClock();
  const place = grounds(clock);
  await using first = await place.start(boxA);
  const waits = () => first.logged().filter((text) => text.startsWith("waiting for"));
  await clock.advance(1999);
  assertEquals(waits(), []);
  await clock.advance(1);
  assertEquals(waits(), [`waiting for box ${boxB} (agent b)`]);
  await using _second = await place.start(boxB);
  await clock.advanceUntil("both are linked", () => first.box.alive.length === 2);
  assertEquals(waits().length, 1);
});

Deno.test("Box warns of mail that is dropped for a mistake, once for many, and not of answers to who has left", async () => {
  const clock = new TestClock();
  const place = grounds(clock);
  const warnings: string[] = [];
  const ignore = () => {};
  const log = {
    ...{ debug: ignore, info: ignore, error: ignore },
    warn: (text: string) => void warnings.push(text),
  };
  await using first = await place.start(boxA, { log });
  const client = first.box.addGuest(agentId("me"), () => {});
  for (let i = 0; i < 3; i++) {
    client.send(a, { type: "shuot", words: "hi" });
    client.send(a, { type: "shout", word: "hi" });
  }
  await first.box.settle();
  assertEquals(warnings.length, 2, warnings.join("\n"));
  assertStringIncludes(
    warnings[0] ?? "",
    'dropped mail "shuot" from client me: agent a (echo) takes text, shout',
  );
  assertStringIncludes(
    warnings[1] ?? "",
    'dropped mail "shout" from client me to agent a (echo): words: ',
  );
});

Deno.test("Box.start(): closes its journal when it fails, so that the next start can have it", async () => {
  const clock = new TestClock();
  const folder = await Deno.makeTempDir();
  try {
    const grid = makeGrid({ a: { type: "keeper" } });
    const network = new MemoryNetwork();
    const start = async (definitions: readonly AgentDefinition[]) => {
      const journal = await openJournal(join(folder, "journal"));
      return await Box.start({
        ...{ box: boxA, grid, journal, transport: network, clock },
        definitions: new Map(definitions.map((definition) => [definition.type, definition])),
      });
    };
    const keeper = defineAgent({
      type: "keeper",
      version: 2,
      doc: "Keeps that it was started.",
      attrs: z.object({}),
      protocol: {},
      record: z.int(),
      durable: () => ({ starts: 0 }),
      apply: (durable, by) => void (durable.starts += by),
      init: () => ({}),
      start: (_state, ctx) => ctx.append(1),
      on: {},
    });
    await (await start([keeper])).close();
    // Before there is a box, and once it has its links.
    await assertRejects(() => start([]), TypeError, "is not defined");
    const other = await network.listen(boxA);
    await assertRejects(() => start([keeper]), Error, "the address is in use");
    other.close();
    const box = await start([keeper]);
    for (const id of ["a b", "half\ud83d"]) {
      assertThrows(() => box.addGuest(id as typeof a, () => {}), SyntaxError);
    }
    assertEquals(box.host.inspect(a)?.state, { durable: { starts: 2 } });
    await box.close();
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("Box that reaches others by a server: a client may trace it, even one that was refused before", async () => {
  const addresses: string[] = [];
  const transport = {
    ...tcp,
    async listen(address: string) {
      const listener = await tcp.listen(address);
      addresses.push(listener.address);
      return listener;
    },
  };
  const options = { transport, links: new MemoryNetwork(), addressOf: () => "127.0.0.1:0" };
  await using _first = await grounds().start(boxA, options);
  const answerTo = async (trace: unknown) => {
    const connection = await tcp.dial(addresses[0] ?? "", new AbortController().signal);
    const hello = JSON.stringify({ client: "tracer", trace });
    await connection.write(new TextEncoder().encode(`hello ${hello}\n`));
    const answer = new TextDecoder().decode(await connection.read());
    connection.close();
    return answer;
  };
  assert(!(await answerTo("no filter")).includes('"ovid"'));
  assertStringIncludes(await answerTo({}), '"ovid"');
});

Deno.test("Box keeps no text of what its disk held once its agents run", async () => {
  const clock = new TestClock();
  const counter = defineAgent({
    type: "counter",
    version: 1,
    doc: "Counts its starts.",
    attrs: z.object({}),
    protocol: { text },
    record: z.object({}),
    durable: () => ({ starts: 0 }),
    apply: (durable) => void durable.starts++,
    init: () => ({}),
    start: (_state, ctx) => ctx.append({}),
    on: { text() {} },
  });
  const store = new MemoryStore();
  for (let starts = 1; starts <= 3; starts++) {
    const journal = memoryJournal(store);
    assertEquals(journal.images.size, starts === 1 ? 0 : 1);
    const box = await startLoneBox({ agents: { counter }, journal, clock });
    await box.settle();
    assertEquals(journal.images.size, 0);
    assertEquals(box.host.inspect(agentId("counter"))?.state, { durable: { starts } });
    await box.close();
  }
});
