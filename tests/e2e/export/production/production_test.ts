// docs/operations/production.md, for a new service whose activity writes to a real PostgreSQL. The steps of the Dockerfile and of
// each supervisor run as processes: Docker, Kubernetes and systemd themselves take no part.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { buildExecutable } from "../../../binary/executable.ts";
import { eventually } from "../../../eventually.ts";
import { freePorts, onFreePorts, projectPath, Running, Workspace } from "../../shared/support.ts";
import { buildImage } from "./image.ts";
import { hasPostgres, password, Postgres } from "./postgres.ts";
import { fine, ownFolder, start, Supervised } from "./processes.ts";
import { type Reader, readers, Site, type Unit } from "./supervisors.ts";

const token = "token-of-the-gateway";

const manual = Deno.readTextFileSync(projectPath("docs/operations/secure.md"));

const activities = `
import pg from "pg";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
await pool.query("select 1");
export default {
  async charge({ amount }, { idempotencyKey }) {
    const row = [process.env.SYSTEM, idempotencyKey, amount];
    await pool.query("insert into charges values ($1, $2, $3) on conflict do nothing", row);
    return idempotencyKey;
  },
};`;

const nodeTest = `
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { startGrid } from "ovid/grid";
const grid = await startGrid("grid.json", { env: { SYSTEM: "node" } });
const shop = grid.client("shop", { deadlineMs: 60_000 });
await grid.kill("127.0.0.1:5101");
assert.equal((await shop.ask({ type: "add", customer: "ann", amount: 2 })).total, 2);
await Promise.all(grid.boxes.map(grid.restart));
const headers = { authorization: "Bearer ${token}", "content-type": "application/json" };
const answer = await fetch(grid.url() + "/shop/get", { method: "POST", headers, body: '{"customer":"ann"}' });
assert.equal((await answer.json()).total, 2);
await grid.stop();
assert.deepEqual([grid.folder, ".ovid"].filter(existsSync), []);`;

async function writeProject(cwd: string, database: Postgres): Promise<void> {
  // The executable carries the npm package.
  using cache = new Workspace();
  const command = Deno.env.get("OVID_BINARY") ?? (await buildExecutable()).path;
  const made = new Running([], {
    command,
    line: ["new", "service", cwd],
    env: { OVID_CACHE: cache.path },
  });
  assertEquals((await made.end()).code, 0, made.stderr);
  const write = (name: string, text: string) => Deno.writeTextFileSync(join(cwd, name), text);
  const edit = (name: string, from: string, to: string) =>
    write(name, Deno.readTextFileSync(join(cwd, name)).replace(from, to));
  write("activities.ts", activities);
  write("real.mjs", nodeTest);
  write(".env", `DATABASE_URL=${database.url}\nTOKEN=${token}\n`);
  edit("agent.ts", "10_000", "1");
  edit(
    "grid.json",
    '"box": "127.0.0.1:5100"',
    '"boxes": ["127.0.0.1:5101", "127.0.0.1:5102", "127.0.0.1:5103"]',
  );
  edit("grid.json", '"expose"', '"token": { "env": "TOKEN" }, "expose"');
  const line = ["install", "--package-lock-only", "--prefer-offline", "--no-audit", "pg@8.23.1"];
  const npm = new Running([], { command: "npm", line, cwd });
  assertEquals((await npm.end()).code, 0, npm.stderr);
}

/** Gives a site the project, with the packages that `npm ci` has installed. */
async function checkOut(source: string, { project, image }: Site): Promise<void> {
  await fine(["cp", "-r", source, project], { cwd: source });
  await fine(["cp", "-al", join(image.root, "app/node_modules"), project], { cwd: source });
}

/** Calls a gateway with the certificate of `app` in the project at `cwd`. */
async function call(
  cwd: string,
  port: number,
  path: string,
  init?: RequestInit,
): Promise<number | undefined> {
  const read = (name: string) => Deno.readTextFileSync(join(cwd, "keys", name));
  using client = Deno.createHttpClient({
    caCerts: [read("ca.crt")],
    cert: read("app.crt"),
    key: read("app.key"),
  });
  const answer = await fetch(`https://localhost:${port}${path}`, { ...init, client }).catch(() =>
    undefined
  );
  await answer?.body?.cancel();
  return answer?.status;
}

async function add(cwd: string, port: number, amount: number): Promise<void> {
  await eventually("the gateway is healthy", async () => await call(cwd, port, "/health") === 200);
  const request = { method: "POST", body: JSON.stringify({ customer: "ann", amount }) };
  assertEquals(await call(cwd, port, "/shop/add", request), 401);
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  assertEquals(await call(cwd, port, "/shop/add", { ...request, headers }), 200);
}

const logOf = (boxes: Map<string, Supervised>) =>
  [...boxes].flatMap(([name, { lives }]) => lives.map((life) => `${name}:\n${life.stderr}`)).join(
    "",
  );

