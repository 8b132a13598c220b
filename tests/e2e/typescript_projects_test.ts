// Activities run the code of existing TypeScript projects, however a box comes to load them.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { mapValues } from "../../core/data/record.ts";
import { eventually } from "../eventually.ts";
import { gridOf, Project, teller } from "./packages_support.ts";
import { freePorts, type Running } from "./support.ts";
import { likeBefore, likeTsx, packages, type Sample } from "./typescript_samples.ts";

const flow = `import { defineWorkflow } from "ovid";
import { z } from "zod";
export default defineWorkflow({
  type: "job", input: z.null(), output: z.any(),
  activities: { work: { input: z.null(), output: z.any(), timeoutMs: 60_000, attempts: 2 } },
  *run(flow) { return yield* flow.run("work", null); },
});`;

/** A project whose activity returns what the default export of app.ts does. */
function service(files: Readonly<Record<string, unknown>>): Project {
  const job = { type: "./flow.ts", activities: "./work.ts", box: `127.0.0.1:${freePorts(1)[0]}` };
  return new Project().write({ "grid.json": { job }, "flow.ts": flow, ...work(1), ...files });
}

function work(version: number): Record<string, string> {
  return {
    "work.ts": `import app from "./app.ts";
export default { work: async () => ({ version: ${version}, pid: Deno.pid, said: await app() }) };`,
  };
}

/** Runs the workflow, and returns the id of the activity's process. */
async function assertSays(project: Project, said: unknown, version = 1): Promise<number> {
  const start = { type: "start", key: crypto.randomUUID(), input: null, wait: true };
  const answer = await project.fine(
    "send",
    "grid.json",
    "job",
    JSON.stringify(start),
    "--timeout",
    "60000",
  );
  assertStringIncludes(answer, '"output"');
  const { pid, ...output } = JSON.parse(answer.slice(answer.indexOf("{"))).output;
  assertEquals(output, { version, said });
  return pid;
}

async function reload(project: Project, box: Running, files: Record<string, unknown>) {
  const count = () => box.stderr.split("reloaded").length;
  const before = count();
  project.write(files);
  await eventually("a reload", () => count() > before);
}

function filesOf(samples: Readonly<Record<string, Sample>>): Record<string, unknown> {
  const names = Object.keys(samples);
  const files = Object.entries(samples).flatMap(([name, { files }]) =>
    Object.entries(files).map(([path, content]) => [`${name}/${path}`, content])
  );
  return {
    ...packages,
    ...Object.fromEntries(files),
    "app.ts": `${names.map((name) => `import ${name} from "./${name}/main.ts";`).join("\n")}
export default async () => ({ ${names.map((name) => `${name}: String(await ${name}())`)} });`,
  };
}

const npmInstall = ["npm", "install", "--no-audit", "--prefer-offline"] as const;

Deno.test("a project's TypeScript means the same wherever it is loaded", async (test) => {
  const samples = { ...likeTsx, ...likeBefore };
  const said = mapValues(samples, ({ says }) => says);
  const otherJsx = { "importSource/tsconfig.json": { compilerOptions: { jsx: "preserve" } } };

  await test.step("at the start, and after an edit of a module or a tsconfig.json", async () => {
    using project = service(filesOf(samples));
    await using box = project.start("box", "grid.json", "--watch");
    await box.up();
    await assertSays(project, said);
    await reload(project, box, work(2));
    await assertSays(project, said, 2);
    await reload(project, box, otherJsx);
    await assertSays(project, { ...said, importSource: "react:p" }, 2);
  });

  await test.step("in a replaced process, which keeps the tsconfig.json of the start", async () => {
    using project = service(filesOf(samples));
    await using box = project.start("box", "grid.json");
    await box.up();
    const pid = await assertSays(project, said);
    project.write({ ...otherJsx, "jsx/tsconfig.json": {} });
    Deno.kill(pid, "SIGKILL");
    await assertSays(project, said);
  });

  await test.step("in checks and tests", async () => {
    using project = service({
      ...filesOf(samples),
      "app_test.ts": `import { assertEquals } from "@std/assert"; import app from "./app.ts";
Deno.test("app", async () => assertEquals(await app(), ${JSON.stringify(said)}));`,
    });
    await project.fine("check", "grid.json");
    await project.fine("check", "grid.json", "--run-plugins");
    await project.fine("test");
  });

  await test.step("in an exported folder", async () => {
    using exported = new Project();
    {
      using project = service(filesOf(samples));
      await project.fine("export", "folder", "grid.json", "--out", exported.path);
    }
    await using box = exported.start("box", "grid.json");
    await box.up();
    await assertSays(exported, said);
  });
});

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
