// Each rule must find its violations, ignore similar code that is allowed, and apply only to its own files.

import { assertEquals, assertMatch } from "@std/assert";
import { builtIns } from "../agents/registry.ts";
import plugin from "./lint_plugin.ts";

/** The plugin's findings for `source` as the file `path`: the rule, and the text that it marks. */
function lint(path: string, source: string): string[] {
  return Deno.lint.runPlugin(plugin, path, source).map(({ id, range }) => {
    const [start, end] = range;
    return `${id} ${source.slice(start, end)}`;
  });
}

const IMPURE: readonly (readonly [source: string, found: string])[] = [
  ["const now = Date.now();", "Date"],
  ["const now = new Date();", "Date"],
  ["const now = performance.now();", "performance"],
  ["setTimeout(() => {}, 1);", "setTimeout"],
  ["setInterval(() => {}, 1);", "setInterval"],
  ["queueMicrotask(() => {});", "queueMicrotask"],
  ["const later = { queueMicrotask };", "queueMicrotask"],
  ["const id = crypto.randomUUID();", "crypto"],
  ["const everything = globalThis;", "globalThis"],
  ["const text = new Intl.NumberFormat().format(1);", "Intl"],
  ["const die = Math.random();", "Math"],
  ["const { random } = Math;", "Math"],
  ['const die = Math["random"]();', "Math"],
  ["const wave = Math.sin(1);", "Math"],
  ["const power = Math.pow(2, 0.5);", "Math"],
  ["const growth = Math.exp(1) + 1;", "Math"],
  ["const order = a.localeCompare(b);", "localeCompare"],
  ["const text = (1).toLocaleString();", "toLocaleString"],
];

const UNSTEPLIKE: readonly (readonly [source: string, found: string])[] = [
  ['Deno.readTextFileSync("a");', "Deno"],
  ["const deno = (Deno as unknown);", "Deno"],
  ["const env = process.env;", "process"],
  ["function show() { console.log(1); }", "console"],
  ["const done = Promise.resolve();", "Promise"],
  ["const f = async () => 1;", "async () => 1"],
  ["async function f() {}", "async function f() {}"],
  ["class K { async f() {} }", "async f() {}"],
  ["const x = await y;", "await y"],
  ["for await (const x of y) {}", "for await (const x of y) {}"],
  ['const x = import("./x.ts");', 'import("./x.ts")'],
  ['import { readFileSync } from "node:fs";', '"node:fs"'],
  ["let count = 0;", "count = 0"],
  ["export let count = 0;", "count = 0"],
  ["var count = 0;", "count = 0"],
  ["const seen = new Set();", "seen = new Set()"],
  ["export const seen: Map<string, number> = new Map();", "seen: Map<string, number> = new Map()"],
  ["const list: number[] = new Array(3);", "list: number[] = new Array(3)"],
  ["class K { static made = 0; }", "static made = 0;"],
];

const PURE = `
import type { Clock } from "./clock.ts";
export interface Moment { Date: string; process(): void; at: Date; later: Promise<number> }
export type Now = typeof Date;
const names: ReadonlyMap<string, string> = new Map([["Date", "process"]]);
const known: ReadonlySet<string> = new Set();
const list: readonly number[] = new Array(3);
const table: Table = new Map();
export const limit = Math.max(1, Math.floor(Math.sqrt(2)));
export class Box { static readonly max = 3; crypto = 1; performance() {} }
export function refuse(value: { Date: number; fetch?: number }, clock: Clock) {
  let count = value.Date;
  const inside = new Map();
  if (value instanceof Promise) throw new TypeError("setTimeout");
  for (const x of [1]) count += x;
  return { fetch: count, names, known, list, table, inside, clock };
}
`;

