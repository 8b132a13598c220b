// Tries each command and route with each right, and without the secret, against the table in docs/operations/secure.md.

import { assert, assertEquals, assertMatch } from "@std/assert";
import * as gatewayRoutes from "../../../agents/gateway/routes.ts";
import { routes as gobbyRoutes } from "../../../agents/gobby/gateway/routes.ts";
import { fileNameOf } from "../../../admin/folders.ts";
import { commands } from "../../../cli/commands.ts";
import * as httpRules from "../../../core/contract/http_rules.ts";
import * as gatewayRules from "../../../core/grid/gateway.ts";
import { rights } from "../../../transport/identity.ts";
import { eventually } from "../../eventually.ts";
import { security } from "../shared/export_support.ts";
import { freePorts, ovid, projectPath, Running, Workspace } from "../shared/support.ts";

interface Row {
  readonly needs: string;
  readonly needsSecret: boolean;
}

/** The rows by their commands and routes, such as `ovid send` and `GET /v1/*`. */
const table = new Map<string, Row>(
  Deno.readTextFileSync(projectPath("docs/operations/secure.md"))
    .matchAll(/^\|(.*)\| (read|write|control) +\| (yes|no) +\|$/gm)
    .flatMap(([, names = "", needs = "", isOpen]) =>
      names.matchAll(/`(ovid [\w -]+|[A-Z]+ \/\S+)`/g)
        .map(([, name = ""]) => [name, { needs, needsSecret: isOpen === "no" }] as const)
    ),
);

/** What follows the grid file in each command. */
const operands: Readonly<Record<string, readonly string[]>> = {
  status: [],
  trace: [],
  watch: [],
  send: ["AGENT", '{"type":"TYPE","key":"a"}'],
  entities: ["AGENT"],
  "entities --count": ["AGENT"],
  gobby: ["get", "1"],
  entity: ["AGENT", "a"],
  work: ["AGENT"],
  backup: ["saved"],
  dump: ["AGENT"],
  compact: [],
  apply: ["--yes", "--rehearse=0"],
  grid: [],
  release: [],
};

const agentCode = `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "note",
  keyedBy: "key",
  protocol: { TYPE: z.object({ key: z.string() }), done: z.object({}) },
  requests: { TYPE: "done" },
  durable: z.object({ text: z.string().default("") }),
  index: ({ text }) => ({ text }),
  on: {
    TYPE(_, __, ctx) {
      ctx.update({ text: "set" });
      ctx.answer({ type: "done" });
    },
  },
});`;

/** The paths that do not depend on an agent. The OpenAPI document has the others. */
const fixedPaths = Object.values({ ...gatewayRoutes, ...gatewayRules, ...httpRules })
  .flatMap((value) => typeof value === "string" && value.startsWith("/") ? [value] : []);

const token = "token-of-the-gateways";
const refusal = /allows it to \w+, not to|does not know the secret/;

/** One box with an agent that has `boxes`, Gobby, and a gateway for each. */
async function startSite(stack: AsyncDisposableStack, hasCertificates: boolean) {
  const workspace = stack.use(new Workspace());
  const [cwd, [port, web = 0, gobby = 0]] = [workspace.path, freePorts(3)];
  const box = `127.0.0.1:${port}`;
  const agents = {
    AGENT: { type: "./note.js", boxes: [box] },
    locks: { type: "gobby", boxes: [box] },
    web: { type: "gateway", box, attrs: { port: web, token, expose: ["AGENT"], list: ["AGENT"] } },
    keys: { type: "gobby_gateway", box, attrs: { port: gobby, token, client: "asker" } },
    asker: { type: "gobby_client", box, attrs: { servers: ["locks/s1"] } },
  };
  Deno.writeTextFileSync(workspace.file("note.js"), agentCode);
  Deno.writeTextFileSync(
    workspace.file("g.json"),
    JSON.stringify({ agents, ...hasCertificates && { security } }),
  );
  const fine = async (name: string, ...words: string[]) => {
    const { code, stdout, stderr } = await ovid([name, "g.json", ...words], { cwd });
    assertEquals(code, 0, stdout + stderr);
  };
  if (hasCertificates) await fine("keys");
  for (const right of hasCertificates ? rights : []) {
    await fine("keys", "--client", right, "--may", right);
  }
  const running = stack.use(new Running(["box", "g.json", box, "--new", "--secret"], { cwd }));
  await eventually("the box is up, or has failed", () => /up, seed|ovid: /.test(running.stderr));
  assertMatch(running.stderr, /up, seed/);
  await fine("gobby", "put", "1", "one", "--timeout=60000");
  await fine("send", ...operands["send"] ?? [], "--timeout=60000");
  return { workspace, box, web, gobby };
}

type Site = Awaited<ReturnType<typeof startSite>>;

