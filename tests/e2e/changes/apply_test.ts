// `ovid apply` and `applyGrid` on real boxes: what they print and refuse, and changes that add and remove.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { exists } from "../../../box/if_there.ts";
import { applyGrid, type ApplyStep, loadGrid, startBox, writeKeys } from "../../../box/mod.ts";
import { AgentClient } from "../../../client/agent_client.ts";
import { OvidError } from "../../../core/error.ts";
import members from "../../../examples/embedded/members.ts";
import { eventually } from "../../eventually.ts";
import {
  assertOutcome,
  counterType as type,
  deadlineMs,
  runTrial,
  siteTest,
} from "../shared/apply_support.ts";
import { freePorts } from "../shared/support.ts";

async function assertRefused(call: Promise<unknown>, code: string, part: string): Promise<void> {
  assertEquals((await assertRejects(() => call, OvidError, part)).code, code);
}

siteTest(
  "ovid apply --plan needs no box, and refuses what cannot be done",
  2,
  async (site, a, b) => {
    const from = site.write("from", { counter: { type, box: a }, old: { type, box: a } });
    const to = site.write("to", { counter: { type, box: a }, more: { type, box: b } });
    assertOutcome(
      await site.ovid("apply", "from.json", "to.json", "--plan"),
      0,
      `  add box ${b}\n  add more, of type ${type}, on ${b}\n  remove old, and delete its data\n`,
      `  ovid box to.json ${b} --join\n`,
      "it needs --delete-data",
    );
    const { plan, outcome } = JSON.parse(
      (await site.ovid("apply", from, to, "--plan", "--json")).stdout,
    );
    assertEquals([outcome, plan.start, plan.stop, plan.deletes], ["planned", [b], [], ["old"]]);
    assertEquals((await applyGrid(from, to, { plan: true })).plan, plan);
    assertOutcome(await site.ovid("apply", from, to, "--yes"), 2, "without --delete-data");
    await assertRefused(applyGrid(from, to), "apply.deletes_data", "`deleteData`");
    await assertRefused(applyGrid(from, to, { timeoutMs: NaN }), "option.invalid", "`timeoutMs`");

    const [listed = "", single = ""] = [{ boxes: [a] }, { box: a }].map((place, index) =>
      site.write(`locks${index}`, { locks: { type: "gobby", ...place } })
    );
    assertOutcome(await site.ovid("apply", listed, single, "--plan"), 0, "do not differ");

    const other = site.write("other", { counter: { type: "dummy", box: a } });
    const refused = await site.ovid("apply", from, other, "--yes", "--delete-data", "--json");
    assertOutcome(refused, 3, 'counter would change its "type"', "restart the boxes");
    assertEquals(JSON.parse(refused.stdout).code, "apply.unsupported");
  },
);

siteTest("ovid apply asks, waits for a box, and can be run again", 2, async (site, a, b) => {
  const [port = 0] = freePorts(1);
  const web = (...expose: string[]) => ({ type: "gateway", box: a, attrs: { port, expose } });
  const counter = { type, box: a };
  const from = site.write("from", { counter, web: web("counter") });
  const to = site.write("to", {
    counter,
    more: { type, boxes: [a, b] },
    web: web("counter", "more"),
  });
  await site.start(from, [a]);
  assertOutcome(await site.ovid("apply", from, to), 2, "Nothing was rehearsed", "use --yes");
  await assertRefused(applyGrid(from, to, { confirm: () => false }), "apply.declined", "confirmed");
  await assertRefused(applyGrid(from, to, { timeoutMs: 200 }), "apply.unreachable", b);
  const stopped = new AbortController();
  const onProgress = (step: ApplyStep) => step.type === "waiting" && stopped.abort(new Error("no"));
  await assertRejects(
    () => applyGrid(from, to, { signal: stopped.signal, onProgress }),
    Error,
    "no",
  );
  assertOutcome(await site.ovid("status", from), 0, "the grid has version 0 (");

  const apply = site.run("apply", from, to, "--yes");
  await eventually("it waits", () => apply.stdout.includes(`Waiting for ${b} to be started`));
  await site.start(to, [b], "--join");
  assertEquals((await apply.end()).code, 0);
  assertMatch(
    apply.stdout,
    /\[1\/2\] start the new agents\n\[2\/2\] run the new grid\n.*version 1/,
  );

  const post = await fetch(`http://127.0.0.1:${port}/more/add`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: '{"key":"k"}',
  });
  assertEquals((await post.json()).total, 1);
  const { paths } = await (await fetch(`http://127.0.0.1:${port}/openapi.json`)).json();
  assert("/more/add" in paths);
  const status = await site.ovid("status", "from.json");
  assertOutcome(status, 0, "version 1 (", "), from to.json\nfrom.json differs", `\n${b} `);
  assertMatch(status.stdout, /^more .* 2 of 2 replicas/m);
  const lines = (await site.ovid("status", to, "--json")).stdout.trim().split("\n");
  assertEquals(lines.map((line) => JSON.parse(line).grid.version), [1, 1]);

  assertOutcome(await site.ovid("apply", from, to), 0, "already runs");
  const third = site.write("third", { counter, web: web("counter"), third: counter });
  await assertRefused(applyGrid(from, third), "apply.conflict", 'but "to.json", version 1');
  const back = await applyGrid(to, from, { deleteData: true });
  assertEquals([back.outcome, back.version, back.plan.stop], ["applied", 2, [b]]);
  await site.kill(b);
  assertOutcome(await site.ovid("status", to, "--wait", "10000"), 0, "version 2");
  await assertRefused(applyGrid(third, to, { deleteData: true }), "apply.conflict", "from.json");
});

