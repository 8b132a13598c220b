import { assertEquals } from "@std/assert";
import { changedFields, indexCodeOf } from "./index_code.ts";

/** Only the source of a function counts, so texts stand for the functions. */
function changed(before, { index = before, upgrade = undefined, version = 2 } = {}) {
  const code = indexCodeOf({ index: before, version: 1 });
  return changedFields(code, { index, version, "~entity": { upgrade } }).sort().join();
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

Deno.test("an upgrade changes the fields that it sets, and none that it only reads or copies", () => {
  for (
    const [upgrade, fields] of [
      ["(old) => ({ ...old, name: old.customer, isOpen: old.status === 'open' })", ""],
      ["(old) => ({ customer: old.customer, status: old.state })", "status"],
      ["({ buyer: customer, ...rest }) => ({ ...rest, customer })", "customer"],
      ["(old) => { if (old.n > 9) old.status = 'big'; return old; }", "status"],
      ["(old) => { old['status'] ??= 'new'; delete old.customer; return old; }", "customer,status"],
    ]
  ) assertEquals(changed(plain, { upgrade }), fields, upgrade);
});