async function ship(
  [system, read]: [string, Reader],
  { site, database, boxes }: { site: Site; database: Postgres; boxes: Map<string, Supervised> },
): Promise<void> {
  const [cwd, file] = [site.project, join(site.project, "grid.json")];
  const [security] = /^"security".*/m.exec(manual) ?? [];
  const grid = JSON.parse(
    onFreePorts(Deno.readTextFileSync(file)).replace('"agents"', `${security} "agents"`),
  );
  const { web, shop } = grid.agents;
  Deno.writeTextFileSync(join(cwd, ".env"), `SYSTEM=${system}\n`, { append: true });
  async function deploy(...flags: string[]): Promise<Map<string, Unit>> {
    Deno.writeTextFileSync(file, JSON.stringify(grid));
    const place = { cwd, env: { HOME: cwd } };
    for (const [line] of manual.matchAll(/(?<=^npx --no -- ovid )keys .*/gm)) {
      await fine([site.ovid, ...line.split(" ")], place);
    }
    await fine([site.ovid, "export", system, "grid.json", "--out=out.yaml", ...flags], place);
    const units = await read(Deno.readTextFileSync(join(cwd, "out.yaml")), site);
    for (const [name, unit] of units) {
      if (["init", "apply", "release"].includes(name) || boxes.has(name)) continue;
      boxes.set(name, new Supervised(() => start(unit.command, unit), unit.final));
    }
    return units;
  }
  const sum = `select sum(amount) from charges where system = '${system}'`;
  const charged = (total: number) =>
    eventually(`${total} is charged`, async () => await database.query(sum) === `${total}`);

  await database.stop();
  const init = (await deploy()).get("init");
  await eventually("a box misses the database", () => logOf(boxes).includes("ECONNREFUSED"));
  assertEquals(
    await eventually("the gateway is up", () => call(cwd, web.attrs.port, "/health")),
    503,
  );
  await database.start();
  // The units of systemd are on loopback, and have the default folder.
  assertEquals(init === undefined, system === "systemd");
  if (init !== undefined) await fine(init.command, init);
  await add(cwd, web.attrs.port, 1);
  await charged(1);

  await database.stop();
  await add(cwd, web.attrs.port, 2);
  await database.start();
  await charged(3);

  // A new box takes the place of a replica, and gets a second gateway.
  const [port = 0, other] = freePorts(2);
  shop.boxes[0] = `127.0.0.1:${other}`;
  grid.agents.second = { ...web, box: shop.boxes[0], attrs: { ...web.attrs, port } };
  const { apply, ...all } = Object.fromEntries(
    await deploy(...system === "systemd" ? [] : ["--change"]),
  );
  for (const [, unit] of Object.entries(all).filter(([name]) => boxes.has(name)).slice(-1)) {
    const isReady = async () => (await start(unit.probe, unit).end()).success;
    await eventually("a probe succeeds", isReady);
  }
  assert(apply !== undefined);
  await fine([...new Set([...apply.command, "--yes", "--rehearse=0"])], apply);
  await add(cwd, port, 4);
  await charged(7);
  assertEquals(site.tags.size, system === "systemd" ? 0 : 1);
}

async function assertSecretsStay({ project }: Site, log: string): Promise<void> {
  assertStringIncludes(log, "listens at");
  assert(!log.includes(token) && !log.includes(password));
  const flags = ["-rlF", "--exclude-dir=node_modules", "--exclude=real.mjs"];
  const found = await fine(["grep", ...flags, "-e", token, "-e", password, ".."], { cwd: project });
  assertEquals(found, "../shop/.env\n");
}

Deno.test({
  name: "a new service with pg ships by each export (needs postgres)",
  ignore: !hasPostgres,
  async fn(test) {
    using workspace = new Workspace();
    Deno.chmodSync(workspace.path, 0o755);
    await using database = new Postgres(ownFolder(workspace.file("database")));
    const source = workspace.file("shop");
    await Promise.all([writeProject(source, database), database.create()]);
    const image = await buildImage(source, workspace.file("image"));
    await database.start();
    await database.query(
      "create table charges (system text, id text, amount int, unique (system, id))",
    );

    await test.step("startGrid() runs it from Node, with its .env", async () => {
      const site = new Site(workspace.file("laptop"), image);
      await checkOut(source, site);
      await fine(["node", "real.mjs"], { cwd: site.project, env: { HOME: site.project } });
    });
    for (const [system, read] of Object.entries(readers)) {
      await test.step(`${system}: a late database, its restart, and a change`, async () => {
        const [site, boxes] = [
          new Site(workspace.file(system), image),
          new Map<string, Supervised>(),
        ];
        await checkOut(source, site);
        try {
          await ship([system, read], { site, database, boxes });
        } catch (error) {
          console.error(logOf(boxes));
          throw error;
        } finally {
          await Promise.all(boxes.values().map((box) => box.stop("SIGKILL")));
        }
        await assertSecretsStay(site, logOf(boxes));
      });
    }
  },
});
