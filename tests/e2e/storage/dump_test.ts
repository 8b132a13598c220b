// `ovid dump` on real boxes. tests/releases/dump_test.ts has old and damaged data.

import { assertEquals, assertMatch, assertNotMatch } from "@std/assert";
import { join } from "@std/path";
import { DatabaseSync } from "node:sqlite";
import { journalsIn } from "../../../admin/offline/journals.ts";
import { backupGrid } from "../../../box/mod.ts";
import { AgentClient } from "../../../client/mod.ts";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, ovidCommand, Running, Workspace } from "../shared/support.ts";

const isLinux = Deno.build.os === "linux";

const note = `
import { defineAgent } from "ovid";
import { z } from "zod";
console.log("note.ts is loaded");
export default defineAgent({
  type: "note",
  keyedBy: "key",
  unknownFields: "drop",
  protocol: { put: z.object({ key: z.string(), text: z.string() }), saved: z.object({}) },
  requests: { put: "saved" },
  durable: z.object({ text: z.string().default("") }),
  on: {
    put(_, { text }, ctx) {
      if (text === "") ctx.delete();
      else ctx.update({ text });
      ctx.answer({ type: "saved" });
    },
  },
});`;

const boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
const type = "./note.ts";
const placed = {
  single: { type, box: boxes[1] },
  paxos: { type, boxes, consensus: "paxos" },
  sharded: { type, boxes, shard: { by: "key", into: 3 } },
};

/** Together they are far longer than the buffer of a pipe. */
const notes = new Map(
  ["", 'a\n"\u009b\u2028\ud800', ...Array.from({ length: 60 }, (_, at) => `k${at}`)]
    .map((key) => [`n${key}`, key.padEnd(10_000, ".")]),
);

function textsIn(stdout: string): Map<string, string> {
  const lines = stdout.split("\n").slice(0, -1).map((line) => JSON.parse(line));
  const texts = new Map(lines.map(({ key, state }) => [key, state.text]));
  assertEquals(texts.size, lines.length, "each key has one line");
  return texts;
}

Deno.test(
  "ovid dump prints the entities of real boxes (needs Linux)",
  { ignore: !isLinux },
  async (test) => {
    using workspace = new Workspace();
    const [file, cwd] = [workspace.file("grid.json"), workspace.path];
    Deno.writeTextFileSync(workspace.file("note.ts"), note);
    Deno.writeTextFileSync(file, JSON.stringify({ agents: { ...placed, empty: { type, boxes } } }));
    await using stack = new AsyncDisposableStack();
    const running = boxes.map((box) => stack.use(new Running(["box", file, box, "--new"])));
    await Promise.all(running.map((box) => box.up()));
    async function put(agent: string, texts: Iterable<readonly [string, string]>): Promise<void> {
      await using client = new AgentClient({
        agent,
        boxes: agent === "single" ? [boxes[1]] : boxes,
        deadlineMs: 60_000,
      });
      for (const [key, text] of texts) await client.ask({ type: "put", key, text });
    }
    async function dump(...args: string[]): Promise<Map<string, string>> {
      const { code, stdout, stderr } = await ovid(["dump", ...args], { cwd });
      assertEquals(code, 0, stderr);
      return textsIn(stdout);
    }
    for (const agent of Object.keys(placed)) {
      await put(agent, [["gone", "x"], ...notes, [
        "gone",
        "",
      ]]);
    }

    await test.step("wrong usage is refused", async () => {
      for (
        const [args, message] of [
          [["singel"], /Did you mean single/],
          [["single", "--until", "2027-01-05T14:30:00Z"], /without --data/],
          [["single", "--data", ".ovid/grid"], /a box is running/],
        ] as const
      ) {
        const { code, stdout, stderr } = await ovid(["dump", file, ...args], { cwd });
        assertEquals([code, stdout], [2, ""]);
        assertMatch(stderr, message);
      }
    });

    await test.step("a closed pipe or a signal ends it quietly, and removes its private copy", async () => {
      for (const expected of [0, 143]) {
        using temporary = new Workspace();
        const copies = () =>
          [...Deno.readDirSync(temporary.path)].filter(({ name }) => name.startsWith("ovid-dump-"));
        const { command, args } = ovidCommand(["dump", file, "single"]);
        const env = { TMPDIR: temporary.path };
        await using child = new Deno.Command(command, {
          args,
          env,
          stdout: "piped",
          stderr: "piped",
        }).spawn();
        const reader = child.stdout.getReader();
        await reader.read();
        assertEquals(
          copies().map(({ name }) => Number(Deno.statSync(temporary.file(name)).mode) & 0o777),
          [0o700],
        );
        if (expected === 0) await reader.cancel();
        else child.kill("SIGTERM");
        assertEquals([(await child.status).code, copies()], [expected, []]);
        assertNotMatch(await child.stderr.text(), /ovid:|error/i);
        await reader.cancel();
      }
    });

    await test.step("a majority is enough, however the agent is placed", async () => {
      await running[0][Symbol.asyncDispose]();
      for (const agent of Object.keys(placed)) assertEquals(await dump(file, agent), notes, agent);
      assertEquals(await dump(file, "empty"), new Map());
    });

    const later = new Map([...notes, ["late", "x"]]);
    const moved = JSON.stringify({ agents: { sharded: { type, box: "127.0.0.1:1" } } });
    Deno.writeTextFileSync(workspace.file("moved.json"), moved);

    await test.step("--until chooses a point, and the grid file may place the agent elsewhere", async () => {
      const [points, stop] = [[] as Date[], new AbortController()];
      const options = {
        everyMs: 100,
        signal: stop.signal,
        onPoint: (time: Date) => void points.push(time),
      };
      const backup = backupGrid(file, workspace.file("backup"), options);
      try {
        await eventually("a point", () => points.length > 0, 60_000);
        await put("sharded", [["late", "x"]]);
        const { length } = points;
        await eventually("a later point", () => points.length > length + 1, 60_000);
      } finally {
        stop.abort();
        await backup;
      }
      const args = ["moved.json", "sharded", "--data", "backup"];
      assertEquals(await dump(...args, "--until", points[0].toISOString()), notes);
      assertEquals(await dump(...args), later);
    });

    await test.step("the data of killed boxes have the write that one of them has missed", async () => {
      await stack.disposeAsync();
      assertEquals(await dump(file, "sharded", "--data", ".ovid/grid"), later);
    });

    await test.step("the data of a box count until its new boxes have taken them", async () => {
      const grown = { agents: { single: { ...placed.single, boxes } } };
      Deno.writeTextFileSync(workspace.file("grown.json"), JSON.stringify(grown));
      assertEquals(await dump("grown.json", "single", "--data", ".ovid/grid"), notes);
    });

    await test.step("an entity whose upgrade throws is named, and the exit code is 1", async () => {
      const upgrade =
        `version: 2, upgrade(old) { if (old.text === "x") throw new Error("too short"); return old; }, on: {`;
      Deno.writeTextFileSync(workspace.file("note.ts"), note.replace("on: {", upgrade));
      const { code, stdout, stderr } = await ovid(["dump", file, "sharded", "--data", "backup"], {
        cwd,
      });
      assertMatch(stderr, /Cannot read entity "late": .*too short/);
      assertEquals([code, textsIn(stdout)], [1, notes]);
    });
  },
);

