// What 5,000 open streams of the device `http` cost a box, and whether it serves other requests meanwhile.
// It checks that each stream gets every event, of 100 bytes. The memory is that of the box, without the system's buffers.
// `deno run -A tests/bench/streams.ts`, after `deno task compile`

import { assertEquals } from "@std/assert";
import { fromFileUrl, join } from "@std/path";
import { pause } from "../../transport/pause.ts";
import { freePorts, Running, Workspace } from "../e2e/shared/support.ts";
import { eventually } from "../eventually.ts";
import { countProcessorTime, memoryOf } from "./peers/usage.ts";

const streams = 5000;
const events = 20;

const source = `import { defineAgent } from "ovid";
export default defineAgent({
  type: "radio",
  protocol: {},
  devices: ["http"],
  init: () => ({ open: new Set() }),
  start: (_, ctx) => ctx.output("http", { type: "listen", hostname: "127.0.0.1", port: 0 }),
  on: {},
  onDevice: {
    http({ open }, { type, id, method, path, body }, ctx) {
      if (type === "closed") open.delete(id);
      if (type !== "request") return;
      const head = { id, status: 200, contentType: "text/event-stream" };
      if (path === "/events") return open.add(id), ctx.output("http", { type: "begin", ...head });
      if (method === "POST") for (const id of open) ctx.output("http", { type: "chunk", id, text: body });
      ctx.output("http", { type: "respond", ...head, body: String(open.size) });
    },
  },
});`;

const buffer = new Uint8Array(4096);

async function readUntil(connection: Deno.Conn, last: string): Promise<void> {
  for (let text = ""; !text.endsWith(last);) {
    const count = await connection.read(buffer);
    if (count === null) throw new Error(`A stream has ended with ${JSON.stringify(text)}`);
    text += new TextDecoder().decode(buffer.subarray(0, count));
  }
}

using workspace = new Workspace();
const address = `127.0.0.1:${freePorts(1)[0]}`;
const grid = { agents: { radio: { type: "./radio.ts", box: address } } };
Deno.writeTextFileSync(join(workspace.path, "radio.ts"), source);
Deno.writeTextFileSync(join(workspace.path, "grid.json"), JSON.stringify(grid));
await using box = new Running([], {
  command: fromFileUrl(import.meta.resolve("../../dist/ovid")),
  line: ["box", "grid.json", address],
  cwd: workspace.path,
});
const port = Number(
  await eventually("its port", () => /http\.listening \S+:(\d+)/.exec(box.stderr)?.[1]),
);
const ask = async (init?: RequestInit) =>
  Number(await (await fetch(`http://127.0.0.1:${port}`, init)).text());
const pids = [box.process.pid];

await ask();
const memoryBefore = memoryOf(pids);
const connections = await Promise.all(Array.from({ length: streams }, async () => {
  const connection = await Deno.connect({ hostname: "127.0.0.1", port });
  await connection.write(
    new TextEncoder().encode("GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n"),
  );
  return connection;
}));
for (const connection of connections) await readUntil(connection, "\r\n\r\n");
await pause(2000);
console.log(
  `memory of a stream: ${(1000 * (memoryOf(pids) - memoryBefore) / streams).toFixed(1)} kB`,
);

const idle = countProcessorTime(pids);
await pause(3000);
console.log(`processor time while all are idle: ${idle().toFixed(1)} ms a second`);

const waits = [];
for (let count = 0; count < 101; count++) {
  const began = performance.now();
  assertEquals(await ask(), streams);
  waits.push(performance.now() - began);
}
console.log(
  `median time of a request meanwhile: ${waits.sort((a, b) => a - b)[50]?.toFixed(2)} ms`,
);

const [busy, began] = [countProcessorTime(pids), performance.now()];
for (let count = 0; count < events; count++) {
  const body = `data: ${String(count).padStart(100, "x")}\n\n`;
  assertEquals(await ask({ method: "POST", body }), streams);
  for (const connection of connections) await readUntil(connection, `${body}\r\n`);
}
const spentMs = busy() * (performance.now() - began) / 1000;
console.log(`processor time of one event for all: ${(spentMs / events).toFixed(1)} ms`);

for (const connection of connections) connection.close();
await eventually("the agent knows that all have gone", async () => await ask() === 0);
