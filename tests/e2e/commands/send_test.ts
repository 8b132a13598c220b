// `ovid send` with a real box.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { eventually } from "../../eventually.ts";
import { Proxy } from "../../rigs/proxy.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const waitMs = 120_000;

const agent = `import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "counter",
  protocol: {
    add: z.object({ amount: z.int() }),
    total: z.object({ total: z.int() }),
    ignored: z.object({}),
    who: z.object({}),
    client: z.object({ name: z.string() }),
  },
  record: z.object({ amount: z.int() }),
  durable: () => ({ total: 0 }),
  apply: (durable, { amount }) => void (durable.total += amount),
  on: {
    add(state, { amount }, ctx) {
      ctx.append({ amount });
      ctx.reply({ type: "total", total: state.durable.total });
    },
    ignored() {},
    who: (_state, _message, ctx) => ctx.reply({ type: "client", name: ctx.from }),
  },
});
`;

Deno.test("ovid send: prints the answer of an agent, or says why the agent did not answer", async () => {
  using workspace = new Workspace();
  const [port = 0] = freePorts(1);
  const grid = workspace.file("grid.json");
  const entry = { type: "./counter.ts", box: `127.0.0.1:${port}` };
  await Deno.writeTextFile(grid, JSON.stringify({ agents: { kim: entry } }));
  await Deno.writeTextFile(join(workspace.path, "counter.ts"), agent);
  const send = (...args: string[]) => ovid(["send", grid, ...args]);

  const early = await send("kim", '{"type":"add","amount":2}');
  assertEquals([early.code, early.stdout], [1, ""]);
  assertStringIncludes(early.stderr, `Cannot reach box 127.0.0.1:${port} of agent kim`);

  await using box = new Running(["box", grid]);
  await eventually("the box is up", () => box.stderr.includes("info up"), waitMs);
  const first = await send("kim", '{"type":"add","amount":2}');
  assertEquals([first.code, first.stdout, first.stderr], [0, 'total {"total":2}\n', ""]);
  const elsewhere = `127.0.0.1:${port}=localhost:${port}`;
  const second = await send("kim", '{"type":"add","amount":3}', "--json", "--at", elsewhere);
  assertEquals(second.stdout, '{"type":"total","total":5}\n');

  const silent = await send("kim", '{"type":"ignored"}', "--timeout", "300");
  assertEquals(silent.code, 1);
  assertStringIncludes(silent.stderr, "No answer from agent kim within 300 ms");

  // The name that the error gives makes a repeated request come from the same client.
  const [, name = ""] = /--as (\S+?)\./.exec(silent.stderr) ?? [];
  const known = await send("kim", '{"type":"who"}', "--as", name);
  assertEquals([known.stdout, known.stderr], [`client {"name":"${name}"}\n`, ""]);

  const refusals: [agent: string, message: string, words: string][] = [
    ["kin", '{"type":"add","amount":2}', "Unknown agent kin. Did you mean kim?"],
    ["kim", '{"type":"add","amount":"2"}', "add.amount: "],
    [
      "kim",
      '{"type":"total","total":2}',
      "Unknown message type total, expected one of add, ignored, who",
    ],
    ["kim", '{"amount":2}', "Cannot send a message without a type. Write JSON such as"],
    ["kim", "add 2", 'is not valid JSON: unexpected "add" at line 1, column 1'],
  ];
  const posing = await send("kim", '{"type":"who"}', "--as", "kim");
  assertEquals([posing.code, posing.stdout], [2, ""]);
  for (const [to, message, words] of refusals) {
    const refused = await send(to, message);
    assertEquals([refused.code, refused.stdout], [2, ""], message);
    assertStringIncludes(refused.stderr, words);
  }
});

Deno.test("ovid send: names every box of an agent if none can be reached", async () => {
  using workspace = new Workspace();
  const boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
  const grid = workspace.file("grid.json");
  Deno.writeTextFileSync(grid, JSON.stringify({ kim: { type: "./counter.ts", boxes } }));
  Deno.writeTextFileSync(workspace.file("counter.ts"), agent);
  const { code, stderr } = await ovid(["send", grid, "kim", '{"type":"add","amount":2}']);
  assertEquals(code, 1);
  for (const box of boxes) assertStringIncludes(stderr, `Cannot reach box ${box} of agent kim`);
});

