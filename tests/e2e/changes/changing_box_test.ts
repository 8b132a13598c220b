// Boxes as processes while their grid changes: killed in each stage, started by `ovid box GRID`, and with sandboxes
// and NATS. apply_test.ts has the command that users call.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { AgentClient } from "ovid/client";
import { loadGrid } from "ovid/grid";
import { shareFolder } from "../../../admin/shared_folder.ts";
import { natsForTests } from "../../rigs/nats_server.ts";
import { Proposer } from "../../rigs/proposer.ts";
import { eventually } from "../../eventually.ts";
import { ovid, type Running } from "../shared/support.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

class Site extends RealBoxes {
  constructor() {
    super({ boxes: 4 });
    this.workspace.copy("examples", "embedded");
  }

  loadGrid(name: string, agents: object, more = {}) {
    // Only the boxes run sandboxes.
    return loadGrid(this.writeFile(name, { agents, ...more }), { sandbox: "ignored" });
  }

  start(file: string, box = "", ...flags: string[]): Running {
    return this.runAs(box, "box", this.workspace.file(file), ...box === "" ? [] : [box], ...flags);
  }
}

const list = (place: string | string[]) => (
  { type: "./members.ts", ...typeof place === "string" ? { box: place } : { boxes: place } }
);

async function ask(agent: string, boxes: string[], message) {
  await using client = new AgentClient({ agent, boxes, deadlineMs: 60_000 });
  return await client.ask(message);
}

const add = async (agent: string, boxes: string[], name: string) =>
  (await ask(agent, boxes, { type: "join", name })).names;

const says = (running: Running, text: string) =>
  eventually(`it says "${text}"`, () => running.stderr.includes(text)).catch((error) => {
    throw new Error(`${error.message}\n${running.stderr}`);
  });

Deno.test("a change is finished though a box is killed whenever it enters a stage", async () => {
  await using site = new Site();
  const [a, b, c] = site.addresses;
  const old = await site.loadGrid("old.json", { stays: list(a), moves: list(b), goes: list(b) });
  const next = await site.loadGrid("next.json", {
    stays: list(a),
    moves: list(c),
    group: list([a, c]),
  });
  const files = { [a]: "old.json", [b]: "old.json", [c]: "next.json" };
  for (const box of [a, b]) site.start("old.json", box);
  for (const [agent, box] of [["stays", a], ["moves", b], ["goes", b]]) {
    await add(agent, [box], agent);
  }
  await says(site.start("next.json", c), "stands by");
  shareFolder({ from: old.path, to: next.path, boxes: [a, b], added: [c] });
  const proposer = new Proposer(old, next);
  const change = await proposer.draft();
  await proposer.propose(change);

  // With ALL_KILLS each box dies in each stage; else one does.
  const killed = new Set<string>();
  const isAll = Deno.env.has("ALL_KILLS");
  await eventually("all boxes have finished", async () => {
    let finished = 0;
    for (const [box, running] of [...site.running]) {
      const steps = [...running.stderr.matchAll(/step \d+ of|(runs|removed in) version 1/g)];
      const key = steps.length > 0 &&
        (isAll ? box + steps.at(-1)[0] : steps.at(-1)[0].replace(/.* version.*/, "end"));
      if (key && !killed.has(key)) {
        killed.add(key);
        await running[Symbol.asyncDispose]();
        site.start(files[box], box);
      } else if (steps.at(-1)?.[1]) finished++;
    }
    return finished === 3;
  }, 120_000);
  await proposer.finished(change, [a, b, c]);
  assert(killed.size >= 2, [...killed].join());
  assertEquals(await add("stays", [a], "x"), ["stays", "x"]);
  assertEquals(await add("moves", [c], "x"), ["moves", "x"]);
  assertEquals(await add("group", [a, c], "x"), ["x"]);
  await says(site.running.get(b), "was removed in version 1");
  const manifest = site.workspace.file(`.ovid/next/${b.replace(":", "_")}/journal/agents.json`);
  assertEquals(Object.keys(JSON.parse(Deno.readTextFileSync(manifest))), ["$version", "$checksum"]);
});