Deno.test("ovid/pure: each thing that a step must not touch is found in core/ and agents/", () => {
  for (const [source, found] of [...IMPURE, ...UNSTEPLIKE]) {
    for (
      const path of ["core/host/host.ts", "core/config/parse.ts", "agents/course/goovid/kvs/tty.ts"]
    ) {
      const findings = lint(path, source).filter((finding) => finding.startsWith("ovid/pure"));
      assertEquals(
        [...new Set(findings)].includes(`ovid/pure ${found}`),
        true,
        `${path}: ${source}`,
      );
    }
  }
});

Deno.test("ovid/pure: names of properties, types, and constants are left alone", () => {
  assertEquals(lint("core/host/host.ts", PURE), []);
  assertEquals(lint("sim/world/world.ts", PURE), []);
});

Deno.test("ovid/virtual: sim/ has no clock and no chance of its own, but may wait", () => {
  for (const [source, found] of IMPURE) {
    for (const path of ["sim/world/world.ts", "sim/scenarios/vr/judge.ts"]) {
      assertEquals(lint(path, source).includes(`ovid/virtual ${found}`), true, source);
    }
  }
  for (const [source] of UNSTEPLIKE) assertEquals(lint("sim/world/world.ts", source), [], source);
});

Deno.test("ovid/pure and ovid/virtual keep to their folders, and out of tests", () => {
  const elsewhere = [
    "box/box.ts",
    "core/host/host_test.ts",
    "sim/a_test.ts",
    "examples/agents/a.ts",
  ];
  for (const path of elsewhere) {
    for (const [source] of [...IMPURE, ...UNSTEPLIKE]) {
      assertEquals(lint(path, source), [], `${path}: ${source}`);
    }
  }
});

Deno.test("ovid/pure: a file is placed by its path below the project's root", () => {
  const root = decodeURIComponent(new URL("..", import.meta.url).pathname);
  assertEquals(lint(`${root}core/a.ts`, "let a = 1;"), ["ovid/pure a = 1"]);
  assertEquals(lint(`${root}box/core/a.ts`, "let a = 1;"), []);
  assertEquals(lint("/home/agents/core/a.ts", "let a = 1;"), []);
});

Deno.test("ovid/pure: the message says what to do instead", () => {
  const [finding] = Deno.lint.runPlugin(plugin, "core/a.ts", "const now = Date.now();");
  assertEquals(finding?.message, '"Date" is not for this folder');
  assertMatch(finding?.hint ?? "", /ctx\.now/);
});

Deno.test("ovid/no-exit: only cli/ and tests end the process", () => {
  for (const path of ["box/box.ts", "tools/ok.ts", "mod.ts", "examples/own_agent/agent.ts"]) {
    const findings = lint(path, "if (bad) Deno.exit(1);");
    assertEquals(
      findings.filter((finding) => finding === "ovid/no-exit Deno.exit").length,
      1,
      path,
    );
    assertEquals(lint(path, "link.exit();").filter((finding) => /no-exit/.test(finding)), []);
  }
  for (const path of ["cli/main.ts", "tests/support/hang.ts", "box/box_test.ts"]) {
    assertEquals(lint(path, "Deno.exit(1);"), [], path);
  }
});

Deno.test("ovid/no-test-only: .only is found in tests", () => {
  const source = 'Deno.test.only("a", () => {});';
  assertEquals(lint("core/host/host_test.ts", source), ["ovid/no-test-only Deno.test.only"]);
  assertEquals(lint("core/host/host_test.ts", 'Deno.test("a", () => {}); limits.only = 1;'), []);
  assertEquals(lint("box/box.ts", source), []);
});

Deno.test("ovid/seeded: only the rig that seeds fast-check imports it", () => {
  const source = 'import fc from "fast-check";';
  assertEquals(lint("core/host/host_test.ts", source), ['ovid/seeded "fast-check"']);
  assertEquals(lint("tests/rigs/fast_check.ts", source), []);
});

