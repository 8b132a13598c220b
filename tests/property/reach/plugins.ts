// Draws plugins whose fields and handlers get their values in many ways, and edits of them.

import { type Random, randomInteger } from "../../../core/random.ts";

/** A place in the text that an edit can change, with its two forms. */
type Knob = (before?: string, after?: string) => string;

/** One way to compute a number from `n`. `$` stands for a prefix that keeps its names apart. */
type Way = (k: Knob) => {
  readonly value: string;
  /** The top-level statements of the plugin's file. */
  readonly top?: string;
  readonly files?: Record<string, string>;
  /** What a handler computes. */
  readonly handler?: string;
  /** Set if an edit may stop the lists of any field. */
  readonly isInDoubt?: boolean;
};

/** Marks a line that changes a value while the modules load. */
export const effectMark = "/* effect */";

const table = (writer: (k: Knob) => string): Way => (k) => ({
  top: `const $t = { a: ${k()}, list: [0] };\n${writer(k)} ${effectMark}`,
  value: "n + $t.a + $t.list.at(-1)",
});

const ways: Record<string, Way> = {
  inline: (k) => ({ value: `n * ${k()}` }),
  constant: (k) => ({ top: `const $a = ${k()}, $b = $a * ${k()};`, value: "n + $b" }),
  helpers: (k) => ({
    top: `function $f(x: number) { return $g(x) + ${k()}; }\nconst $g = (x, y = ${k()}) => x * y;`,
    value: "$f(n)",
  }),
  destructured: (k) => ({
    top: `const { $a = ${k()}, b: [$b] } = { b: [${k()}] };`,
    value: "n + $a * $b",
  }),
  reassigned: (k) => ({ top: `let $a = ${k()};\n$a *= ${k()}; ${effectMark}`, value: "n + $a" }),
  hoisted: (k) => ({
    top: `var $a = 0;\nif (${k("true", "false")}) { var $a = ${k()}; }`,
    value: "n + $a",
  }),
  redeclared: (k) => ({
    top: `var $a = 1;\n${k("var $a = 2; const $b = $a;", "const $b = $a; var $a = 2;")}`,
    value: "n + $b",
  }),
  assigned: table((k) => `$t.a += ${k()};`),
  pushed: table((k) => `const $size = $t.list.push(${k()});`),
  aliased: table((k) => `const $u = { t: $t }; const { t: $v } = $u; $v.a += ${k()};`),
  returned: table((k) => `const $get = () => $t; $get().a += ${k()};`),
  registered: table((k) => `function $add(x) { $t.list.push(x * ${k()}); } $add(${k()});`),
  passed: table((k) => `const $bump = (o) => o.a += ${k()}; const $x = [$t].map($bump);`),
  collected: table((k) => `const $all = []; $all.push($t); $all[0].a += ${k()};`),
  looped: table((k) => `for (const x of [1, ${k()}]) $t.a += x;`),
  conditional: table((k) => `const $x = ${k("1", "0")} && $t.a++;`),
  deleted: table((k) => `const $x = delete $t.list[${k("0", "1")}];`),
  swapped: table((k) => k("$t.a += 2; $t.a *= 3;", "$t.a *= 3; $t.a += 2;")),
  staticBlock: table((k) => `class $C { static { $t.a += ${k()}; } }`),
  constructed: table((k) => `class $C { x = $t.a += ${k()}; } const $c = new $C();`),
  inSchema: table((k) => `const $s = z.int().default($t.a += ${k()});`),
  parsed: table((k) => `const $x = z.any().transform((o) => o.a += ${k()}).parse($t);`),
  schemaOptions: table((k) =>
    `const $s = z.enum(["a"]); $s.options.forEach(() => $t.a += ${k()});`
  ),
  changedOptions: (k) => ({
    top: `const $s = z.enum(["a", "b"]);\n$s.options.${k("sort", "reverse")}();`,
    value: 'n + $s.options.indexOf("b")',
  }),
  tagged: table((k) => `const $tag = ([x]) => $t.a += +x; const $x = $tag\`${k()}\`;`),
  snapshot: (k) => ({
    top: `const $t = { a: 1 };\n${
      k("$t.a++; const $a = $t.a + 0;", "const $a = $t.a + 0; $t.a++;")
    }`,
    value: "n + $a",
  }),
  inHandlerFactory: (k) => ({
    top: "const $t = new Map();\nconst $named = (x) => ($t.set(1, x), () => {});",
    handler: `}, $h: $named(${k()}), $i() {`,
    value: "n + $t.get(1)",
  }),
  sharedWithHandler: (k) => ({
    top: `const $t = ["a", ${k('"b"', '"c"')}];\nconst $s = z.enum($t);`,
    handler: "$t.includes(n); $s.parse(n);",
    value: 'n + $t.indexOf("b")',
  }),
  functionMember: (k) => ({
    top: `function $f() { return $f.x; }\n$f.x = ${k()}; ${effectMark}`,
    value: "n + $f()",
  }),
  closure: (k) => ({
    top: `const $c = ((x) => (y = 0) => x += y)(${k()});\n$c(${k()}); ${effectMark}`,
    value: "n + $c()",
  }),
  class: (k) => ({
    top:
      `class $A { #x = ${k()}; get x() { return this.#x; } }\nclass $B extends $A { constructor(readonly y = ${k()}) { super(); } }`,
    value: "n + new $B().x * new $B().y",
  }),
  prototype: (k) => ({
    top: `class $A {}\n$A.prototype.x = ${k()}; ${effectMark}`,
    value: "n + new $A().x",
  }),
  enum: (k) => ({
    top: `enum $E { a = ${k()}, b }`,
    value: "n + $E.b",
    // Only one of the two loaders inlines its members.
    isInDoubt: true,
  }),
  namespace: (k) => ({
    top:
      `namespace $N { export const a = ${k()}; }\nnamespace $N { export const b = $N.a * ${k()}; }`,
    value: "n + $N.b",
  }),
  shadowed: (k) => ({ top: `const $x = ${k()};`, value: "[n].map(($x) => $x)[0] + $x" }),
  shadowedInBlock: (k) => ({
    top:
      `const $x = ${k()};\nfunction $f(y) { { const $x = 1; y += $x; } try {} catch ($x) {} return y + $x; }`,
    value: "$f(n)",
  }),
  computedKey: (k) => ({
    top: `const $x = ${k()};`,
    value: "n + +Object.keys({ [$x]($x) {} })[0]",
  }),
  hiddenGlobal: (k) => ({
    top: `const ${k("isNaN", "$other")} = () => ${k()};`,
    value: "n + +isNaN(n)",
    isInDoubt: true,
  }),
  global: (k) => ({
    top: `globalThis.$g = ${k()}; ${effectMark}`,
    value: "n + $g",
    isInDoubt: true,
  }),
  patched: (k) => ({
    top: `Object.assign(Number.prototype, { $p: () => ${k()} }); ${effectMark}`,
    value: "n + n.$p()",
    isInDoubt: true,
  }),
  reexported: (k) => ({
    top: 'import { g as $f } from "./$a.ts";',
    files: {
      "$a.ts": 'export * from "./$b.ts";',
      "$b.ts": `export { ${k("one", "default")} as g } from "./$c.ts";`,
      "$c.ts": `export const one = (x) => x * ${k()};\nexport default function (x) { return -x; }`,
    },
    value: "$f(n)",
  }),
  sameName: (k) => ({
    top: `import { x as $x } from "./${k("$a", "$b")}.ts";`,
    files: {
      "$a.ts": `const y = ${k()}; export const x = y;`,
      "$b.ts": "const y = 9; export const x = y;",
    },
    value: "n + $x",
  }),
  starImport: (k) => ({
    top: 'import * as $m from "./$a.ts";',
    files: { "$a.ts": 'export * as b from "./$b.ts";', "$b.ts": `export const x = ${k()};` },
    value: "n + $m.b.x",
  }),
  wholeModule: (k) => ({
    top: 'import * as $m from "./$a.ts";',
    files: { "$a.ts": `export const x = ${k()};` },
    value: "n + Object.values($m)[0]",
    isInDoubt: true,
  }),
  json: (k) => ({
    top: 'import $j from "./$a.json" with { type: "json" };',
    files: { "$a.json": `{ "x": ${k()} }` },
    value: "n + $j.x",
  }),
  importedEffects: (k) => ({
    top: `import { t as $t } from "./$t.ts";\n${
      k('import "./$a.ts"; import "./$b.ts";', 'import "./$b.ts"; import "./$a.ts";')
    }`,
    files: {
      "$t.ts": "export const t = { a: 1 };",
      "$a.ts": `import { t } from "./$t.ts";\nt.a += ${k()}; ${effectMark}`,
      "$b.ts": `import * as m from "./$t.ts";\nm.t.a *= ${k()}; ${effectMark}`,
    },
    value: "n + $t.a",
  }),
  droppedImport: (k) => ({
    top: 'import { t as $t } from "./$t.ts";\nimport { h as $h } from "./$a.ts";',
    files: {
      "$t.ts": "export const t = { a: 1 };",
      "$a.ts": 'import { t } from "./$t.ts";\nt.a++;\nexport const h = 1;',
    },
    handler: k("String($h);", ""),
    value: "n + $t.a",
  }),
  dynamicImport: (k) => ({
    top:
      `import { t as $t } from "./$t.ts";\nconst $m = await import("./$t.ts");\n$m.t.a += ${k()}; ${effectMark}`,
    files: { "$t.ts": "export const t = { a: 1 };" },
    value: "n + $t.a",
    isInDoubt: true,
  }),
};

