import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";
import { indexChangeOf } from "../../../core/definitions/index_code.ts";
import { Folder } from "../../../tests/rigs/boxes.ts";
import { withIndexSource } from "../../../tests/rigs/index_source.ts";
import { readSources } from "../sources.ts";
import { withSurroundings } from "../surroundings.ts";

/** The fields that a deploy changes. Only the source of a function counts, so texts stand for functions. */
function changesOf(before, after): string {
  const { code } = indexChangeOf(undefined, withIndexSource({ version: 1, ...before }), false);
  return indexChangeOf(code, withIndexSource({ version: 1, ...after }), false).fields.toSorted()
    .join();
}

const changed = (before, after) => changesOf({ index: before }, { index: after });
const plain = "({ status, customer }) => ({ status, customer })";

Deno.test("a new version changes the fields that use an outer name", () => {
  for (
    const [index, fields] of [
      [plain, ""],
      [
        "(s) => ({ late: s.due > 5 && s.status === 'open', n: Math.abs(s.lines?.length ?? 0) })",
        "",
      ],
      ["s => ({ skus: s.lines.map(({ sku }) => sku.trim()), 'a b': `${s.a}-${s.b}` })", ""],
      ["index({ status: status2 }) { const open = status2 !== 'done'; return { open }; }", ""],
      ["(state) => state", ""],
      ["({ a, b, c }) => ({ a, b: normal(b), c: c.map(lib.clean) })", "b,c"],
      ["({ a, b }) => { const c = f(b); return { a, c }; }", "c"],
      ["({ a = LIMIT, b = 1, c }) => ({ a, b, c })", "a"],
      ["({ a }) => ({ a: a.map((f) => f), b: f(a) })", "b"],
      ["index({ a }) { return { a, b: this.version }; }", "b"],
      ["(state) => fieldsOf(state)", "*"],
      ["function () { [native code] }", "*"],
    ]
  ) assertEquals(changesOf({ index }, { index, version: 2 }), fields, index);
});

Deno.test("a new version with a step of upgrade changes all fields", () => {
  const derived = { upgradeSteps: [2] };
  assertEquals(changesOf({ index: plain }, { index: plain, version: 2, derived }), "*");
  assertEquals(
    changesOf({ index: plain, version: 2, derived }, { index: plain, version: 3, derived }),
    "",
  );
});

Deno.test("another source changes only the fields that it concerns", () => {
  for (
    const [index, fields] of [
      ["({ customer, status }) => ({ /* first */ customer,\n status, })", ""],
      ["index({ status: status2, customer }) { return { 'status': status2, customer }; }", ""],
      ["({ status, customer, at }) => ({ status, customer, at })", "at"],
      ["({ status }) => ({ status })", "customer"],
      ["({ status, customer }) => ({ status, customer: customer.trim() })", "customer"],
      ["({ status = 'new', customer }) => ({ status, customer })", "status"],
      ["({ status, buyer: customer }) => ({ status, customer })", "customer"],
      ["({ status, customer, n }) => { const m = -n; return { status, customer, m }; }", "m"],
      [
        "({ status, customer, gone }) => { if (gone) return {}; return { status, customer }; }",
        "*,customer,status",
      ],
      ["({ status, customer, more }) => ({ status, customer, ...more })", "*,customer,status"],
    ]
  ) assertEquals(changed(plain, index), fields, index);
});

Deno.test("fields that share a local variable change together", () => {
  const indexWith = (n) =>
    `({ a }) => { const all = [a]; return { a, b: all.push(${n}), c: all[1] }; }`;
  assertEquals(changed(indexWith(1), indexWith(2)), "b,c");
  const sorting = (how) => `({ tags, n }) => ({ first: tags.${how}()[0], all: tags.join(), n })`;
  assertEquals(changed(sorting("sort"), sorting("reverse")), "all,first");
});

Deno.test("no literal hides a change", () => {
  const indexWith = (a: string) => `({ a, b }) => ({ a: ${a}, b })`;
  for (
    const [before, after] of [
      ["`${a} ${b}`", "`${a}${b}`"],
      ["`//x/${a}`", "`//y/${a}`"],
      ["/a b/.test(a)", "/ab/.test(a)"],
      ["/a/.test(a)", "/a/i.test(a)"],
      ["a ?? true", "a ?? false"],
      ["a ?? 0", "a ?? ''"],
      ["a ?? 1n", "a ?? 2n"],
      ["[, a]", "[a]"],
      ["a.b", "a[b]"],
      ["a?.b.c", "(a?.b).c"],
      ["a - b", "b - a"],
    ]
  ) assertEquals(changed(indexWith(before), indexWith(after)), "a", before);
});