Deno.test("ovid/only-re-exports: mod.ts holds nothing of its own", () => {
  const reExports = 'export * from "./a.ts";\nexport { b, type C } from "./b.ts";\n';
  assertEquals(lint("mod.ts", reExports), []);
  assertEquals(lint("mod.ts", 'import "./a.ts";'), ['ovid/only-re-exports import "./a.ts";']);
  assertEquals(lint("mod.ts", "export const a = 1;"), ["ovid/only-re-exports export const a = 1;"]);
  assertEquals(lint("box/mod.ts", 'import "./a.ts";'), ['ovid/only-re-exports import "./a.ts";']);
  assertEquals(lint("box/model.ts", "export const a = 1;"), []);
});

Deno.test("ovid/escaped: commands print through cli/shell/output.ts", () => {
  const source = "console.error(name); console.clear();";
  assertEquals(lint("cli/main.ts", source), ["ovid/escaped console.error"]);
  assertEquals(lint("cli/shell/output.ts", source), []);
});

Deno.test("ovid/plain: source has no Object(x), and no spread of a literal", () => {
  const source = "f(Object(x), { ...{ a }, ...b && { b } }, [...[c], ...[d].map(g)]);";
  assertEquals(lint("box/box.ts", source).toSorted(), [
    "ovid/plain ...",
    "ovid/plain ...",
    "ovid/plain Object(x)",
  ]);
  assertEquals(lint("box/box_test.ts", source), []);
});

Deno.test("ovid/plain: source declares one variable at a time", () => {
  const source = "const [a, b] = [1, 2]; const [c] = [...set]; let [d, e] = f(); [d, e] = [e, d];";
  assertEquals(lint("box/box.ts", source), ["ovid/plain [a, b] = [1, 2]"]);
  assertEquals(lint("box/box_test.ts", source), []);
});

Deno.test("no-flags: finds a flag in a message below cli/, and no style or command line", () => {
  const advice = 'const a = "name one with --lab"; const b = `${a} or --config`;';
  assertEquals(lint("master/suite.ts", advice).length, 2);
  assertEquals(lint("cli/grade/grade.ts", advice), []);
  assertEquals(lint("sim/report/repeat_command.ts", advice), []);
  assertEquals(lint("web/viewer/page.ts", 'const a = "--ink: 1; fill: var(--ink); a -- b";'), []);
});

const ACROSS_THE_SEAM: readonly (readonly [source: string, found: string])[] = [
  ['definition["~regrid"]?.(state, ctx);', '"~regrid"'],
  ['const { "~entity": entity } = definition;', '"~entity"'],
  ["internalsOf(ctx).disk;", "internalsOf"],
  ["type === gatewayType;", "gatewayType"],
  ["isConfigAgent(self);", "isConfigAgent"],
  ['type.startsWith("gobby_");', '"gobby_"'],
  ['type.endsWith("#actor");', '"#actor"'],
  ["fieldsOf(instance.state).waiting;", "waiting"],
  ["const { phase } = fieldsOf(state);", "phase"],
  ["fieldsOf(host.stateOf(agent)).term;", "term"],
  ["host.stateOf(agent) as Executor | undefined;", "Executor | undefined"],
  ["instance?.state as { term: number };", "{ term: number }"],
  ...Array.from(builtIns.keys(), (type) => [`type === "${type}";`, `"${type}"`] as const),
];

Deno.test("the host knows no hidden member, no built-in type, and no field of an agent's state", () => {
  for (const [source, found] of ACROSS_THE_SEAM) {
    assertEquals(lint("core/host/scheduling/a.ts", source), [`ovid/seam ${found}`], source);
    assertEquals(lint("core/host/a_test.ts", source), [], source);
    assertEquals(lint("agents/a.ts", source), [], source);
  }
});

Deno.test("the host may read what a definition declares, and the fields that it keeps in a state", () => {
  const allowed = [
    "definition.system?.regrid?.(state, ctx);",
    "fieldsOf(instance.state).durable;",
    "fieldsOf(instance.state)[ledgerField];",
    "instance.state as Record<string, unknown>;",
    'key.startsWith("~");',
    'fail("The gateway is down");',
  ];
  for (const source of allowed) assertEquals(lint("core/host/a.ts", source), [], source);
});
