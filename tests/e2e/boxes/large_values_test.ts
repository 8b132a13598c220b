// Values just below the limit on real boxes: as a request, an answer, a question, a signal, and the
// input and result of an activity and of a run. `assertEquals` would print megabytes of them.

import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { fromFileUrl } from "@std/path";
import { AgentClient, OperationError } from "../../../client/mod.ts";
import { valueBytesMax } from "../../../core/data/lengths.ts";
import { readFiles, writeFiles } from "../../releases/data_archive.ts";
import { deadlineMs, type Site, siteTest } from "../shared/apply_support.ts";
import { agentsAt, largeTexts, startRuns } from "./large_values.ts";
import { freePorts, ovid } from "../shared/support.ts";

const project = fromFileUrl(new URL("large_values", import.meta.url));

async function startGrid(site: Site, agents: object): Promise<void> {
  writeFiles(site.workspace.path, readFiles(project));
  await site.start(site.write("grid", agents), site.boxes, "--new");
}

const clientOf = (site: Site, agent: string) =>
  site.adopt(new AgentClient({ agent, boxes: site.boxes, deadlineMs }));

for (const consensus of ["vr", "paxos"]) {
  const name = `4 MiB survive failovers, a lost disk, new shards and a restore, with ${consensus}`;
  siteTest(name, 3, async (site, ...boxes) => {
    await startGrid(site, agentsAt({ boxes, consensus }));
    const [runs, texts] = [clientOf(site, "runs"), clientOf(site, "texts")];
    const verify = async (event: string) => {
      for (const [key, text] of largeTexts) {
        assert((await texts.ask({ type: "get", key })).text === text, `${key} after ${event}`);
      }
    };
    await startRuns(runs, texts);

    // Each box loses its disk in turn, so a leader fails, and only copied data remain.
    for (const box of boxes) {
      await site.whole();
      await site.kill(box);
      await verify(`the end of ${box}`);
      await site.loseDisk(box);
      await site.start(site.grid, [box]);
    }
    await site.whole();

    const next = site.write("next", agentsAt({ boxes, consensus, shard: { by: "key", into: 2 } }));
    await site.fine("apply", site.grid, next, "--yes");
    Deno.copyFileSync(next, site.grid);
    await verify("a change of shards");

    await site.fine("backup", site.grid, "backup");
    await site.stopAll("SIGKILL");
    for (const box of boxes) await site.loseDisk(box);
    await site.fine("restore", site.grid, "backup");
    await site.start(site.grid, boxes);
    await verify("a restore");

    const { entities } = await texts.list({ limit: largeTexts.length, ask: { type: "get" } });
    const dump = await site.fine("dump", site.grid, "texts");
    for (const [index, [key, text]] of largeTexts.entries()) {
      assert(entities[index].answer.text === text, `${key} in a list`);
      assert(dump.includes(JSON.stringify(text)), `${key} in a dump`);
      await runs.ask({ type: "end", key, prefix: text });
      assert((await runs.ask({ type: "result", key })).output === text, `the output of ${key}`);
    }
  });
}

siteTest("a gateway, a client and ovid send have the same limit", 2, async (site, a, b) => {
  const [port, lowPort] = freePorts(2);
  const gateway = (attrs) => ({ type: "gateway", box: b, attrs: { expose: ["texts"], ...attrs } });
  await startGrid(site, {
    texts: { type: "./texts.ts", box: a },
    sandboxed: { type: "./texts.ts", box: a, sandbox: true },
    web: gateway({ port, timeoutMs: 50_000 }),
    low: gateway({ port: lowPort, bodyBytesMax: 100 }),
  });
  await site.whole();
  const put = (text: string) => ({ type: "put", key: "k", text });
  const post = async (text: string, to = port) => {
    const response = await fetch(`http://127.0.0.1:${to}/texts/put`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(put(text)),
    });
    return { status: response.status, ...await response.json() };
  };
  const send = (text: string) =>
    ovid(["send", site.grid, "texts", "-", "--timeout", `${deadlineMs}`], {
      stdin: JSON.stringify(put(text)),
    });
  const sandboxed = clientOf(site, "sandboxed");
  for (const [key, text] of largeTexts) {
    assert((await post(text)).text === text, `${key} by HTTP`);
    assert((await send(text)).stdout.includes(JSON.stringify(text)), `${key} by ovid send`);
    assert((await sandboxed.ask(put(text))).text === text, `${key} in a sandbox`);
  }

  const large = "x".repeat(valueBytesMax);
  const why = "too large: it has 4194338 bytes of JSON, expected at most 4194304";
  await assertRejects(() => sandboxed.ask(put(large)), OperationError, why);
  assertStringIncludes((await send(large)).stderr, why);
  assertEquals((await post(large)).status, 413);
  assertStringIncludes(
    (await post("x".repeat(67), lowPort)).error,
    "101 bytes, expected at most 100",
  );
});