Deno.test("ovid box GRID starts the boxes that a change needs, stops the removed, and remembers", async () => {
  await using site = new Site();
  const [a, b, c, d] = site.addresses;
  const old = await site.loadGrid("old.json", { stays: list(a), moves: list(b) });
  const next = await site.loadGrid("next.json", { stays: list(a), moves: list(c), more: list(d) });
  const first = site.start("old.json");
  await add("moves", [b], "red");
  // This one is started by hand, before it can know the secret.
  await says(site.start("next.json", d), "stands by");
  shareFolder({ from: old.path, to: next.path, boxes: [a, b], added: [c, d] });
  const proposer = new Proposer(old, next);
  await proposer.ask(a, { type: "ovid.summon", boxes: [c] });
  await proposer.apply();
  await add("more", [d], "green");
  await says(first, `ovid: stops box ${b}`);
  assertEquals(first.stderr.match(/ovid: starts box \S+/g), [`ovid: starts box ${c},`]);
  for (const running of site.running.values()) {
    running.kill("SIGTERM");
    await running.end();
  }

  const second = site.start("old.json");
  assertEquals(await add("moves", [c], "blue"), ["red", "blue"]);
  assertEquals(await add("more", [d], "blue"), ["green", "blue"]);
  await says(second, "old.json is older than the running grid");
  assert(!second.stderr.includes(`${b} |`), second.stderr);
  const checked = await ovid(["check", next.path, "--data", site.workspace.file(".ovid/next")]);
  assertEquals(checked.code, 0, checked.stdout + checked.stderr);
  second.kill("SIGTERM");
  await second.end();
});

const greeter = `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "greeter",
  attrs: z.object({ word: z.string() }),
  protocol: { greet: z.object({ to: z.string() }), greeted: z.object({ text: z.string() }) },
  strict: false,
  requests: { greet: "greeted" },
  record: z.object({}),
  durable: () => ({ count: 0 }),
  apply: (durable) => void durable.count++,
  on: {
    greet(state, { to }, ctx) {
      ctx.append({});
      if (to !== "") ctx.sendTo(to, { type: "ovid.inquire", enrol: true });
      ctx.answer({ type: "greeted", text: ctx.attrs.word + " " + state.durable.count });
    },
  },
});
`;

Deno.test("a change starts, restarts and removes agents in sandboxes, which reach no config agent", async () => {
  await using site = new Site();
  const [a] = site.addresses;
  const own = (word: string) => ({ type: "./greeter.ts", box: a, sandbox: true, attrs: { word } });
  const greet = async (to = "") => (await ask("greeter", [a], { type: "greet", to })).text;
  Deno.writeTextFileSync(site.workspace.file("greeter.ts"), greeter);
  const plain = await site.loadGrid("plain.json", { list: list(a) });
  const hello = await site.loadGrid("hello.json", { list: list(a), greeter: own("hello") });
  const hi = await site.loadGrid("hi.json", { list: list(a), greeter: own("hi") });
  const box = site.start("hello.json", a);
  assertEquals(await greet(`ovid.steward/${a}`), "hello 1");
  assertEquals((await new Proposer(hello, hi).report(a)).disk, undefined);
  await new Proposer(hello, hi).apply();
  assertEquals(await greet(), "hi 2");
  await new Proposer(hi, plain).apply();

  Deno.renameSync(site.workspace.file("greeter.ts"), site.workspace.file("away.ts"));
  assertStringIncludes((await new Proposer(plain, hi).prepare(a)).problem, "greeter.ts");
  Deno.renameSync(site.workspace.file("away.ts"), site.workspace.file("greeter.ts"));
  await new Proposer(plain, hi).apply();
  assertEquals(await greet(), "hi 1");
  assert(!/ERROR|WARN|dropped/.test(box.stderr), box.stderr);
});

const nats = await natsForTests();

Deno.test({
  name: "boxes that link through NATS take in a new one",
  ignore: nats === undefined,
  async fn() {
    await using site = new Site();
    const [a, b] = site.addresses;
    const links = { nats: nats.url };
    const old = await site.loadGrid("old.json", { list: list(b) }, { links });
    const next = await site.loadGrid("next.json", { list: list(a), more: list(b) }, { links });
    site.start("old.json", b);
    await add("list", [b], "red");
    await says(site.start("next.json", a), "stands by");
    await site.fine("apply", old.path, next.path, "--yes");
    assertEquals(await add("list", [a], "blue"), ["red", "blue"]);
  },
});
