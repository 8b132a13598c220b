// Activities run the code of existing TypeScript projects. loading_test.ts tries each way of loading it.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { gridOf, Project, teller } from "../shared/packages_support.ts";
import { likeTsx, packages } from "./typescript_samples.ts";
import {
  assertSays,
  filesOf,
  flow,
  npmInstall,
  reload,
  service,
  work,
} from "./typescript_support.ts";

Deno.test("the real tsx agrees with the samples", async () => {
  using project = new Project().write({ "package.json": {} });
  await project.install(...npmInstall, "tsx@4.23.18", "zod@4.6.7");
  project.write(filesOf(likeTsx));
  for (const [name, { says }] of Object.entries(likeTsx)) {
    project.write({
      [`${name}/run.ts`]:
        'import main from "./main"; main().then((it) => console.log(String(it)));',
    });
    const args = [project.file("node_modules/tsx/dist/cli.mjs"), "run.ts"];
    const { stdout, stderr } = await new Deno.Command("node", { args, cwd: project.file(name) })
      .output();
    assertEquals(new TextDecoder().decode(stdout).trim(), says, new TextDecoder().decode(stderr));
  }
});

Deno.test("a file with a computed name is compiled when it is imported", async () => {
  using project = service({
    ...packages,
    "tsconfig.json": { compilerOptions: { jsx: "react-jsx" } },
    "mails/hello.tsx": "export default <p />;",
    "app.ts":
      'export default async (name = "hello") => (await import(`./mails/${name}.tsx`)).default;',
  });
  await using box = project.start("box", "grid.json", "--watch");
  await box.up();
  await assertSays(project, "react:p");
  await reload(project, box, work(2));
  await assertSays(project, "react:p", 2);
});

Deno.test("a required ES module runs when it is required, and only once", async () => {
  using project = service({
    "log/index.ts": "export const log: string[] = [];",
    "late.ts": 'import { log } from "./log"; log.push("late");',
    "app.ts": `import { log } from "./log";
export default () => (log.push("first"), require("./late"), require("./log").log);`,
  });
  await using box = project.start("box", "grid.json");
  await box.up();
  await assertSays(project, ["first", "late"]);
});

Deno.test("a plugin and two modules of activities share one run of a file, also after a reload", async () => {
  const app = (name: string) => `import { users } from "./shared.ts"; users.push("${name}");`;
  using project = service({
    "shared.ts": "export const users: string[] = [];",
    "flow.ts": app("flow") + flow,
    "app.ts": `${app("app")} export default () => users.toSorted();`,
    "other.ts": `${app("other")} export default { work: async () => null };`,
  });
  const { job } = JSON.parse(Deno.readTextFileSync(project.file("grid.json")));
  project.write({ "grid.json": { job, other: { ...job, activities: "./other.ts" } } });
  await using box = project.start("box", "grid.json", "--watch");
  await box.up();
  await assertSays(project, ["app", "flow", "other"]);
  project.write(work(2));
  await box.until("both are reloaded", () => box.stderr.split("reloaded").length === 3);
  await assertSays(project, ["app", "flow", "other"], 2);
});

Deno.test("a standard decorator beside experimentalDecorators fails to load, with the step", async () => {
  const declarations = [
    'import { traced } from "hidden";',
    'import { traced } from "./typed.ts";',
    "const traced = (_: any, about: any) => void console.log(about.name);",
    "const traced = (_: any, { name }: any) => void console.log(name);",
    "function traced(_: any, it: any) { it.addInitializer(() => {}); }",
  ];
  for (const declaration of declarations) {
    using project = service({
      "tsconfig.json": { compilerOptions: { experimentalDecorators: true } },
      "node_modules/hidden/package.json": { type: "module" },
      "node_modules/hidden/index.js": "export const [traced] = [(method) => () => method()];",
      "typed.ts": "export function traced(_method: unknown, _it: ClassMethodDecoratorContext) {}",
      "app.ts": `${declaration} export default class { @traced run() {} }`,
    });
    const { code, stdout, stderr } = await project.run("check", "grid.json", "--run-plugins");
    assertEquals(code, 3, declaration);
    assertStringIncludes(stdout + stderr, 'remove "experimentalDecorators" from');
  }
});

Deno.test("a tsconfig.json that cannot be read is an error with its place", async () => {
  const mistakes = {
    '{ "compilerOptions": {\n"strict": true "jsx": "react" } }': "comma expected at 2:16",
    '{\n  "extends": "./base" }': "tsconfig.json:2:14",
    '{ "extends": "@tsconfig/absent" }': "tsconfig.json:1:14",
  };
  for (const [config, place] of Object.entries(mistakes)) {
    using project = service({
      "tsconfig.json": config,
      "app.ts": 'export { default } from "./card.tsx";',
      "card.tsx": "export default () => 1;",
    });
    for (
      const command of ["check grid.json", "export folder grid.json --out out", "box grid.json"]
    ) {
      const { code, stdout, stderr } = await project.run(...command.split(" "));
      assertEquals(code === 0, false, command);
      assertStringIncludes(stdout + stderr, project.file("tsconfig.json"));
      assertStringIncludes(stdout + stderr, place);
    }
  }
});