siteTest("of two changes at once one wins, though a box is lost", 3, async (site, a, b, c) => {
  const agents = { counter: { type, boxes: [a, b, c] } };
  let from = site.write("v0", agents);
  await site.start(from, [a, b, c], "--new");
  await using client = new AgentClient({ agent: "counter", boxes: [a, b, c], deadlineMs });
  for (const version of [1, 2]) {
    if (version === 2) await site.kill(c);
    const labels = ["red", "blue"].map((label) => `${label}${version}`);
    const files = labels.map((label) =>
      site.write(label, { counter: { ...agents.counter, attrs: { label } } })
    );
    // Both have seen the old grid.
    const both = Promise.withResolvers<boolean>();
    let asked = 0;
    const confirm = () => (++asked === 2 && both.resolve(true), both.promise);
    const apply = (to: string) =>
      applyGrid(from, to, { confirm }).finally(() => both.resolve(true));
    const ends = await Promise.allSettled(files.map(apply));
    const winner = ends.findIndex(({ status }) => status === "fulfilled");
    const lost = ends[1 - winner];
    assertEquals(lost?.status === "rejected" && lost.reason.code, "apply.conflict");
    assertEquals((await client.ask({ type: "get", key: "k" })).label, labels[winner]);
    from = files[winner] ?? "";
  }
});

siteTest("only a client that may control can apply", 1, async (site, a) => {
  const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
  const counter = { type, box: a };
  const from = site.write("from", { counter }, { security });
  const to = site.write("to", { counter, more: counter }, { security });
  await writeKeys(from);
  for (const may of ["read", "write"] as const) await writeKeys(from, { client: may, may });
  await site.start(from, [a]);
  for (const identity of ["read", "write", a]) {
    await assertRefused(applyGrid(from, to, { identity }), "apply.forbidden", "not to control");
  }
  assertOutcome(await site.ovid("apply", from, to, "--yes", "--identity", "write"), 1, "control");
  assertEquals((await applyGrid(from, to)).version, 1);
  assertOutcome(await site.ovid("status", from, "--identity", "read"), 0, "version 1");
});

siteTest("a box with other code, or another grid, stops the change", 1, async (site, a) => {
  const counter = { type, box: a };
  const from = site.write("from", { counter });
  await site.start(from, [a]);
  const unrelated = site.write("unrelated", { other: counter });
  const to = site.write("to", { counter, other: counter });
  await assertRefused(applyGrid(unrelated, to), "apply.conflict", `the grid on ${a} is not`);
  const source = site.workspace.file("counter.ts");
  const text = Deno.readTextFileSync(source);
  Deno.mkdirSync(site.workspace.file("laptop"));
  Deno.writeTextFileSync(site.workspace.file("laptop/counter.ts"), text.replace("++", " += 2"));
  const copies = [
    site.write("laptop/from", { counter }),
    site.write("laptop/to", { counter, b: counter }),
  ];
  const outcome = await site.ovid("apply", ...copies, "--yes");
  assertOutcome(outcome, 1, `box ${a} has other code for ${type}`);

  Deno.writeTextFileSync(site.workspace.file("laptop/more.ts"), text);
  const more = site.write("laptop/more", { counter, more: { type: "./more.ts", box: a } });
  await assertRefused(applyGrid(from, more), "apply.unprepared", "\nmore.json:");
});

