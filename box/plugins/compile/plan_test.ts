import { assertEquals } from "@std/assert";
import { resolve } from "@std/path";
import { Projects } from "../project.ts";
import { type Plan, planFor } from "./plan.ts";

const compilerOptions = { experimentalDecorators: true, useDefineForClassFields: false };

function planOf(text: string, config: object = {}): Plan | undefined {
  const tsconfig = JSON.stringify({ compilerOptions, ...config });
  return planFor(resolve("/project/src/[id]/a.ts"), {
    projects: new Projects(new Map([[resolve("/project/tsconfig.json"), { text: tsconfig }]])),
    read: () => text,
    follow: () => undefined,
  });
}

function isExperimental(declaration: string, config?: object): boolean {
  const plan = planOf(`${declaration}\nclass A { @mark run() {} }`, config);
  return plan?.compilerOptions.experimentalDecorators === true;
}

Deno.test("a file that the runtime can run needs no esbuild", () => {
  const texts = [
    '/** @see __dirname */ class A { to = "ann @example"; sql = `where id = @id` }',
    "const __dirname = import.meta.dirname; const require = createRequire(url); require(__dirname);",
    'if (typeof require !== "undefined" && require.main === module) main();',
    'export { EventEmitter } from "node:events"; export { NonRetryableError } from "ovid";',
    "class A { get = () => this.n; constructor(private n: number) { m = this.n; } }",
    "class A { m = 1\n constructor(private n: number) {}\n add(k = this.n) {} }",
  ];
  for (const text of texts) assertEquals(planOf(text)?.needsLowering ?? false, false, text);
});

Deno.test("the declaration of a decorator tells its kind", () => {
  const standard = [
    "function mark(target: unknown, it: ClassMethodDecoratorContext) { box.value = 1; }",
    "function mark(_: any, context: any) {}",
    "function mark(_: any, it: any) { it.addInitializer(bind); }",
    "const mark = (method: any, ctx: any) => wrap(method);",
    "const mark = (method: any) => void routes.push(() => method.call(app));",
    "const mark = (value: any, { name }: any) => value;",
    "function mark(run: any) {\n  return function () { return run.call(this); };\n}",
  ];
  const experimental = [
    'import { mark } from "class-validator";',
    "function mark(t: any, k: string) { names.push(k); }",
    "function mark(t: any, k: string, d: any) { d.value = (request, ctx) => 1; }",
    "const by = (check: any) => (target: any, key: string) => check(key), mark = by(log);",
    "function mark(a: any, b?: string) { if (!b) return (t: any, k: string) => {}; }",
    "function mark(value: any, ctx: string) { names.push(value, ctx); }",
    "function mark(value: any, ctx: any) { names.push(ctx); }",
    "function mark(value: any, ctx: any) { wrap(value[ctx]); }",
    "const mark = (target: any) => register(target);",
    "const mark = createParamDecorator((data, ctx) => ctx.user);",
    "const mark: MethodDecorator = () => use((request, ctx) => 1);",
  ];
  for (const text of standard) assertEquals(isExperimental(text), false, text);
  for (const text of experimental) assertEquals(isExperimental(text), true, text);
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
