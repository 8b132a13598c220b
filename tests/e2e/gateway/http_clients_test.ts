// A gateway with the HTTP clients that people use: curl, Python, nginx, a browser, and two more EventSources.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { EventSource as NpmEventSource } from "eventsource";
import { AgentClient } from "../../../client/agent_client.ts";
import { eventually } from "../../eventually.ts";
import { findProgram } from "../../rigs/programs.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { freePorts, ovid, projectPath, Running, Workspace } from "../shared/support.ts";

const agent = `import { defineAgent } from "ovid";
import { z } from "zod";

const keyed = z.object({ key: z.union([z.string(), z.number()]) });

export default defineAgent({
  type: "till",
  keyedBy: "key",
  protocol: {
    pay: keyed.extend({ cents: z.int().default(1) }),
    wait: keyed,
    paid: keyed.extend({ total: z.int() }),
  },
  requests: { pay: "paid", wait: "paid" },
  strict: false, // "wait" is never answered.
  record: z.int(),
  durable: () => ({ total: 0 }),
  apply: (durable, cents) => void (durable.total += cents),
  on: {
    pay({ durable }, { key, cents }, ctx) {
      ctx.append(cents);
      ctx.publish({ type: "paid", key, total: durable.total });
      ctx.answer({ type: "paid", key, total: durable.total });
    },
    wait: (_state, { key }, ctx) => ctx.publish({ type: "wait", key }),
  },
});
`;

async function outputOf(program: string, ...args: string[]): Promise<string> {
  const { stdout, stderr } = await new Deno.Command(program, { args }).output();
  return new TextDecoder().decode(stdout) + new TextDecoder().decode(stderr);
}

const hasRequests = findProgram("python3") !== undefined &&
  await outputOf("python3", "-c", "import requests") === "";

async function untilServed(url: string): Promise<void> {
  const isOk = () =>
    fetch(`${url}/till/events`, { method: "HEAD" }).then(({ ok }) => ok, () => false);
  await eventually(`${url} answers`, isOk, 60_000);
}

/** A box with the till and a gateway. */
async function startTill(attrs: object = {}) {
  const workspace = new Workspace();
  const [boxPort, port] = freePorts(2);
  const [box, url, grid] = [
    `127.0.0.1:${boxPort}`,
    `http://127.0.0.1:${port}`,
    workspace.file("grid.json"),
  ];
  const web = { type: "gateway", box, attrs: { port, expose: ["till"], list: ["till"], ...attrs } };
  Deno.writeTextFileSync(
    grid,
    JSON.stringify({ agents: { till: { type: "./till.ts", box }, web } }),
  );
  let running: Running;
  const start = (code = agent) => {
    Deno.writeTextFileSync(workspace.file("till.ts"), code);
    running = new Running(["box", grid, box, "--supervised"]);
    return untilServed(url);
  };
  await start();
  return {
    workspace,
    box,
    url,
    start,
    stop: () => (running.kill("SIGTERM"), running.end()),
    send: (...args: string[]) => ovid(["send", grid, "till", ...args, "--timeout=60000"]),
    async post(type: string, body: object, more = {}) {
      const headers = { "content-type": "application/json", ...more };
      return (await fetch(`${url}/till/${type}`, {
        method: "POST",
        headers,
        body: JSON.stringify(body),
      })).json();
    },
    async [Symbol.asyncDispose]() {
      await running[Symbol.asyncDispose]();
      workspace[Symbol.dispose]();
    },
  };
}

/** Reads a stream by Deno's EventSource and by that of npm. */
function listen(url: string) {
  const readers = [new EventSource(url), new NpmEventSource(url)].map((source) => {
    const heard: string[] = [];
    source.onmessage = ({ data }: { data: string }) => heard.push(JSON.parse(data).type);
    source.addEventListener("ovid.started", () => heard.push("start"));
    return { source, heard };
  });
  const have = (type: string) => readers.every(({ heard }) => heard.includes(type));
  return {
    have,
    hear: (type: string) => eventually(`all have ${type}`, () => have(type), 30_000),
    [Symbol.dispose]: () => readers.forEach(({ source }) => source.close()),
  };
}

/** A closed EventSource of Deno keeps its connection. */
const unsanitized = { sanitizeOps: false, sanitizeResources: false };

Deno.test(
  "an EventSource outlasts a graceful stop that waits for a call",
  unsanitized,
  async () => {
    await using till = await startTill();
    using readers = listen(`${till.url}/till/events`);
    await readers.hear("start");
    const call = till.post("wait", { key: "a" });
    await readers.hear("wait");
    await Promise.all([till.stop(), call]);
    await till.start();
    await readers.hear("ovid.missed");
    await eventually("events flow again", async () => {
      await till.post("pay", { key: "a" });
      return readers.have("paid");
    });
  },
);

Deno.test("an EventSource outlasts a restart behind the proxy of the docs (needs nginx)", {
  ...unsanitized,
  ignore: findProgram("nginx") === undefined,
}, async () => {
  await using till = await startTill();
  const page = Deno.readTextFileSync(projectPath("docs/reference/http.md"));
  const locations = /```nginx\n([^`]+)/.exec(page)?.[1]?.replace("http://127.0.0.1:8080", till.url);
  const [front, log] = [`127.0.0.1:${freePorts(1)}`, till.workspace.file("error.log")];
  // As root, nginx looks up a default group that may not exist.
  const user = Deno.uid() === 0 ? "user root;" : "";
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) =>
    `${name}_temp_path ${name};`
  );
  Deno.writeTextFileSync(
    till.workspace.file("nginx.conf"),
    `${user} daemon off; master_process off; pid nginx.pid; error_log ${log}; events {}
    http { access_log off; ${folders.join(" ")} server { listen ${front}; ${locations} } }`,
  );
  const args = ["-p", till.workspace.path, "-c", "nginx.conf", "-e", log];
  await using _nginx = new Deno.Command(findProgram("nginx") ?? "", { args }).spawn();
  await untilServed(`http://${front}`);
  using readers = listen(`http://${front}/till/events`);
  await readers.hear("start");
  await till.stop();
  await eventually(
    "both find the gateway down",
    () => Deno.readTextFileSync(log).split("connect() failed").length > 2,
  );
  await till.start();
  await readers.hear("ovid.missed");
  await till.post("pay", { key: "a" });
  await readers.hear("paid");
});

