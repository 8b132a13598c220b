// Fills the disks of real boxes. full_disk_test.ts runs it in a mount namespace, where each box gets a small tmpfs.
// Usage: full_disk_trial.ts FOLDER BOXES BYTES_OF_AN_ENTITY

import { assert, assertEquals, assertMatch } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, Running } from "../shared/support.ts";

const [cwd, count, bytes] = [Deno.args[0], Number(Deno.args[1]), Number(Deno.args[2])];
const [port, ...ports] = freePorts(count + 1);
const boxes = ports.map((each) => `127.0.0.1:${each}`);
const disks = ports.map((each) => `${cwd}/${each}`);
const run = (command: string, ...args: string[]) =>
  new Deno.Command(command, { args }).outputSync();
for (const disk of disks) {
  Deno.mkdirSync(disk);
  assert(run("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", disk).success);
}
Deno.writeTextFileSync(
  `${cwd}/note.ts`,
  `import { defineAgent } from "ovid";
  import { z } from "zod";
  const note = z.object({ key: z.string(), text: z.string().default("") });
  export default defineAgent({
    type: "note", keyedBy: "key", unknownFields: "drop",
    protocol: { put: note, drop: note, get: note, has: z.object({ length: z.int() }) },
    requests: { put: "has", drop: "has" }, queries: { get: "has" },
    durable: z.object({ text: z.string().default("") }),
    on: {
      put(_, { text }, ctx) { ctx.update({ text }); ctx.answer({ type: "has", length: text.length }); },
      drop(_, __, ctx) { ctx.delete(); ctx.answer({ type: "has", length: 0 }); },
      get: ({ durable }, _, ctx) => ctx.answer({ type: "has", length: durable.text.length }),
    },
  });`,
);
Deno.writeTextFileSync(
  `${cwd}/grid.json`,
  JSON.stringify({
    notes: { type: "./note.ts", ...count === 1 ? { box: boxes[0] } : { boxes } },
    web: { type: "gateway", box: boxes[0], attrs: { port, expose: ["notes"] } },
  }),
);

async function ask(type: string, key: string) {
  const body = JSON.stringify({ key, text: type === "put" ? "x".repeat(bytes) : "" });
  const init = { method: "POST", headers: { "Content-Type": "application/json" }, body };
  const response = await fetch(`http://127.0.0.1:${port}/notes/${type}`, init).catch(() => {});
  return { status: response?.status, ...await response?.json() };
}

const answers = (status: number, type: string, key: string) =>
  eventually(
    `${type} ${key} gets ${status}`,
    async () => (await ask(type, key)).status === status,
    30_000,
  );
const inParallel = (work: () => Promise<void>) =>
  Promise.all(Array.from({ length: bytes < 10_000 ? 32 : 4 }, work));

const running: Running[] = [];
async function restart(): Promise<void> {
  const isFirst = running.length === 0;
  for (const box of running) await box[Symbol.asyncDispose]();
  running.push(
    ...boxes.map((box, at) =>
      new Running([
        "box",
        "grid.json",
        box,
        "--data",
        `${disks[at]}/data`,
        ...isFirst ? ["--new"] : [],
      ], { cwd })
    ),
  );
  await Promise.all(running.slice(-count).map((box) => box.up()));
  await answers(200, "get", "any");
}

/** Stores entities until one is refused, and returns the keys of the others. */
async function fill(): Promise<string[]> {
  const keys: string[] = [];
  let next = 0;
  await inParallel(async () => {
    for (;;) {
      const key = String(Math.imul(next++, 2654435761));
      const { status, code, certain } = await ask("put", key);
      if (status !== 200) {
        assertEquals([status, code, certain], [507, "diskFull", true]);
        return assertEquals((await ask("get", key)).length, 0);
      }
      keys.push(key);
    }
  });
  return keys;
}

function takeAllRoom(): void {
  for (const disk of disks) run("sh", "-c", 'cat /dev/zero >> "$0"', `${disk}/foreign`);
}

try {
  await restart();
  const keys = await fill();
  console.log(`stored ${keys.length}`);
  assertMatch(
    running.map(({ stderr }) => stderr).join(),
    /the disk is nearly full[^]*the disk is full/,
  );
  await inParallel(async () => {
    for (let key; (key = keys.pop());) assertEquals((await ask("drop", key)).status, 200);
  });
  await answers(200, "put", "kept");

  console.log("another program takes the last byte");
  takeAllRoom();
  let tries = 0;
  await eventually("a refusal", async () => (await ask("put", `${tries++}`)).status === 507);
  await restart();
  assertEquals((await ask("get", "kept")).length, bytes);
  await eventually("the status says that the disk is full", async () => {
    // The boxes may still be giving back the room of the deleted entities.
    takeAllRoom();
    const { stdout, stderr } = await ovid(["status", "grid.json"], { cwd });
    console.log(stdout);
    return /DATA +FREE[^]*has a disk that is full/.test(stdout + stderr);
  });
  const backup = await ovid(["backup", "grid.json", "copy"], { cwd });
  assertEquals(backup.code, 0, backup.stderr);
  for (const disk of disks) Deno.removeSync(`${disk}/foreign`);
  await answers(200, "put", "again");
  assert(running.every(({ stderr }) => !stderr.includes("must end")));
} finally {
  for (const box of running) await box[Symbol.asyncDispose]();
  console.log(running.map(({ stderr }) => stderr).join("\n"));
}