Deno.test("ovid send: tries again within --timeout if a box is too busy to greet", async () => {
  using workspace = new Workspace();
  const [port = 0] = freePorts(1);
  const [grid, box] = [workspace.file("grid.json"), `127.0.0.1:${port}`];
  Deno.writeTextFileSync(grid, JSON.stringify({ kim: { type: "./counter.ts", box } }));
  Deno.writeTextFileSync(workspace.file("counter.ts"), agent);
  await using running = new Running(["box", grid]);
  await eventually("the box is up", () => running.stderr.includes("info up"), waitMs);

  // What the box says is held back until it has answered six pings. A first connection ends after five.
  const holdBack = (pass) => {
    let held = "";
    return (bytes) => {
      if (held === undefined) return pass(bytes);
      held += new TextDecoder().decode(bytes);
      if (held.split("\nping ").length <= 6) return Promise.resolve();
      const all = new TextEncoder().encode(held);
      held = undefined;
      return pass(all);
    };
  };
  let directions = 0;
  await using way = new Proxy(port, {
    intercept: (pass) => directions++ % 2 === 0 ? pass : holdBack(pass),
  });
  const flags = [`--at=${box}=127.0.0.1:${way.port}`, "--timeout=60000"];
  const sent = await ovid(["send", grid, "kim", '{"type":"add","amount":2}', ...flags]);
  assertEquals([sent.code, sent.stdout, sent.stderr], [0, 'total {"total":2}\n', ""]);
});

const till = `import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "till",
  protocol: {
    add: z.object({ amount: z.int() }),
    hold: z.object({}),
    get: z.object({}),
    total: z.object({ total: z.int() }),
  },
  requests: { add: "total", hold: "total" },
  queries: { get: "total" },
  record: z.union([z.int(), z.string()]),
  durable: () => ({ total: 0, held: [] }),
  apply: (durable, record) =>
    void (typeof record === "string" ? durable.held.push(record) : durable.total += record),
  on: {
    add({ durable }, { amount }, ctx) {
      ctx.append(amount);
      for (const each of [...durable.held, ctx.request]) {
        ctx.answer({ type: "total", total: durable.total }, each);
      }
    },
    hold(_state, _message, ctx) {
      ctx.append(100);
      ctx.append(ctx.request);
    },
    get: ({ durable: { total } }, _message, ctx) => ctx.answer({ type: "total", total }),
  },
});
`;

for (const flags of [[], ["--sandbox"]]) {
  Deno.test(`ovid send: a request counts once, also in another run with its key ${flags}`, async () => {
    using workspace = new Workspace();
    const grid = workspace.file("grid.json");
    const entry = { type: "./till.ts", box: `127.0.0.1:${freePorts(1)[0]}` };
    Deno.writeTextFileSync(grid, JSON.stringify({ kim: entry }));
    Deno.writeTextFileSync(workspace.file("till.ts"), till);
    await using box = new Running(["box", grid, ...flags]);
    await box.up();
    const send = async (message: object, ...args: string[]) => {
      const sent = await ovid(["send", grid, "kim", JSON.stringify(message), ...args]);
      return `${sent.code} ${sent.stdout}${sent.stderr}`.trim();
    };
    const add = { type: "add", amount: 2 };
    assertEquals(await send(add, "--key", "a"), '0 total {"total":2}');
    assertEquals(await send(add, "--key", "a"), '0 total {"total":2}');
    if (flags.length > 0) return;
    assertMatch(await send({ ...add, amount: 3 }, "--key", "a"), /^1 .*different request/);
    assertMatch(await send({ type: "get" }, "--key", "b"), /^2 .*Cannot use --key for get/);

    const late = await send({ type: "hold" }, "--timeout", "1500");
    const [flag = ""] = /--key=\S+/.exec(late) ?? [];
    assertMatch(late, /^1 .*No answer from agent kim within 1500 ms.*To repeat it safely/);
    assertEquals(await send({ ...add, id: 1 }, "--as", "ann"), '0 total {"total":104,"id":1}');
    assertEquals(await send({ ...add, id: 1 }, "--as", "ann"), '0 total {"total":104,"id":1}');
    assertEquals(await send({ type: "hold" }, flag), '0 total {"total":104}');
    assertEquals(await send({ type: "get" }, "--json"), '0 {"type":"total","total":104}');
  });
}

Deno.test("ovid send: needs the grid file, and none of its plugins", async () => {
  using workspace = new Workspace();
  const [grid, box] = [workspace.file("grid.json"), `127.0.0.1:${freePorts(1)[0]}`];
  Deno.writeTextFileSync(workspace.file("counter.ts"), agent);
  Deno.writeTextFileSync(grid, JSON.stringify({ counter: { type: "./counter.ts", box } }));
  await using running = new Running(["box", grid, box, "--supervised"]);
  await running.up();
  Deno.removeSync(workspace.file("counter.ts"));
  const add = '{"type":"add","amount":2}';
  const { stdout, stderr } = await ovid(["send", grid, "counter", add, "--timeout", `${waitMs}`]);
  assertEquals(stdout, 'total {"total":2}\n');
  assertStringIncludes(stderr, "sending without the plugins");
});