/** The ways to write the definition. `x` is a number that the field `x` adds. */
const forms: Record<string, (index: string, rest: string, x: string) => string> = {
  literal: (index, rest, x) =>
    `const x = ${x};\nexport default defineAgent({ ${rest}, index: ${index} });`,
  constant: (index, rest, x) =>
    `const x = ${x}, index = ${index};\nconst agent = defineAgent({ index, ${rest} }) as never;\nexport { agent as default };`,
  spread: (index, rest, x) =>
    `const x = ${x}, base = { index: ${index}, ${rest} };\nexport default defineAgent({ index: () => ({}), ...base });`,
  factory: (index, rest, x) =>
    `function make(x) { return defineAgent({ ${rest}, index: ${index} }); }\nexport default make(${x});`,
  indexFactory: (index, rest, x) =>
    `const indexOf = (x) => ${index};\nexport default defineAgent({ ${rest}, index: indexOf(${x}) });`,
  assigned: (index, rest, x) =>
    `const x = ${x}, options = { ${rest} };\noptions.index = ${index};\nexport default defineAgent(options);`,
  wrapped: (index, rest, x) =>
    `const x = ${x}, wrap = (own) => defineAgent({ ...own });\nexport default wrap({ ${rest}, index: ${index} });`,
};

/** The forms in which an edit of one field, or of a handler, must leave all other fields alone. */
const clearForms = ["literal", "constant", "spread"];

