// `deno task journey ARCHIVE`: what a developer does with the npm archive, on Linux, macOS or
// Windows. It imports no package, so that it also runs under Wine, which has no network.

import assert from "node:assert/strict";
import { join, resolve } from "node:path";
import { isWindows, Program } from "./program.ts";

const ovid = join("node_modules", ".bin", "ovid");

/** Runs a command to its end, checks its exit code, and returns its output. */
async function run(line: string, cwd: string, code = 0): Promise<string> {
  await using program = new Program(line, cwd);
  assert.equal(await program.ended(), code, `Wrong exit code of "${line}":\n${program.output}`);
  return program.output;
}

function edit(file: string, from: string, to: string): void {
  const text = Deno.readTextFileSync(file);
  assert(text.includes(from), `Cannot find ${from} in ${file}`);
  Deno.writeTextFileSync(file, text.replaceAll(from, to));
}

function freeAddresses(count: number): string[] {
  using open = new DisposableStack();
  const listen = () => open.use(Deno.listen({ hostname: "127.0.0.1", port: 0 }));
  return Array.from({ length: count }, () => `127.0.0.1:${listen().addr.port}`);
}

/** Adds an amount for a customer, or without one only reads the usage. */
async function usage(service: Program, amount?: number): Promise<Record<string, number>> {
  const url = () => service.output.match(/(?<=listens at )http:[^;\s]+(?=[;\s])/g)?.at(-1);
  const post = async (path: string, fields: object) => {
    const response = await fetch(`${url()}/meter/${path}`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ customer: "ann", ...fields }),
    });
    const text = await response.text();
    assert(response.ok, `${text}\n${service.output}`);
    return JSON.parse(text);
  };
  await service.until("an answer", () => post("get", {}).then(() => true, () => false));
  return await post(amount === undefined ? "get" : "add", { amount });
}

async function createService(archive: string, folder: string): Promise<string> {
  Deno.copyFileSync(archive, join(folder, "ovid.tgz"));
  await run("npx -y --package ./ovid.tgz ovid new service meter", folder);
  const cwd = join(folder, "meter");
  await run("npm install --ignore-scripts --no-audit --no-fund --prefer-offline", cwd);
  return cwd;
}

async function testService(cwd: string): Promise<void> {
  edit(join(cwd, "agent.test.ts"), "runs: 50", "runs: 3");
  assert.match(await run("npm test", cwd), /Tests +4 passed/);
  assert.match(await run("npx --no -- ovid check grid.json --run-plugins", cwd), /meter/);
  assert.match(await run(`${ovid} sim grid.json 1 --runs 4 --jobs 2`, cwd), /hash \w+/);
}

/** Leaves a total of 32 in the backup, and of 42 in the box. */
async function develop(cwd: string): Promise<void> {
  edit(join(cwd, "agent.ts"), "10_000", "100");
  await using service = new Program("npm run dev", cwd);
  const reload = async (file: string, from: string, to: string) => {
    const seen = service.output.length;
    edit(join(cwd, file), from, to);
    await service.until(`a reload of ${file}`, () => /reloaded/.test(service.output.slice(seen)));
  };
  assert.equal((await usage(service, 2)).total, 2);
  await service.until("an activity's result", async () => (await usage(service)).charged === 2);
  await reload("activities.ts", "charging", "billing");
  await reload("agent.ts", "durable.total + amount", "durable.total + 10 * amount");
  assert.equal((await usage(service, 3)).total, 32);
  await service.until("the new activity", () => service.output.includes('billing "ann" for 30'));
  await run(`${ovid} backup grid.json saved --wait 60s`, cwd);
  assert.equal((await usage(service, 1)).total, 42);
}

async function restoreAndReplicate(cwd: string, boxes: readonly string[]): Promise<void> {
  Deno.renameSync(join(cwd, ".ovid"), join(cwd, "former"));
  await run(`${ovid} restore grid.json saved`, cwd);
  await using service = new Program(`${ovid} box grid.json`, cwd);
  assert.equal((await usage(service)).total, 32);
  const grid = JSON.parse(Deno.readTextFileSync(join(cwd, "grid.json")));
  Object.assign(grid.agents.meter, { box: undefined, boxes });
  Deno.writeTextFileSync(join(cwd, "grid.json"), JSON.stringify(grid));
  await run(`${ovid} apply grid.json --yes`, cwd);
  assert.equal((await usage(service, 1)).total, 42);
}

async function restart(cwd: string): Promise<void> {
  await using service = new Program("npm start", cwd);
  assert.equal((await usage(service)).total, 42);
}

async function gradeLab(cwd: string): Promise<void> {
  await run(`${ovid} new lab causal --agents`, cwd);
  await run(`${ovid} grade causal/tests --agents causal/solution`, cwd);
  await run(`${ovid} grade causal/tests --agents causal/skeleton`, cwd, 1);
}

async function tryUnixCommand(cwd: string): Promise<void> {
  const output = await run(`${ovid} export systemd grid.json`, cwd, isWindows ? 1 : 0);
  assert.match(output, isWindows ? /^ovid: Cannot .* on Windows.*WSL/ : /ExecStart=/);
}

const [archive, ...others] = Deno.args;
if (archive === undefined || !archive.endsWith(".tgz") || others.length > 0) {
  console.error("Usage: deno task journey ARCHIVE, with the .tgz that deno task pack writes");
  Deno.exit(2);
}
// Many home folders have a space or an accent.
const folder = Deno.realPathSync(Deno.makeTempDirSync({ prefix: "ovid journée " }));
console.log(`Working in ${folder}, which is kept after a failure`);
const cwd = await createService(resolve(Deno.env.get("INIT_CWD") ?? ".", archive), folder);
await testService(cwd);
await tryUnixCommand(cwd);
const boxes = freeAddresses(3);
edit(join(cwd, "grid.json"), "127.0.0.1:5100", `${boxes[0]}`);
edit(join(cwd, "grid.json"), '"port": 8080', '"port": 0');
await develop(cwd);
await restoreAndReplicate(cwd, boxes);
await restart(cwd);
await gradeLab(cwd);
Deno.removeSync(folder, { recursive: true });
console.log(`The journey has passed on ${Deno.build.os}`);
