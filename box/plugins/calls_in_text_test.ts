import { assertEquals } from "@std/assert";
import { callerFilesOf } from "./calls_in_text.ts";
import { ownFiles } from "./own_files.ts";

const others = {
  "./stock.ts": 'import audit from "./audit.ts"; import "./shared.ts"; f({ calls: { audit } });',
  "./audit.ts": "",
  "./shared.ts": "",
};

function read(text: string): string {
  const texts: Record<string, string> = { ...others, "main.ts": `import "./shared.ts"; ${text}` };
  const all = ownFiles("main.ts", (specifier) => specifier, (path) => texts[path]);
  const { files, called } = callerFilesOf("main.ts", all, (name) => name !== "max");
  return `${[...files.keys()].slice(2).join(" ")} | ${[...called].join(" ")}`;
}

Deno.test("callerFilesOf() leaves out the files that are imported only for calls", () => {
  const stock = 'import stock from "./stock.ts";';
  for (
    const text of [
      `${stock} f({ calls: { stock }, on: { a: (ctx) => ctx.ask("stock", { stock: ctx.stock }) } })`,
      `${stock} const calls = { "stock": stock } as const;`,
      'import { part as p } from "./stock.ts"; f({ calls: { stock: { ...p }, } })',
      'import * as all from "./stock.ts"; f({ calls: { stock: all.default } })',
    ]
  ) assertEquals(read(text), " | stock", text);
});

Deno.test("callerFilesOf() keeps a file that has another use", () => {
  for (
    const text of [
      'import stock, { isLow } from "./stock.ts"; f({ calls: { stock }, index: (s) => isLow(s) })',
      'import stock from "./stock.ts"; f({ calls: { stock }, a: b ? stock : 0 })',
      'import stock from "./stock.ts"; export { a } from "./stock.ts"; f({ calls: { stock } })',
    ]
  ) assertEquals(read(text), "./stock.ts | stock audit", text);
  assertEquals(read('import n from "./stock.ts"; f({ calls: { max: n } })'), "./stock.ts | audit");
});