/** Whether a command succeeds. It may fail only for lack of a right. */
async function mayRun({ workspace }: Site, name: string, identity?: string): Promise<boolean> {
  const flags = identity === undefined ? [] : ["--identity", identity];
  await using run = new Running([...name.split(" "), "g.json", ...operands[name] ?? [], ...flags], {
    cwd: workspace.path,
  });
  const said = () => run.stdout + run.stderr;
  if (name === "watch") {
    return await mayWatch(
      await eventually("the page is served", () => /http:\S+/.exec(said())?.[0]),
    );
  }
  if (name === "trace") {
    await eventually("the box answers", () => said().includes("traces") || refusal.test(said()));
    return !refusal.test(said());
  }
  const { success } = await run.end();
  if (!success) assertMatch(said(), refusal);
  return success;
}

async function mayWatch(page: string): Promise<boolean> {
  const { body } = await fetch(`${page}events`, { signal: AbortSignal.timeout(60_000) });
  let events = "";
  for await (const bytes of body ?? []) {
    events += new TextDecoder().decode(bytes);
    if (refusal.test(events)) return false;
    if (events.includes('"kind":"up"')) return true;
  }
  throw new Error(`The page was neither admitted nor refused: ${events}`);
}

/** Calls all routes of both gateways, and says of each whether the caller was let in. */
async function tryRoutes(
  { workspace, web, gobby }: Site,
  identity?: string,
): Promise<[string, boolean][]> {
  const read = (name: string) => Deno.readTextFileSync(workspace.file(`keys/${name}`));
  using client = Deno.createHttpClient(
    identity
      ? { caCerts: [read("ca.crt")], cert: read(`${identity}.crt`), key: read(`${identity}.key`) }
      : {},
  );
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const call = (port: number, method: string, path: string) =>
    fetch(`${identity ? "https" : "http"}://127.0.0.1:${port}${path}`, { client, method, headers });
  const { paths }: { paths: Record<string, object> } =
    await (await call(web, "GET", gatewayRoutes.openApiPath))
      .json();
  const routes = [
    ...fixedPaths.map((path) => [web, "GET", path] as const),
    ...Object.entries(paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => [web, method.toUpperCase(), path] as const)
    ),
    [web, "GET", "/AGENT/events"] as const,
    [gobby, "GET", gatewayRules.healthPath] as const,
    ...gobbyRoutes.entries().flatMap(([path, methods]) =>
      methods.keys().map((method) => [gobby, method, path.replace(/\/$/, "/999")] as const)
    ),
  ];
  return await Promise.all(routes.map(async ([port, method, path]) => {
    const answer = await call(port, method, path);
    const { status } = answer;
    if (status === 403) assertMatch(await answer.text(), refusal);
    else await answer.body?.cancel();
    // A call without a body may be invalid, and Gobby has no key or session 999.
    const isMissing = status === 404 && path.endsWith("/999");
    assert(
      answer.ok || isMissing || [400, 403, 503].includes(status),
      `${method} ${path}: ${status}`,
    );
    return [`${method} ${path}`, status !== 403];
  }));
}

async function assertTable(
  site: Site,
  allows: (row: Row) => boolean,
  identity?: string,
): Promise<void> {
  const found = await tryRoutes(site, identity);
  for (const name of Object.keys(operands)) {
    found.push([`ovid ${name}`, await mayRun(site, name, identity)]);
  }
  // Only a box that waits obeys `ovid init`, so ../storage/birth_test.ts tries that.
  const untried = new Set(table.keys()).difference(new Set(["ovid init"]));
  const documented = found.map(([tried]) => {
    const [name = "", row] = table.entries().find(([name]) =>
      name.endsWith("*") ? tried.startsWith(name.slice(0, -1)) : tried === name
    ) ?? [];
    assert(row !== undefined, `${tried} is in no row of docs/operations/secure.md`);
    untried.delete(name);
    return [tried, allows(row)];
  });
  assertEquals(found.map(String), documented.map(String));
  assertEquals([...untried], []);
}

Deno.test("security.md has each command that talks to boxes", async () => {
  for (const { name, load } of commands) {
    const isClient = "--identity NAME" in ((await load()).flags ?? {});
    assertEquals(table.has(`ovid ${name}`), isClient, name);
  }
});

Deno.test("each certificate may do what security.md says, and no more", async (test) => {
  await using stack = new AsyncDisposableStack();
  const site = await startSite(stack, true);
  const rankOf = (right: string) => rights.findIndex((each) => each === right);
  for (const role of ["box", ...rights]) {
    const [identity, held] = role === "box" ? [fileNameOf(site.box), "write"] : [role, role];
    await test.step(
      role,
      () => assertTable(site, ({ needs }) => rankOf(needs) <= rankOf(held), identity),
    );
  }
});

Deno.test("the secret guards what security.md says", async (test) => {
  await using stack = new AsyncDisposableStack();
  const site = await startSite(stack, false);
  const [secret, hidden] = [site.workspace.file(".ovid/g/secret"), site.workspace.file("hidden")];
  Deno.renameSync(secret, hidden);
  await test.step("without it", () => assertTable(site, ({ needsSecret }) => !needsSecret));
  Deno.renameSync(hidden, secret);
  await test.step("with it", () => assertTable(site, () => true));
});