siteTest("an agent that cannot start is refused, one that fails is told", 1, async (site, a) => {
  Deno.writeTextFileSync(
    site.workspace.file("picky.ts"),
    `import { defineAgent } from "ovid";
     import { z } from "zod";
     const init = ({ label }) => { throw new Error("a " + label + " label"); };
     const attrs = z.object({ label: z.string() });
     export default defineAgent({ type: "picky", attrs, init, protocol: {}, on: {} });`,
  );
  using taken = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const counter = { type, box: a };
  const web = { type: "gateway", box: a, attrs: { port: taken.addr.port, expose: ["counter"] } };
  const [from, to] = [site.write("from", { counter }), site.write("to", { counter, web })];
  await site.start(from, [a]);
  for (const place of [{ box: a }, { boxes: [a] }]) {
    const bad = site.write("bad", {
      counter,
      more: { type: "./picky.ts", ...place, attrs: { label: "bad" } },
    });
    await assertRefused(applyGrid(from, bad), "apply.unprepared", "agent more throws: a bad label");
  }
  const outcome = await site.ovid("apply", from, to, "--yes");
  assertOutcome(outcome, 0, "Warning: ", "agent web has failed", "the address is in use");
});

siteTest("clients follow an agent whose box leaves the grid", 3, async (site, a, b, c) => {
  const [port = 0] = freePorts(1);
  const web = { type: "gateway", box: c, attrs: { port, expose: ["counter"] } };
  const from = site.write("from", { counter: { type, box: a }, web });
  const to = site.write("to", { counter: { type, box: b }, web });
  await site.start(from, [a, c]);
  await site.start(to, [b], "--join");
  await using client = new AgentClient({ agent: "counter", boxes: [a], deadlineMs });
  const events = client.subscribe({ key: "k" });
  await events.started();
  const stream = await fetch(`http://127.0.0.1:${port}/counter/events?key=k`);
  const add = { type: "add", key: "k" };
  assertEquals((await client.ask(add)).total, 1);

  // The change cannot end without the box that is to get the agent.
  const onProgress = ({ type }: ApplyStep) =>
    type === "proposed" && site.running.get(b)?.kill("SIGKILL");
  await assertRefused(applyGrid(from, to, { onProgress, timeoutMs: 2500 }), "apply.unfinished", b);
  assertEquals((await client.ask(add)).total, 2);
  const during = await site.ovid("status", from);
  assertOutcome(during, 1, "a change is under way, from version 0 (", "), which is to.json");
  assertMatch(during.stdout, /^step \d of 4: .*\nit waits for /m);
  const other = site.write("other", { counter: { type, box: c }, web });
  await assertRefused(applyGrid(from, other), "apply.conflict", "another change is under way");
  await site.kill(b);
  await site.start(to, [b]);
  assertOutcome(await site.ovid("apply", from, to), 0, "to.json");
  await site.kill(a);

  assertEquals((await client.ask(add)).total, 3);
  assertOutcome(await site.ovid("send", from, "counter", JSON.stringify(add)), 0, '"total":4');
  // On another machine, only the box that has stayed can tell.
  Deno.mkdirSync(site.workspace.file("laptop"));
  for (const name of ["counter.ts", "from.json"]) {
    Deno.copyFileSync(site.workspace.file(name), site.workspace.file(`laptop/${name}`));
  }
  const sent = await site.ovid("send", "laptop/from.json", "counter", JSON.stringify(add));
  assertOutcome(sent, 0, '"total":5');
  assertOutcome(await site.ovid("status", "laptop/from.json"), 0, `\n${b} `, "version 1");

  // A subscriber gets each event, or is told that it may have missed some.
  let seen = 0;
  let mayHaveMissed = false;
  const adding = setInterval(() => client.ask(add).catch(() => {}), 100);
  try {
    for await (const event of events) {
      if (event.type === "counted") {
        assert(event.total === seen + 1 || mayHaveMissed, `${event.total} follows ${seen}`);
        seen = Number(event.total);
      }
      mayHaveMissed = event.type === "ovid.missed";
      if (seen > 5) break;
    }
    let text = "";
    for await (const part of stream.body?.pipeThrough(new TextDecoderStream()) ?? []) {
      if (/"total":([6-9]|\d\d)/.test(text += part)) break;
    }
    assertMatch(text, /"total":1}[^]*"total":([6-9]|\d\d)/);
  } finally {
    clearInterval(adding);
  }
});

