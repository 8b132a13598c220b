// `ovid box GRID --watch` with the service that `ovid new service` writes: on its one box, and then on three.

import { assertEquals, assertMatch, assertNotMatch } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { onFreePorts, ovid, projectPath, Running, Workspace } from "../shared/support.ts";

Deno.test("--watch follows a service from one box to three, with its data and through mistakes", async (test) => {
  using workspace = new Workspace();
  for (const { name, isFile } of Deno.readDirSync(projectPath("examples/service"))) {
    if (isFile) Deno.copyFileSync(projectPath("examples/service", name), workspace.file(name));
  }
  const read = (name) => Deno.readTextFileSync(workspace.file(name));
  const write = (name, text) => Deno.writeTextFileSync(workspace.file(name), text);
  const edit = (name, from, to) => write(name, read(name).replace(from, to));
  const run = (...words) => ovid(words, { cwd: workspace.path });
  const { agents, agents: { meter, web } } = JSON.parse(onFreePorts(read("grid.json")));
  const saveGrid = () => write("grid.json", JSON.stringify({ agents }));
  function addAgent(name) {
    agents[name] = { ...meter, type: "./other.ts" };
    web.attrs.expose.push(name);
    saveGrid();
  }
  async function post(path, amount) {
    const headers = { "content-type": "application/json" };
    const request = { method: "POST", headers, body: JSON.stringify({ customer: "ann", amount }) };
    const answer = await fetch(`http://127.0.0.1:${web.attrs.port}/${path}`, request);
    const { total, code } = await answer.json();
    return total ?? code;
  }

  await test.step("ovid check names an error once, though three modules import it", async () => {
    edit("agent.ts", "output: usage", "outpu: usage");
    const { stderr } = await run("check", "--run-plugins");
    assertEquals(stderr.match(/Cannot \w+/g), ["Cannot define"]);
    edit("agent.ts", "outpu: usage", "output: usage");
  });

  edit("agent.ts", "10_000", "3_600_000");
  saveGrid();
  await using boxes = new Running(["box", workspace.file("grid.json"), "--watch"]);
  /** Acts, and returns the log from then on, once that has `count` times these words. */
  async function logs(words, count, act) {
    const { length } = boxes.stderr;
    act();
    await eventually(words, () => boxes.stderr.slice(length).split(words).length > count, 60_000);
    return boxes.stderr.slice(length);
  }
  const restarts = (count, act) => logs(/ up, seed|listens at/, count + 1, act);
  const schemas = ["total: z.int().default(0)", 'total: z.string().default("")'];
  await restarts(1, () => {});
  assertEquals([await post("meter/add", 2), await post("meter/add", 2000)], [2, "invalid"]);

  await test.step("an added request logs one line, and serves gateways and clients", async () => {
    const added = read("agent.ts")
      .replace("requests: {", "$& ping: { input: z.object({ customer }), output: usage },")
      .replace(" on: {", "$& ping: ({ durable }) => durable,");
    assertMatch(await logs("reloaded", 1, () => write("agent.ts", added)), /^.* for meter\n$/);
    assertEquals(await post("meter/ping"), 2);
    const ping = '{"type":"ping","customer":"ann"}';
    assertMatch((await run("send", "grid.json", "meter", ping, "--key=a")).stdout, /"total":2/);
  });
  await test.step("a save that makes entities unreadable says so", async () => {
    await logs("meter cannot read 1 of 1", 1, () => edit("agent.ts", ...schemas));
    await logs("reloaded", 1, () => edit("agent.ts", ...schemas.toReversed()));
  });
  await test.step("an added agent starts, also if its file comes last", async () => {
    await logs("the grid goes on as it was", 1, () => addAgent("second"));
    await restarts(1, () => write("other.ts", read("agent.ts").replace('"meter"', '"other"')));
    assertEquals([await post("second/add", 7), await post("meter/get")], [7, 2]);
  });
  await test.step("one edit and ovid apply take the data to three boxes", async () => {
    delete meter.box;
    meter.boxes = JSON.parse(onFreePorts('["127.0.0.1:5101", "127.0.0.1:5102", "127.0.0.1:5103"]'));
    await logs("run ovid apply", 1, saveGrid);
    assertEquals((await run("apply", "grid.json", "--yes", "--rehearse=0")).code, 0);
    await logs("the grid goes on as it was", 1, () => edit("agent.ts", "max(1000)", "max(5000"));
    assertEquals(await post("meter/add", 1), 3);
    await restarts(4, () => edit("agent.ts", "max(5000", "max(5000)"));
    assertEquals(await post("meter/add", 2000), 2003);
  });
  await test.step("an added agent with replicas starts", async () => {
    await restarts(4, () => addAgent("third"));
    assertEquals(await post("third/add", 8), 8);
    await logs("third cannot read 1 of 1", 1, () => edit("other.ts", ...schemas));
  });
  await test.step("boxes that fail start again with the next edit", async () => {
    const mail =
      "activities: { mail: { input: z.null(), output: z.null() },$1onResult: { mail() {},";
    await logs(/with your next edit|listens at/, 4, () => {
      edit("other.ts", ...schemas.toReversed());
      edit("agent.ts", /activities: \{(.*)onResult: \{/s, mail);
    });
    await restarts(4, () => edit("activities.ts", "default {", "$& mail: async () => null,"));
    assertEquals(await post("meter/add", 1), 2004);
  });
  assertNotMatch(boxes.stderr, /cannot reload/);
  boxes.kill("SIGINT");
  assertEquals((await boxes.end()).code, 130);

  await test.step("an agent that was added while the grid was stopped starts", async () => {
    addAgent("fourth");
    await using later = new Running(["box", workspace.file("grid.json")]);
    await eventually("all boxes", () => later.stderr.split(/ up, seed|listens at/).length > 5);
    assertEquals([await post("fourth/add", 9), await post("meter/get")], [9, 2004]);
    later.kill("SIGINT");
    await later.end();
  });
  await test.step("replicas that have all lost their data do not begin, also at their second start", async () => {
    const data = workspace.file(".ovid/grid");
    for (const { name } of [...Deno.readDirSync(data)].filter(({ name }) => /_\d+$/.test(name))) {
      Deno.removeSync(`${data}/${name}`, { recursive: true });
      Deno.mkdirSync(`${data}/${name}`);
    }
    for (const start of ["first", "second"]) {
      await using lost = new Running(["box", workspace.file("grid.json")]);
      assertEquals((await lost.end()).code, 2, `at the ${start} start: ${lost.stderr}`);
    }
  });
});
