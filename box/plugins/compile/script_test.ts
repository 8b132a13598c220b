import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { resolve } from "@std/path";
import { Resolver } from "../resolver.ts";
import { inputOf } from "./script.ts";

const compilerOptions = { experimentalDecorators: true };

/** The options that esbuild gets for a file with this text. */
function optionsOf(text: string, config: object = {}): Record<string, unknown> {
  const file = resolve("/project/src/[id]/a.ts");
  const files = new Map([
    [file, { text, imports: new Map() }],
    [resolve("/project/tsconfig.json"), {
      text: JSON.stringify({ compilerOptions, ...config }),
      imports: new Map(),
    }],
  ]);
  return JSON.parse(inputOf(file, text, new Resolver(files)).options.tsconfigRaw).compilerOptions;
}

function isExperimental(declaration: string, config?: object): boolean {
  return optionsOf(`${declaration}\nclass A { @mark run() {} }`, config).experimentalDecorators ===
    true;
}

Deno.test("a decorator whose types are of the other kind is refused, with the step", () => {
  const off = { compilerOptions: {} };
  const kinds = [
    ["ClassMethodDecoratorContext", undefined, off, 'remove "experimentalDecorators" from'],
    ["string | symbol", off, undefined, 'set "experimentalDecorators": true'],
  ] as const;
  for (const [type, wrong, right, step] of kinds) {
    const texts = [
      `function mark(target: unknown, it: ${type}) {}
class A { @mark run() {} }`,
      `const mark = (n: number) => (_: any, it: ${type}) => {};
class A { @mark(1) run() {} }`,
    ];
    for (const text of texts) {
      assertStringIncludes(
        assertThrows(() => optionsOf(text, wrong), Error, step).message,
        "a.ts:2:11",
      );
      assertEquals(optionsOf(text, right), right?.compilerOptions ?? compilerOptions);
    }
  }
  const either = "function mark(_: any, it: string | DecoratorContext) {}";
  assertEquals([isExperimental(either), isExperimental(either, off)], [true, false]);
});

Deno.test("a class assigns its fields where its tsconfig.json says so", () => {
  const configs = [
    [{ compilerOptions: { target: "ES2021" } }, true],
    [{ compilerOptions: { target: "ESNext", useDefineForClassFields: false } }, true],
    [{ compilerOptions: { target: "ES2021", useDefineForClassFields: true } }, false],
    [{ compilerOptions: { target: "ES2022" } }, false],
    [{ compilerOptions: {} }, false],
    [{ compilerOptions: { target: "ES2021" }, include: ["lib"] }, false],
  ] as const;
  for (const [config, isAssigning] of configs) {
    const options = optionsOf("class Invoice extends Row { cents!: number }", config);
    assertEquals(options, isAssigning ? { useDefineForClassFields: false } : {});
  }
  assertThrows(() => optionsOf("class A { n = 1 }", { extends: "./gone" }), Error, "Cannot find");
});

Deno.test("experimental decorators are for the files that a tsconfig.json includes", () => {
  const configs = [
    [{ include: ["src"] }, true],
    [{ include: ["."] }, true],
    [{ include: ["src/**/*"] }, true],
    [{ include: ["src/[id]/?.ts"] }, true],
    [{ files: ["src/[id]/a.ts"], exclude: ["src"] }, true],
    [{ include: ["sr", "*.ts"] }, false],
    [{ files: [] }, false],
    [{ exclude: ["**/a.ts"] }, false],
  ] as const;
  for (const [config, isIncluded] of configs) {
    assertEquals(isExperimental("", config), isIncluded, JSON.stringify(config));
  }
});