Deno.test("neither formatting nor the way of loading changes a field", () => {
  const before = "s => ({ a: s.a.some(x => x === 'y' || x === undefined || x < 0.001) })";
  const after =
    '(s) => ({ a: s.a.some((x2) => x2 === /* why */ "y" || x2 === void 0 || x2 < 1e-3,), })';
  assertEquals(changed(before, after), "");
});

const holders = {
  nothing: (line) => line,
  array: (line) => z.array(line).default([]),
  tuple: (line) => z.tuple([line]).optional(),
  record: (line) => z.record(z.string(), line).default({}),
  map: (line) => z.map(z.string(), line).default(new Map()),
  union: (line) => z.union([z.string(), line]).nullable().default(null),
  lazy: (line) => z.array(z.lazy(() => z.object({ line }))).default([]),
};

for (const [name, hold] of Object.entries(holders)) {
  Deno.test(`a changed default changes only the fields that may read it: within ${name}`, () => {
    const codeOf = (unit: string) => {
      const own = z.string().default(unit);
      return defineAgent({
        type: "order",
        keyedBy: "key",
        protocol: { get: z.object({ key: z.string() }) },
        durable: z.object({
          lines: hold(name === "nothing" ? own : z.object({ unit: own })),
          note: z.string().default(""),
        }),
        index: (s) => ({ a: String(s.lines), b: s.note, c: JSON.stringify(s), d: s[s.note] }),
        search: ({ note, ...rest }) => note + rest.lines,
        on: { get() {} },
      });
    };
    assertEquals(changesOf(codeOf("kg"), codeOf("kg")), "");
    assertEquals(changesOf(codeOf("kg"), codeOf("g")), "(search),a,c,d");
  });
}

Deno.test("adding, editing or removing search changes only the text", () => {
  const titled = { index: plain, search: "({ title }) => title" };
  assertEquals(changesOf({ index: plain }, titled), "(search)");
  assertEquals(changesOf(titled, { ...titled, search: "(s) => [s.title, s.body]" }), "(search)");
  assertEquals(changesOf(titled, { index: plain }), "(search)");
  assertEquals(changesOf(titled, { ...titled, search: "({ title, }) => /* a */ title" }), "");
  assertEquals(changesOf(titled, { ...titled, index: "({ status }) => ({ status })" }), "customer");
});

const index =
  "(s) => ({ big: isBig(s.n), tier: tierOf(s.n), day: new Date(s.at).getDay(), n: s.n })";
const agent = `import { defineAgent } from "ovid";
import { isBig, tierOf } from "./helper.ts";
export default defineAgent({ index: ${index}, on: { put: () => process.env.MODE } });`;
const helper = `export { tierOf } from "tiers";
export const isBig = (n) => n > Number(process.env.LIMIT ?? process.env[\`MAX_\${"A"}\`]);`;
const project = {
  "agent.ts": agent,
  "helper.ts": helper,
  "package.json": '{ "type": "module", "dependencies": { "tiers": "*" } }',
  "package-lock.json": "{}",
  "node_modules/tiers/package.json": '{ "name": "tiers", "version": "1.0.0" }',
  "node_modules/tiers/index.js": "",
};

async function loaded(files, env = {}, parts = {}, isProgram = false) {
  using folder = new Folder();
  for (const [name, text] of Object.entries({ ...project, ...files })) folder.write(name, text);
  const sources = { ...await readSources(join(folder.path, "agent.ts")), isProgram };
  return await withSurroundings({ index, version: 1, ...parts }, () => sources, env);
}

const handlerEdit = { "agent.ts": agent.replace("MODE", "MODE.trim()") };
const reformatted = {
  "helper.ts": `// HOSTNAME\n${helper}`.replace("(n)", "(m: number)").replace("n >", "m>"),
};

const deploys = {
  "another folder": [{}, {}, ""],
  "a variable that only a handler names": [{}, { MODE: "b" }, ""],
  "an edited handler": [handlerEdit, {}, ""],
  "a comment, a type and another format": [reformatted, { HOSTNAME: "b" }, ""],
  "an edited helper": [{ "helper.ts": helper.replace("n >", "n >=") }, {}, "big"],
  "a variable": [{}, { LIMIT: "5" }, "big"],
  "a variable with a computed name": [{}, { MAX_A: "5" }, "big"],
  "another package": [{ "node_modules/tiers/package.json": '{ "version": "2.0.0" }' }, {}, "tier"],
  "another lock file": [{ "package-lock.json": '{ "packages": {} }' }, {}, "tier"],
  "a package's settings": [
    { "helper.ts": `${helper}\nimport { use } from "tiers"; use(2);` },
    {},
    "tier",
  ],
  "another time zone": [{}, { TZ: "Asia/Tokyo" }, "big,day,tier"],
  "a file that requires another": [
    { "helper.ts": `${helper}\nrequire("./agent.ts");` },
    {},
    "big,tier",
  ],
  "a file that cannot be parsed": [{ "helper.ts": `${helper}\n(` }, {}, "*,big,day,n,tier"],
};