const python = `import json, requests, sys
url, key = sys.argv[1:]
events = requests.get(url + "/till/events", params={"key": "büro"}, stream=True, timeout=60)
for headers in [{"Idempotency-Key": key}, {}]:
    print(requests.post(url + "/till/pay", json={"key": "büro"}, headers=headers).json()["total"])
lines = events.iter_lines(decode_unicode=True)
print(next(json.loads(line[5:])["key"] for line in lines if "paid" in line))`;

Deno.test("keys outside ASCII are the same for all callers (needs curl, and Python's requests)", {
  ignore: !hasRequests || findProgram("curl") === undefined,
}, async () => {
  await using till = await startTill();
  const [key, first] = ['ü"là', '{"key":"büro","total":1}'];
  const curl = (...args: string[]) =>
    outputOf("curl", "-s", "--json", '{"key":"büro"}', `${till.url}/till/pay`, ...args);
  const events = `${till.url}/till/events`;
  assertMatch(
    await outputOf("curl", "-s", "--request-target", "/till/events?key=büro", events),
    /percent-encoded/,
  );
  const args = ["-sNG", "--data-urlencode", "key=büro", events];
  const reader = new Deno.Command("curl", { args, stdout: "piped" }).spawn();
  const stream = reader.stdout.pipeThrough(new TextDecoderStream()).values();
  assertMatch((await stream.next()).value ?? "", /^retry/);
  assertEquals(await curl("-H", `Idempotency-Key: ${key}`), first);
  const quoted = ["-H", `Idempotency-Key: ${JSON.stringify(key)}`];
  assertEquals(await curl(...quoted, "--request-target", `${till.url}/till/pay`), first);
  assertMatch(await curl("--request-target", "http://shop.example/till/pay"), /Host is .*shop/);
  assertEquals((await till.post("pay", { key: "büro" }, { "idempotency-key": key })).total, 1);
  const { stdout } = await till.send('\ufeff{"type":"pay","key":"büro"}', "--key", key);
  assertEquals(stdout, `paid ${first}\n`);
  assertEquals(await outputOf("python3", "-c", python, till.url, key), "1\n2\nbüro\n");
  await till.stop();
  assertMatch((await Array.fromAsync(stream)).join(""), /"büro","total":2/);
  assert((await reader.status).success);
});

Deno.test("a key gets its first answer under a stricter schema, and a rounded number is no key", async () => {
  await using till = await startTill();
  const pay = (key: string) =>
    till.post("pay", { key: "a", cents: 50 }, { "idempotency-key": key });
  const first = await pay("old");
  await till.stop();
  await using client = new AgentClient({ agent: "till", boxes: [till.box], deadlineMs: 60_000 });
  const hasty = { idempotencyKey: "old", deadlineMs: 1 };
  await assertRejects(() => client.ask({ type: "pay" }, hasty), Error, "may have happened");
  await till.start(agent.replace(".default(1)", ".max(10).default(1)"));
  assertEquals([await pay("old"), (await pay("new")).field], [first, "cents"]);
  const send = (key: string) => till.send('{"type":"pay","key":"a","cents":50}', "--key", key);
  assertEquals((await send("old")).stdout, 'paid {"key":"a","total":50}\n');
  assertMatch((await send("new")).stderr, /cents: Too big/);
  assertMatch((await till.send('{"type":"pay","key":9007199254740993}')).stderr, /as a string/);
  await assertRejects(() => client.ask({ type: "pay", key: 2 ** 53 }), Error, "as a string");
});

browserTest(
  "a page of another origin sends traceparent and credentials (needs Chromium)",
  async () => {
    await using pages = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      () => new Response("<h1>Shop</h1>", { headers: { "content-type": "text/html" } }),
    );
    const origin = `http://127.0.0.1:${pages.addr.port}`;
    await using till = await startTill({
      origins: [origin],
      allowHeaders: ["traceparent"],
      allowCredentials: true,
    });
    await withPage(origin, async (page) => {
      const outcomes = await page.evaluate(async (url: string) => {
        const source = new EventSource(`${url}/till/events`, { withCredentials: true });
        await new Promise((onopen, onerror) => Object.assign(source, { onopen, onerror }));
        const event = new Promise((resolve) => source.onmessage = ({ data }) => resolve(data));
        const pay = (header: string, key = "a") =>
          fetch(`${url}/till/pay`, {
            method: "POST",
            credentials: "include",
            headers: { "content-type": "application/json", [header]: "1" },
            body: JSON.stringify({ key }),
          }).then(({ status }) => status, () => "blocked");
        const statuses = [
          await pay("traceparent"),
          await pay("traceparent", "x".repeat(4 << 20)),
          await pay("x-other"),
        ];
        return [...statuses, statuses[0] === 200 && await event];
      }, till.url);
      assertEquals(outcomes, [200, 413, "blocked", '{"type":"paid","key":"a","total":1}']);
    });
  },
);