siteTest(
  "a program changes a grid that has no file, and replaces a lost box",
  3,
  async (site, a, b, c) => {
    const [port = 0] = freePorts(1);
    const load = (web: string) =>
      loadGrid(site.workspace.file("none.json"), {
        definitions: [members],
        content: {
          agents: {
            members: { type: "members", box: a },
            idle: { type: "dummy", box: b },
            web: { type: "gateway", box: web, attrs: { port, expose: ["members"] } },
          },
        },
      });
    const [from, to] = [await load(c), await load(b)];
    await using _a = await startBox(from, a, { isNew: true, join: false });
    await using _b = await startBox(from, b, { isNew: true, join: false });
    const steps: string[] = [];
    const { outcome, plan } = await applyGrid(from, to, {
      onProgress: ({ type }) => steps.push(type),
    });
    assertEquals([outcome, plan.stop], ["applied", [c]]);
    assertEquals([...new Set(steps)], ["planned", "rehearsed", "skipping", "proposed", "stage"]);
    const answer = await fetch(`http://127.0.0.1:${port}/members/join`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: '{"name":"red"}',
    });
    assertEquals(await answer.json(), { names: ["red"] });
  },
);

siteTest("the new grid, started by mistake, leaves no data behind", 3, async (site, a, b, c) => {
  const from = site.write("from", { counter: { type, box: a } });
  const to = site.write("to", { counter: { type, boxes: [b, c, a] } });
  await site.run("box", from).up();
  const mistake = await site.ovid("box", to, "--new");
  assertOutcome(mistake, 1, `Cannot listen on ${a}: the address is in use`, `ovid apply ${to}`);
  assertEquals(exists(site.workspace.file(".ovid/to")), false);
  assertOutcome(await site.ovid("apply", from, to, "--yes"), 0, "as version 1");
});

siteTest("no box starts empty because the first file's folder is gone", 1, async (site, a) => {
  const [from = "", to = ""] = ["from", "to"]
    .map((label) => site.write(label, { counter: { type, box: a, attrs: { label } } }));
  const add = () => site.ovid("send", to, "counter", '{"type":"add","key":"k"}');
  await site.start(from, [a]);
  assertOutcome(await site.ovid("apply", from, to, "--yes"), 0);
  assertOutcome(await add(), 0, '"total":1');
  await site.kill(a);
  const [home, away] = [site.workspace.file(".ovid/from"), site.workspace.file("away")];
  Deno.renameSync(home, away);
  for (const box of [[], [a]]) {
    assertOutcome(await site.ovid("box", to, ...box), 1, `a link to ${home}, which is gone`);
  }
  await assertRefused(startBox(to, a), "folder.missing", "Put that folder back");
  Deno.renameSync(away, home);
  await site.start(to, [a]);
  assertOutcome(await add(), 0, '"total":2');
});

siteTest("a rehearsal that fails stops the change, and shows its story", 1, async (site, a) => {
  const message = { message: { type: "add", key: "{key}" }, answers: ["total"] };
  const simulation = { workload: { type: "mail", to: "counter", messages: [message] } };
  const source = site.workspace.file("counter.ts");
  const throws = 'if (ctx.attrs.label === "bad") throw new Error("a bad label"); ctx.append({});';
  Deno.writeTextFileSync(source, Deno.readTextFileSync(source).replace("ctx.append({});", throws));
  const [from = "", good = "", bad = ""] = ["", "good", "bad"].map((label) =>
    site.write(`${label}_grid`, { counter: { type, box: a, attrs: { label } } }, { simulation })
  );
  await site.start(from, [a]);
  const failed = await site.ovid("apply", from, bad, "--yes");
  assertOutcome(
    failed,
    1,
    "The rehearsal has failed, so nothing was changed",
    "a bad label",
    "ovid sim ",
  );
  const { version, rehearsed } = await applyGrid(from, good, { rehearseMs: 1 });
  assertEquals([version, rehearsed], [1, 1]);
});

Deno.test("agents and boxes come and go under load, while apply and boxes are killed", async () => {
  await runTrial({
    boxes: 4,
    thinkMs: 20,
    grids(boxes) {
      const counter = { type, boxes: boxes.slice(0, 3) };
      const other = { type, boxes: boxes.slice(1) };
      return [{ counter }, {
        agents: { counter: { ...counter, attrs: { label: "new" } }, other },
        kills: [
          { who: "apply", after: "Nothing was rehearsed" },
          { who: 3, after: "Nothing was rehearsed" },
          { who: 0, after: "[1/" },
        ],
      }, {
        agents: { counter },
        kills: [{ who: "apply", after: "[1/" }, { who: 1, after: "From " }],
      }];
    },
  });
});