for (const [name, [edits, env, fields]] of Object.entries(deploys)) {
  Deno.test(`a deploy changes only the fields that may depend on it: ${name}`, async () => {
    assertEquals(changesOf(await loaded({}), await loaded(edits, env)), fields);
  });
}

Deno.test("a deploy changes only the fields of a collection that may depend on it", async () => {
  const source = "({ n }) => ({ n, big: isBig(n) })";
  const plugin = `import { isBig } from "./helper.ts";
    const mails = { index: ${source} };
    export default { rows: { mails }, on: { get: () => MODE } };`;
  const mailsOf = async (files) => {
    const derived = { rowIndexes: new Map([["mails", { version: 1, index: source }]]) };
    const parts = { index: undefined, derived };
    return (await loaded({ "agent.ts": plugin, ...files }, {}, parts)).derived.rowIndexes.get(
      "mails",
    );
  };
  const edits = [
    { "agent.ts": plugin.replace("MODE", "MODE.trim()") },
    { "helper.ts": helper.replace("n >", "n >=") },
  ];
  const before = await mailsOf({});
  const after = await Promise.all(edits.map(mailsOf));
  assertEquals(after.map((each) => changesOf(before, each)), ["", "big"]);
});

Deno.test("all of a program counts for a definition that it passes itself", async () => {
  const programOf = (files) => loaded(files, {}, {}, true);
  assertEquals(changesOf(await programOf({}), await programOf(handlerEdit)), "big,tier");
  assertEquals(changesOf(await programOf({}), await programOf(reformatted)), "big,tier");
  assertEquals(changesOf(await programOf({}), await programOf({})), "");
});

Deno.test("a start with the same files parses nothing", async () => {
  const same = await loaded({});
  const { code } = indexChangeOf(undefined, same, false);
  const indexSource = { ...same.derived.indexSource, fields: undefined };
  assertEquals(indexChangeOf(code, { ...same, derived: { indexSource } }, true), {
    code,
    fields: [],
  });
});

Deno.test("a store of format 8 keeps the fields whose code is certainly the same", async () => {
  const { exact, locale } = (await loaded({})).derived.indexSource;
  const fields = new Map(["*", "big", "tier", "day", "n"].map((field) => [field, 1]));
  const before = { version: 1, sortable: [], fields, surroundings: { exact, locale, essence: 1 } };
  assertEquals(indexChangeOf(before, await loaded({}), true).fields, []);
  assertEquals(indexChangeOf(before, await loaded(handlerEdit), true).fields, [
    "big",
    "tier",
    "day",
  ]);
  assertEquals(indexChangeOf(before, await loaded({}), false).fields, [...fields.keys()]);
});

const workflow = `import { defineWorkflow } from "ovid";
import { z } from "zod";
const tenants = ["a", "b"];
const name = z.string().toLowerCase();
const tenantOf = (input) => tenants.indexOf(input.tenant);
export default defineWorkflow({
  input: z.object({ user: name }),
  output: name.max(5),
  index: ({ user }) => ({ user }),
  activities: { mail: { input: z.enum(tenants), queue: { by: (input) => tenantOf(input) }, attempts: 3 } },
  *run() { return 1; },
});`;

Deno.test("the index of a workflow depends on its input schema, and a queue on its own helpers", async () => {
  const load = (text, version = 1) =>
    loaded({ "agent.ts": text }, {}, {
      version,
      requests: { "workflow.start": "workflow.run" },
      derived: { inputIndexSource: "({ user }) => ({ user })" },
      activities: { mail: { queue: { by: "(input) => tenantOf(input)" } } },
    });
  const before = await load(workflow);
  assertEquals(changesOf(before, await load(workflow, 2)), "");
  for (
    const [from, to, fields, isRequeued] of [
      ["return 1", "return tenants.length", "", false],
      ["max(5)", "max(6)", "", false],
      ["attempts: 3", "attempts: 4", "", false],
      ["z.enum(tenants)", "z.enum(tenants).optional()", "", false],
      ["toLowerCase", "toUpperCase", "user", false],
      ['"a", "b"', '"b", "a"', "", true],
    ]
  ) {
    const after = await load(workflow.replace(from, to));
    const [one, other] = [before, after].map(({ derived }) => derived.queueDigests.get("mail"));
    assertEquals([changesOf(before, after), one !== other], [fields, isRequeued], from);
  }
});
