// The npm package, installed by npm from the archive that the executable carries.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { eventually } from "../eventually.ts";
import { cleanUpAfter } from "./cleanup.ts";
import { archiveIn, assertWorks, importClient, installFlags } from "./npm_support.ts";
import { tryService } from "./service.ts";
import {
  binary,
  copyExample,
  fine,
  follow,
  npmEnv as env,
  npmFolder as folder,
  run,
  scratch,
  warm,
} from "./support.ts";

const holder = `
import { readFileSync } from "node:fs";
import { GobbyClient } from "ovid/client";

const { locks } = JSON.parse(readFileSync("grid.json", "utf8"));
const servers = Object.fromEntries(locks.boxes.map((box, index) => ["locks/s" + (index + 1), box]));
const [one, two] = [1, 2].map(() => new GobbyClient({ servers, deadlineMs: 60_000 }));
const lock = await one.lock("jobs");
await one.put("jobs/next", "7", { fence: lock });
console.log(await two.exclusive("jobs", () => "both", { waitMs: 0 }));
await lock.release();
console.log(await two.exclusive("jobs", ({ token }) => token > lock.token, { waitMs: 0 }));
await Promise.all([one.close(), two.close()]);
`;

const typed = `
import { GobbyClient, type GobbyLock } from "ovid/client";

export async function next(gobby: GobbyClient, lock: GobbyLock): Promise<string | undefined> {
  await gobby.put("next", "7", { fence: lock });
  // @ts-expect-error A value is text.
  await gobby.put("next", 7);
  return (await gobby.get("next"))?.value;
}
`;

const asking = `
import { AgentClient } from "ovid/client";
import type counter from "./counter.ts";

export async function add(one: AgentClient<typeof counter>, other: AgentClient<typeof counter.protocol>) {
  const first: { type: "total"; total: number } = await one.ask({ type: "add", amount: 1 });
  const second: { type: "total"; total: number } = await other.ask({ type: "get" });
  // @ts-expect-error An amount is a number.
  await one.ask({ type: "add", amount: "1" });
  // @ts-expect-error An answer is no question.
  await other.ask({ type: "total", total: 1 });
  // @ts-expect-error A total has no id.
  return [first, second, (await one.ask({ type: "get" })).id];
}
`;

const wrong = `
import { defineAgent } from "ovid";

// @ts-expect-error An agent has a type, which is text.
defineAgent({ type: 5, protocol: {}, on: {} });
`;

Deno.test({
  name: "the npm package, installed by npm alone, has the program and a client for Node",
  async fn(test) {
    await Deno.mkdir(folder);
    const carried = join(scratch, "carried");
    await fine(binary, ["new", "service", carried], { env: warm });
    const archive = archiveIn(carried);
    await fine("npm", ["install", ...installFlags, archive, "node-cron@4.6.0"]);

    await test.step("from the archive, it runs a box, writes an agent and has the client", async () => {
      await assertWorks(folder);
    });

    await tryService(test, folder);

    await test.step("it declares its systems, and has the licences of what it bundles", async () => {
      const manifest = await Deno.readTextFile(join(folder, "node_modules/ovid/package.json"));
      assertEquals(JSON.parse(manifest).os, ["linux", "darwin", "win32"]);
      const text = await Deno.readTextFile(join(folder, "node_modules/ovid/lib/licenses.txt"));
      assertStringIncludes(text, "Eclipse Public License - v 2.0");
    });

    await test.step("without its optional packages it is the client alone, and the program says so", async () => {
      const cwd = join(scratch, "client");
      await Deno.mkdir(cwd);
      await Deno.writeTextFile(join(cwd, "package.json"), "{}");
      await fine("npm", ["install", "--omit=optional", ...installFlags, archive], {
        cwd,
      });
      assertEquals((await fine("node", importClient, { cwd })).stdout, "function\n");
      const program = join(cwd, "node_modules", ".bin", "ovid");
      const { code, stderr } = await run(program, ["help"], { cwd, env });
      assertEquals(code, 126);
      assertMatch(stderr, /^ovid: Cannot find Deno.*without --omit=optional\n$/);
    });

    await test.step("the program checks the types of an agent", async () => {
      const { stdout } = await fine("npx", ["ovid", "test", "--check", "own"]);
      assertMatch(stdout, /\| \d+ passed/);
    });

    await test.step("the compiler of any project finds the types of an agent and its simulation", async () => {
      await fine("npm", ["install", ...installFlags, "typescript@6.0.3"]);
      await Deno.writeTextFile(join(folder, "own", "wrong.ts"), wrong);
      await Deno.writeTextFile(join(folder, "own", "asking.ts"), asking);
      const flags = ["--noEmit", "--strict", "--skipLibCheck", "--allowImportingTsExtensions"];
      const files = ["counter.ts", "counter_invariant.ts", "wrong.ts", "asking.ts"].map((file) =>
        `own/${file}`
      );
      await fine("npx", ["tsc", ...flags, "--module", "nodenext", ...files]);
    });

    await test.step("the client has types", async () => {
      await Deno.writeTextFile(join(folder, "typed.ts"), typed);
      await fine(Deno.execPath(), ["check", "--node-modules-dir=manual", "typed.ts"]);
    });

    await copyExample(folder, "examples", "gobby");
    // Not by npx, which does not pass signals on.
    const ovid = join(folder, "node_modules", ".bin", "ovid");
    await using _boxes = follow(ovid, ["box", "grid.json", "--new"]);

    await test.step("a Node program takes a lock", async () => {
      await Deno.writeTextFile(join(folder, "holder.mjs"), holder);
      const { stdout } = await fine("node", ["holder.mjs"]);
      assertEquals(stdout, "{ ran: false }\n{ ran: true, result: true }\n");
    });

    await test.step("two Node processes run each tick of a cron job once", async () => {
      await using one = follow("node", ["cron.mjs"]);
      await using two = follow("node", ["cron.mjs"]);
      const ticks = ({ output }: typeof one, how: string) =>
        Array.from(output.text.matchAll(new RegExp(`^(\\S+) ${how}$`, "gm")), ([, tick]) => tick);
      const ran = () => [...ticks(one, "runs"), ...ticks(two, "runs")];
      await eventually("three ticks that both know", () => {
        const elsewhere = [...ticks(one, "runs elsewhere"), ...ticks(two, "runs elsewhere")];
        return elsewhere.filter((tick) => ran().includes(tick)).length >= 3;
      });
      assertEquals(ran().length, new Set(ran()).size, one.output.text + two.output.text);
    });
  },
});

cleanUpAfter("the npm package");