Deno.test("a reload refuses a broken tsconfig.json, and a new activity process does not read it", async () => {
  using project = service({
    "tsconfig.json": {},
    "app.ts": "class A { n = 1 } export default () => new A().n;",
  });
  await using box = project.start("box", "grid.json", "--watch");
  await box.up();
  const pid = await assertSays(project, 1);
  project.write({ "tsconfig.json": "{ a }", ...work(2) });
  await box.until("it is refused", () => box.stderr.includes("invalid symbol at 1:3"));
  Deno.kill(pid, "SIGKILL");
  await assertSays(project, 1);
  await reload(project, box, { "tsconfig.json": {} });
  await assertSays(project, 1, 2);
});

Deno.test("errors in a compiled file name the user's line", async () => {
  using project = service({ "app.ts": 'export { default } from "./card";' });
  for (const mistake of ["export default <p></b>;", 'export { default } from "absent";']) {
    project.write({ "card.tsx": `interface A {\n}\n\n${mistake}` });
    for (const flags of [[], ["--run-plugins"]]) {
      const { code, stdout, stderr } = await project.run("check", "grid.json", ...flags);
      assertEquals(code === 0, false);
      assertStringIncludes(stdout + stderr, `${project.file("card.tsx")}:4:`);
    }
  }
});

Deno.test("an agent with decorators runs in a sandbox, a simulation and a checked test", async () => {
  const head = `const keys: string[] = [];
const note = (_target: object, key: string) => void keys.push(key);
export class User { @note name = ""; }
if (keys[0] !== "name") throw new Error("a standard decorator");`;
  using project = new Project().write({
    "package.json": {},
    "tsconfig.json": { compilerOptions: { experimentalDecorators: true } },
    "a.ts": teller(head, "keys"),
    "grid.json": gridOf(),
    "a_test.ts": `import { simulate } from "ovid/sim";
Deno.test("it", async () => void await simulate("grid.json", { runs: 1 }));`,
  });
  assertEquals(await project.said("grid.json", "--sandbox"), "name");
  await project.fine("sim", "grid.json", "1");
  await project.fine("test", "--check");
});

/** Answers as a chat model that streams the prompt back in capitals. */
async function mockModel(request: Request): Promise<Response> {
  const { messages: [{ content }] } = await request.json();
  const choices = [
    ...Array.from(content.toUpperCase(), (content) => ({ delta: { content } })),
    { delta: {}, finish_reason: "stop" },
  ];
  const events = [...choices.map((choice) => JSON.stringify({ choices: [choice] })), "[DONE]"];
  return new Response(events.map((event) => `data: ${event}\n\n`).join(""), {
    headers: { "content-type": "text/event-stream" },
  });
}

Deno.test("the AI SDK, React Email and class-validator run before and after a reload", async () => {
  await using model = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, mockModel);
  const mail = (greeting: string) => ({
    "mail/index.tsx": `import { Html, render, Text } from "@react-email/components";
export const mail = (name: string) =>
  render(<Html><Text>${greeting} {name}</Text></Html>, { plainText: true });`,
  });
  using project = service({
    "package.json": { type: "module" },
    "tsconfig.json": {
      compilerOptions: {
        jsx: "react-jsx",
        experimentalDecorators: true,
        paths: { "@/*": ["./*"] },
      },
    },
    ...mail("Hello"),
    "user.ts": `import { IsEmail, MinLength } from "class-validator";
export class User { @IsEmail() email = "none"; @MinLength(2) name = "ann"; }`,
    "app.ts": `import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { streamText } from "ai";
import { validate } from "class-validator";
import { mail } from "@/mail";
import { User } from "./user.js";
const provider = createOpenAICompatible({ name: "mock", baseURL: "http://127.0.0.1:${model.addr.port}" });
export default async (user = new User()) => [
  await mail(await streamText({ model: provider("echo"), prompt: user.name }).text),
  ...(await validate(user)).map(({ property }) => property),
];`,
  });
  await project.install(
    ...npmInstall,
    "@ai-sdk/openai-compatible@2.0.92",
    "@react-email/components@1.0.12",
    "ai@6.0.347",
    "class-validator@0.15.1",
    "react@19.3.1",
    "react-dom@19.3.1",
    "zod@4.6.7",
  );
  await using box = project.start("box", "grid.json", "--watch");
  await box.up();
  await assertSays(project, ["Hello ANN", "email"]);
  await reload(project, box, mail("Goodbye"));
  await assertSays(project, ["Goodbye ANN", "email"]);
});