export interface DrawnPlugin {
  /** The form of the definition, and the way that each edit belongs to. */
  readonly form: string;
  readonly edits: readonly DrawnEdit[];
  /** The texts by their names, without an edit or with one. `tag` keeps the globals of two loads apart. */
  files(edit: number | undefined, tag: string): Record<string, string>;
}

export interface DrawnEdit {
  readonly way: string;
  /** The only fields that it may change; undefined if any may be in doubt. */
  readonly fields: readonly string[] | undefined;
}

export const wayNames = Object.keys(ways);

export function drawPlugin(random: Random, first: string): DrawnPlugin {
  const pick = <T>(all: readonly T[]): T => all[randomInteger(random, 0, all.length - 1)];
  const form = pick([...clearForms, ...Object.keys(forms)]);
  const owners = [pick(["a", "(search)"]), "b", pick(["a", "b", "handler"]), "handler", "unused"];
  const others = wayNames.filter((name) => name !== first);
  const names = [
    first,
    ...owners.slice(1).flatMap(() => others.splice(others.indexOf(pick(others)), 1)),
  ];
  const edits: DrawnEdit[] = [];

  function files(edit: number | undefined, tag: string): Record<string, string> {
    const drawn: DrawnEdit[] = [];
    const knobOf = (way: string, owner: string): Knob => (before = "2", after = "3") =>
      drawn.push({ way, fields: [owner] }) - 1 === edit ? after : before;
    const parts = names.map((name, at) => {
      const text = JSON.stringify(ways[name](knobOf(name, owners[at])));
      return { ...JSON.parse(text.replaceAll("$", `v${at}${tag}_`)), owner: owners[at] };
    });
    const valueOf = (owner: string) =>
      parts.flatMap((each) => each.owner === owner ? `(${each.value})` : []).join(" + ") || "0";
    const k = knobOf("handlers and comments", "unused");
    const rest = `type: "it", keyedBy: "key", // ${k()}
      protocol: { put: z.object({ key: z.string().max(${k()}) }), ${
      parts.map((_, at) => `v${at}${tag}_h: z.object({}), v${at}${tag}_i: z.object({})`)
    } },
      durable: z.object({ n: z.int().default(0) }),
      search: ({ n }) => String(${valueOf("(search)")}),
      on: { put(n) { String(${k()} + ${valueOf("handler")}); ${
      parts.map(({ handler = "" }) => handler).join(" ")
    } } }`;
    const index = `({ n }) => ({ a: ${valueOf("a")}, b: ${valueOf("b")}, x: n + x })`;
    const main = [
      'import { defineAgent } from "ovid";\nimport { z } from "zod";',
      ...parts.map(({ top = "" }) => top),
      `export const unrelated = [${k()}].map(String); ${k("", "function added() {}")}`,
      forms[form](index, rest, knobOf("the definition", "x")()),
    ];
    const isClear = clearForms.includes(form) && !parts.some(({ isInDoubt }) => isInDoubt);
    edits.splice(
      0,
      Infinity,
      ...drawn.map((each) => isClear ? each : { ...each, fields: undefined }),
    );
    return Object.assign({ "agent.ts": main.join("\n") }, ...parts.map((each) => each.files));
  }

  files(undefined, "");
  return { form, edits, files };
}
