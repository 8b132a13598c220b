import { z } from "zod";
import { defineAgent } from "./define.ts";
import { assertEquals } from "@std/assert";
import { changedFields, indexCodeOf, usesLocale, usesOuterNames } from "./index_code.ts";

/** Only the source of a function counts, so texts stand for the functions. */
function changed(before, { index = before, upgrade = undefined, version = 2 } = {}) {
  const code = indexCodeOf({ index: before, version: 1 });
  return changedFields(code, { index, version, derived: { entity: { upgrade } } }).sort().join();
}

const plain = "({ status, customer }) => ({ status, customer })";

Deno.test("a new version alone changes no field that calls no outside function", () => {
  for (
    const index of [
      plain,
      "(s) => ({ late: s.due > 5 && s.status === 'open', n: Math.abs(s.lines?.length ?? 0) })",
      "s => ({ skus: s.lines.map(({ sku }) => sku.trim()), 'a b': `${s.a}-${s.b}` })",
      "index({ status: status2 }) { const open = status2 !== 'done'; return { open }; }",
      "(state) => state",
    ]
  ) assertEquals(changed(index), "", index);
});

Deno.test("a new version changes the fields that use an outside name", () => {
  const index = "({ a, b, c }) => ({ a, b: normal(b), c: c.map(lib.clean) })";
  assertEquals([changed(index), changed(index, { version: 1 })], ["b,c", ""]);
  assertEquals(changed("({ a, b }) => { const c = f(b); return { a, c }; }"), "c");
  assertEquals(changed("(state) => fieldsOf(state)"), "*");
});

Deno.test("another source changes only the fields that it concerns", () => {
  for (
    const [index, fields] of [
      ["({ customer, status }) => ({ /* first */ customer,\n status, })", ""],
      ["({ status, customer, at }) => ({ status, customer, at })", "at"],
      ["({ status }) => ({ status })", "customer"],
      ["({ status, customer }) => ({ status, customer: customer.trim() })", "customer"],
      ["({ status = 'new', customer }) => ({ status, customer })", "status"],
      ["({ status, buyer: customer }) => ({ status, customer })", "customer"],
      ["({ status, customer, n }) => { const m = -n; return { status, customer, m }; }", "m"],
      [
        "({ status, customer, gone }) => { if (gone) return {}; return { status, customer }; }",
        "*",
      ],
      ["({ status, customer, more }) => ({ status, customer, ...more })", "*"],
    ]
  ) assertEquals(changed(plain, { index }), fields, index);
});

Deno.test("the text of a template counts as text, with its spaces and slashes", () => {
  const indexWith = (template) => `({ a, b }) => ({\nc: \`${template}\`,\nb })`;
  for (const [before, after] of [["${a} ${b}", "${a}${b}"], ["//x/${a}", "//y/${a}"]]) {
    assertEquals(changed(indexWith(before), { index: indexWith(after), version: 1 }), "c");
  }
  const templates = ["user:${a}", "${f(a)}", "${a ? `${b}` : f()}"];
  assertEquals(templates.map((each) => changed(indexWith(each))), ["", "c", "c"]);
});

Deno.test("a regular expression or a nested template hides no change", () => {
  const indexWith = (a: string, b = "b") => `({ a, b }) => ({ a: ${a}, b: ${b} })`;
  for (
    const [before, after] of [
      ["/a b/.test(a)", "/ab/.test(a)"],
      ["/^https:\\/\\//.test(a)", "/^https:\\/\\//.test(a.trim())"],
      ["`${a ? `x y` : ''}`", "`${a ? `xy` : ''}`"],
    ]
  ) assertEquals(changed(indexWith(before), { index: indexWith(after), version: 1 }), "a", before);
  const index = indexWith("/[(,]/.test(a)", "b.trim()");
  assertEquals(changed(indexWith("/[(,]/.test(a)"), { index, version: 1 }), "b");
});

