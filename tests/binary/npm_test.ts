// The npm package, installed by npm in an empty folder: from its archive, and from a git URL.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join, toFileUrl } from "@std/path";
import { eventually } from "../eventually.ts";
import { cleanUpAfter } from "./cleanup.ts";
import { tryTools } from "./other_tools.ts";
import { tryService } from "./service.ts";
import {
  binary,
  copyExample,
  fine,
  follow,
  freeOffset,
  npmEnv as env,
  npmFolder as folder,
  projectPath,
  run,
  scratch,
  warm,
} from "./support.ts";

const { version } = JSON.parse(Deno.readTextFileSync(projectPath("package.json")));

const installFlags = ["--no-audit", "--no-fund", "--prefer-offline"];

/** A git URL of the project's files as they are now, in one commit: the project's own history may be shallow or missing. */
async function commitProject(): Promise<string> {
  const repository = join(scratch, "repository");
  await fine("git", ["init", "--quiet", repository]);
  // npm clones it six times, and git would compress the files anew for each clone.
  await fine("git", ["-C", repository, "config", "core.compression", "0"]);
  await fine("git", ["-C", repository, "config", "pack.window", "0"]);
  const settings = ["user.name=test", "user.email=test@example.com", "commit.gpgsign=false"];
  const git = [
    `--git-dir=${join(repository, ".git")}`,
    `--work-tree=${projectPath()}`,
    ...settings.flatMap((setting) => ["-c", setting]),
  ];
  await fine("git", [...git, "add", "--all"], { cwd: projectPath() });
  await fine("git", [...git, "commit", "--quiet", "--no-verify", "--message", "Ovid"]);
  return `git+${toFileUrl(repository)}`;
}

/** The files of the package that is installed in a folder, each with a checksum, and its manifest without scripts. */
async function installed(project: string) {
  const cwd = join(project, "node_modules", "ovid");
  const find = [".", "-type", "f", "!", "-path", "./package.json", "-exec", "cksum", "{}", "+"];
  const { stdout } = await fine("find", find, { cwd });
  const { scripts: _, ...manifest } = JSON.parse(
    await Deno.readTextFile(join(cwd, "package.json")),
  );
  // The bundler names shared modules by a hash that includes the paths of their sources, and the others import them.
  const files = stdout.trim().split("\n").map((line) =>
    line.replace(/^.* (\.\/lib\/(?:node\/|commonjs\/)?\w+\.js)$/, "$1").replace(
      /chunk_\w+/,
      "chunk",
    )
  );
  return { files: files.sort(), manifest };
}

/** What every install must give: the program, and the client for Node. */
async function assertWorks(cwd: string): Promise<void> {
  const box = ["ovid", "box", `--port-offset=${freeOffset([5000, 5001])}`];
  assertEquals((await fine("npx", box, { cwd, stdin: "put a 1\nget a\n" })).stdout, "ok\n1\n");
  await fine("npx", ["ovid", "new", "agent", "counter", "--into", "own"], { cwd });
  assertMatch((await fine("npx", ["ovid", "test", "own"], { cwd })).stdout, /\| [1-9]\d* passed/);
  assertEquals((await fine("node", importClient, { cwd })).stdout, "function\n");
}

const importClient = [
  "-e",
  'import("ovid/client").then((it) => console.log(typeof it.GobbyClient))',
];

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
    // In a clone, a new service gets the archive of `deno task pack`.
    const packed = join(scratch, "packed");
    await fine(Deno.execPath(), ["task", "--quiet", "ovid", "new", "service", packed], {
      cwd: projectPath(),
    });
    const archive = join(packed, "vendor", `ovid-${version}.tgz`);
    await fine("tar", ["-xzf", archive], { cwd: packed });
    const source = join(packed, "package");
    await fine("npm", ["install", ...installFlags, archive]);
    await fine("npm", ["install", ...installFlags, "node-cron@4.6.0"]);

    const fromArchive = await installed(folder);
    const url = await commitProject();

    await test.step("from the archive, it runs a box, writes an agent and has the client", async () => {
      await assertWorks(folder);
    });

    await tryService(test, folder);
    await tryTools(test, archive);

    await test.step("the installed package and the executable give a service the same package", async () => {
      const list = async (project: string) =>
        (await fine("tar", ["-tzf", join(project, "vendor", `ovid-${version}.tgz`)])).stdout
          .replaceAll(/(?<=[_-])[A-Z\d]{8}(?=\.js$)/gm, "").split("\n").sort();
      await fine(binary, ["new", "service", "carried"], { env: warm });
      assertEquals(await list(join(folder, "carried")), await list(packed));
      assertEquals(await list(`${folder}-moved`), await list(packed));
    });

    await test.step("from a git URL, it has the same files, and does the same", async () => {
      const cwd = join(scratch, "git");
      await Deno.mkdir(cwd);
      // The manual's line, without which npm 12 refuses both commands.
      await Deno.writeTextFile(join(cwd, ".npmrc"), "allow-git=root\n");
      await fine("npm", ["install", ...installFlags, "--prefix", cwd, url], { cwd });
      await fine("npm", ["ci", ...installFlags], { cwd });
      assertEquals(await installed(cwd), fromArchive);
      await assertWorks(cwd);
      // As after an install with --ignore-scripts.
      await Deno.remove(join(cwd, "node_modules", "ovid", "lib"), { recursive: true });
      const { code, stderr } = await run(join(cwd, "node_modules/.bin/ovid"), [], { cwd, env });
      assertEquals(code, 126);
      assertMatch(stderr, /^ovid: The package is not built: .*--ignore-scripts\n$/);
    });

    await test.step("a global install from git, which npm would leave broken, says what to add", async () => {
      const args = ["install", "--global", "--prefix", join(scratch, "global"), url];
      const { code, stderr } = await run("npm", args, { cwd: folder, env });
      assert(code !== 0);
      assertStringIncludes(stderr, "add --install-links");
    });

    await test.step("it declares its systems, and has the licences of what it bundles", async () => {
      assertEquals(fromArchive.manifest.os, ["linux", "darwin", "win32"]);
      const text = await Deno.readTextFile(join(folder, "node_modules/ovid/lib/licenses.txt"));
      assertStringIncludes(text, "Eclipse Public License - v 2.0");
    });

    await test.step("the data and the keys of examples that were run are not packed", async () => {
      for (const made of ["examples/kvs/.ovid", "examples/machines/keys"]) {
        await Deno.mkdir(join(source, made), { recursive: true });
        await Deno.writeTextFile(join(source, made, "private"), "");
      }
      const { stdout } = await fine("npm", ["pack", "--dry-run", "--json", source]);
      assertStringIncludes(stdout, "examples/kvs/grid.json");
      assertEquals(stdout.match(/.*\/private".*/g), null);
    });

    await test.step("installed as a folder, which npm only links, the program says what to do", async () => {
      const { code, stderr } = await run(join(source, "entry", "ovid.bin"), ["help"], {
        cwd: folder,
        env,
      });
      assertEquals(code, 126);
      assertMatch(stderr, /is not an installed package; give npm its git URL or the \.tgz/);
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