Deno.test("ovid dump reads a store with the journal since, and names a damaged row", async (test) => {
  using workspace = new Workspace();
  const [file, cwd] = [workspace.file("grid.json"), workspace.path];
  const [box] = freePorts(1).map((port) => `127.0.0.1:${port}`);
  const withAlarm = note
    .replace("on: {", 'timers: ["due"], onTimer: { due() {} }, on: {')
    .replace("else ctx.update({ text });", '$& if (text) ctx.setAlarm("due", ctx.wallNow + 1e9);');
  Deno.writeTextFileSync(workspace.file("note.ts"), withAlarm);
  const agents = { single: { type, box }, group: { type, boxes: [box] } };
  Deno.writeTextFileSync(file, JSON.stringify({ agents }));
  await using first = new Running(["box", file, box, "--new"]);
  await first.up();
  const expected = new Map<string, string>();
  async function put(keys: readonly string[], text: string): Promise<void> {
    for (const agent of Object.keys(agents)) {
      await using client = new AgentClient({ agent, boxes: [box], deadlineMs: 60_000 });
      await Promise.all(
        keys.map((key) => client.ask({ type: "put", key, text }, { idempotencyKey: `=${text}` })),
      );
    }
    for (const key of keys) text === "" ? expected.delete(key) : expected.set(key, text);
  }
  async function compact(): Promise<void> {
    const { code, stderr } = await ovid(["compact", file], { cwd });
    assertEquals(code, 0, stderr);
  }
  const keys = Array.from({ length: 300 }, (_, at) => `k${at}`);
  await put(keys, "first".padEnd(200, "."));
  await compact();

  await test.step("the records apply without the store's idempotency keys and alarms", async () => {
    await put([...keys.slice(0, 50), "new"], "second");
    await put(keys.slice(40, 60), "");
    for (const agent of Object.keys(agents)) {
      const { code, stdout, stderr } = await ovid(["dump", file, agent], { cwd });
      assertEquals([code, textsIn(stdout)], [0, expected], stderr);
    }
  });

  await test.step("a damaged row is named, and the other entities are dumped", async () => {
    await compact();
    await first[Symbol.asyncDispose]();
    const [journal] = journalsIn(workspace.file(".ovid/grid"));
    for (const { name } of [...Deno.readDirSync(journal)]) {
      if (!name.endsWith(".sqlite")) continue;
      const database = new DatabaseSync(join(journal, name));
      database.exec("update entity set value = value || ' ' where key = 'k200'");
      database.close();
    }
    expected.delete("k200");
    await using second = new Running(["box", file, box]);
    await second.up();
    for (const agent of Object.keys(agents)) {
      const { code, stdout, stderr } = await ovid(["dump", file, agent], { cwd });
      assertMatch(stderr, /Cannot read entity "k200"/);
      assertEquals([code, textsIn(stdout)], [1, expected], stderr);
    }
  });
});