Deno.test("changedFields() knows the digests that stores of 0.6.0 have", () => {
  const index = "({ a, b }) => ({ a: a?.[0] ?? 1.5e-3, b: `${a}:${b >= 1_000 && b !== 'x'}` })";
  const fields = new Map([["*", 821347078], ["a", 1451469963], ["b", 648895421]]);
  assertEquals(changedFields({ version: 1, sortable: [], fields }, { index, version: 1 }), []);
});

Deno.test("reformatting changes no field", () => {
  const before = indexCodeOf({ index: "s => ({ a: s.a.some(x => f(x, 'y')) })", version: 1 });
  const index = '(s) => ({ a: s.a.some((x) => f(x, /* why */ "y",)), })';
  assertEquals(changedFields(before, { index, version: 1 }), []);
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
        index: (s) => ({ a: String(s.lines), b: s.note, c: JSON.stringify(s) }),
        on: { get() {} },
      });
    };
    const before = indexCodeOf(codeOf("kg"));
    assertEquals(changedFields(before, codeOf("kg")), []);
    assertEquals(changedFields(before, codeOf("g")), ["a", "c"]);
  });
}

Deno.test("a constant in the default of a parameter comes from outside", () => {
  const index = "({ a = LIMIT, b = 1, c }) => ({ a, b, c })";
  assertEquals(changed(index, { index, version: 2 }), "a");
});

const titled = "({ title }) => title";

/** The fields that a deploy changes, if both versions have the index `plain`. */
function changedWith(before, after) {
  const code = indexCodeOf({ index: plain, version: 1, ...before });
  return changedFields(code, { index: plain, version: 1, ...before, ...after }).join();
}

Deno.test("adding, editing or removing search changes only the text", () => {
  assertEquals(changedWith({}, { search: titled }), "(search)");
  assertEquals(changedWith({ search: titled }, { search: "(s) => [s.title, s.body]" }), "(search)");
  assertEquals(changedWith({ search: titled }, { search: undefined }), "(search)");
  assertEquals(changedWith({ search: titled }, { search: "({ title, }) => /* a */ title" }), "");
  assertEquals(
    changedWith({ search: titled }, { index: "({ status }) => ({ status })" }),
    "customer",
  );
});

Deno.test("a new version changes the text if search uses an outside name or a step runs", () => {
  const stepTo = (to) => ({ version: 3, derived: { upgradeSteps: [to] } });
  assertEquals([1, 3].map((to) => changedWith({ search: titled }, stepTo(to))), ["", "*"]);
  assertEquals(changedWith({ search: "(s) => clean(s.title)" }, { version: 2 }), "(search)");
  // Only `index` declares this name.
  assertEquals(changedWith({ search: "(s) => status(s.title)" }, { version: 2 }), "(search)");
});

Deno.test("other surroundings change the text only if search may depend on them", () => {
  const around = (exact, locale) => ({
    derived: { surroundings: { exact, locale, essence: () => exact } },
  });
  const searches = {
    [titled]: [false, false, "", ""],
    "(s) => clean(s.title)": [true, false, "(search)", "(search)"],
    "(s) => s.title.toLocaleLowerCase()": [false, true, "", "(search)"],
  };
  for (const [search, expected] of Object.entries(searches)) {
    const before = { index: plain, search, ...around(1, 1) };
    const changes = [around(2, 1), around(1, 2)].map((after) => changedWith(before, after));
    assertEquals([usesOuterNames(before), usesLocale(before), ...changes], expected, search);
  }
});

Deno.test("a changed default changes the text only if search may read it", () => {
  const defaulting = (title) => ({ derived: { updates: { defaults: () => [["title", title]] } } });
  const changes = [titled, "(s) => JSON.stringify(s)", "(s) => s.body"]
    .map((search) => changedWith({ search, ...defaulting("a") }, defaulting("b")));
  assertEquals(changes, ["(search)", "(search)", ""]);
});
