// `ovid box GRID --watch`: a user edits an agent while it runs.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

/** An agent that counts lines; `words` come before the count, which is durable. */
function counter(words: string, more = ""): string {
  return `import { defineAgent } from "ovid";
import { z } from "zod";
import { format } from "./format.ts";
export default defineAgent({
  type: "own",
  version: 1,
  doc: "Counts lines.",
  attrs: z.object({}),
  protocol: {},
  devices: ["terminal"],
  record: z.object({ line: z.string() }),
  durable: () => ({ count: 0 }),
  apply: (durable) => void durable.count++,
  init: () => ({ since: 0 }),
  start(state, ctx, why) {
    ctx.output("terminal", { type: "print", text: format("start " + why, state.durable.count) });
  },
  on: {},
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type !== "line") return;
      ${more}
      ctx.append({ line: event.text });
      state.since++;
      ctx.output("terminal", { type: "print", text: format("${words} " + state.since, state.durable.count) });
    },
  },
});
`;
}

/** The next version of it, which counts in another way. */
const nextVersion = counter("third").replace("version: 1", "version: 2")
  .replace("({ count: 0 })", "({ counts: [] as string[] })")
  .replace(
    "(durable) => void durable.count++",
    "(durable, { line }) => void durable.counts.push(line)",
  )
  .replaceAll("state.durable.count", "state.durable.counts.length")
  .replace(
    "init:",
    "upgrade: (durable) => ({ counts: Array.from({ length: durable.count }, () => 'old') }),\n  init:",
  );

const format = (sign: string) =>
  `export const format = (words: string, count: number): string => words + "${sign}" + count;`;

class Workshop extends RealBoxes {
  readonly path = this.workspace.path;
  readonly box = this.addresses[0] ?? "";

  /** Writes a file as most editors do. */
  replace(name: string, text: string): void {
    this.writeFile(`${name}.new`, text);
    Deno.renameSync(`${this.path}/${name}.new`, `${this.path}/${name}`);
  }
}

Deno.test("--watch reloads a plugin in place, keeps what is durable, and keeps the old one when it must", async () => {
  await using workshop = new Workshop();
  const grid = { agents: { own: { type: "./own.ts", box: workshop.box } } };
  workshop.writeFile("grid.json", JSON.stringify(grid));
  workshop.writeFile("format.ts", format(": "));
  workshop.writeFile("own.ts", counter("first"));
  {
    await using box = workshop.run("box", workshop.grid, workshop.box, "--watch");
    const printed = async (line: string) => {
      await eventually(line, () => box.stdout.split("\n").includes(line), 60_000);
    };
    const logged = async (words: string) => {
      await eventually(words, () => box.stderr.includes(words), 60_000);
    };
    const typed = async (line: string) => {
      await box.type("a line\n");
      await printed(line);
    };
    await printed("start new: 0");
    await typed("first 1: 1");
    await typed("first 2: 2");

    workshop.replace("own.ts", counter("second"));
    await printed("start recovered: 2");
    await typed("second 1: 3");

    // Edit a file that it imports.
    workshop.writeFile("format.ts", format("; "));
    await printed("start recovered; 3");
    await typed("second 1; 4");

    workshop.writeFile("own.ts", counter("broken").replace("record: z", "record: {{ z"));
    await logged("own.ts goes on as it was");
    await logged(`${workshop.path}/own.ts:11:`);
    await typed("second 2; 5");

    workshop.writeFile("own.ts", counter("broken").replace("on: {}", "on: { none() {} }"));
    await logged("on.none handles a message that is not in protocol");
    await typed("second 3; 6");

    workshop.writeFile(
      "own.ts",
      nextVersion.replace("({ counts: Array", "oops({ counts: Array") +
        "\nfunction oops(..._: unknown[]): never {\n  throw new Error('no upgrade today');\n}\n",
    );
    await logged("no upgrade today");
    await typed("second 4; 7");

    workshop.writeFile("own.ts", nextVersion);
    await printed("start recovered; 7");
    await typed("third 1; 8");
    // A reload with another apply() is over once the earlier records are folded.
    await eventually("the third reload", () => box.stderr.split("reloaded ").length > 3, 60_000);
    box.kill("SIGKILL");
    await box.end();
  }
  // The result of upgrade() is on disk, and the old version's records are not read again.
  await using box = workshop.run("box", workshop.grid, workshop.box);
  await eventually("its start", () => box.stdout.includes("start recovered; 8\n"), 60_000);
  await box.type("a line\n");
  await eventually("the next count", () => box.stdout.includes("third 1; 9\n"), 60_000);
});

/** An agent that appends a record for each request. */
const voter = (ballot: string, type = "voter") =>
  `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "${type}",
  protocol: { vote: z.object({}), votes: z.object({ count: z.int() }) },
  requests: { vote: "votes" },
  record: z.object({ ballot: z.literal(${ballot}) }),
  durable: () => ({ count: 0 }),
  apply: (durable) => void durable.count++,
  on: {
    vote({ durable }, _, ctx) {
      ctx.append({ ballot: ${ballot} });
      ctx.answer({ type: "votes", count: durable.count });
    },
  },
});
`;

Deno.test("--watch restarts the boxes only with code that starts on their data", async () => {
  await using workshop = new Workshop();
  const { box } = workshop;
  const saveGrid = (type: string) =>
    workshop.writeFile("grid.json", {
      agents: { group: { type: "./group.ts", boxes: [box] }, single: { type, box } },
    });
  saveGrid("./single.ts");
  workshop.writeFile("group.ts", voter("1", "group"));
  workshop.writeFile("single.ts", voter("1"));
  await using grid = workshop.run("box", workshop.grid, "--watch");
  /** Acts, and returns the log from then on, once that has these words. */
  async function logs(words: string, act: () => void) {
    const { length } = grid.stderr;
    act();
    await eventually(words, () => grid.stderr.includes(words, length), 120_000);
    return grid.stderr.slice(length);
  }
  let count = 0;
  async function vote() {
    count++;
    for (const agent of ["group", "single"]) {
      const flags = [`--key=${count}`, "--timeout=60000"];
      const answer = await workshop.fine("send", workshop.grid, agent, '{"type":"vote"}', ...flags);
      assertEquals(answer, `votes {"count":${count}}\n`);
    }
  }
  await logs("up, seed", () => {});
  await vote();
  const refused = "the grid goes on as it was: The stored data do not fit. To begin empty";
  const edits = { "record": voter("2", "group"), 'type "group" wrote': voter("1", "other") };
  for (const [why, text] of Object.entries(edits)) {
    assertStringIncludes(await logs(refused, () => workshop.replace("group.ts", text)), why);
  }
  await logs("up, seed", () => workshop.replace("group.ts", voter("1", "group")));
  await vote();
  // The records of an agent on one box do not outlast a graceful stop.
  workshop.writeFile("next.ts", voter("2"));
  await logs("up, seed", () => saveGrid("./next.ts"));
  await vote();
  assertEquals(grid.stderr.includes("has ended"), false, grid.stderr);
});

Deno.test("ovid box GRID --watch watches in every box, and a fault names the file of its author", async () => {
  await using workshop = new Workshop();
  const other = workshop.addresses[1];
  workshop.writeFile("own.ts", counter("first"));
  workshop.writeFile("format.ts", format(": "));
  workshop.writeFile(
    "grid.json",
    JSON.stringify({
      agents: {
        own: { type: "./own.ts", box: workshop.box },
        dummy: { type: "dummy", box: other },
      },
    }),
  );
  await using grid = workshop.run("box", workshop.grid, "--watch");
  const logged = async (words: string) => {
    await eventually(words, () => grid.stderr.includes(words), 60_000);
  };
  await eventually("its start", () => grid.stdout.includes("start new: 0\n"), 60_000);
  workshop.writeFile(
    "own.ts",
    counter("second", `if (event.text === "oops") throw new Error("oops");`),
  );
  await logged(`${workshop.box} | info reloaded ${workshop.path}/own.ts for own`);
  await grid.type("oops\n");
  await logged(
    `agent own starts again from its durable state: ${workshop.path}/own.ts:22:40: Error: oops`,
  );
  await eventually("its start", () => grid.stdout.split("start ").length === 4, 60_000);
  await grid.type("a line\n");
  await eventually("an answer", () => grid.stdout.includes("second 1: 1\n"), 60_000);
  assertEquals(grid.stderr.includes("blob:"), false);
  assertStringIncludes(grid.stderr, `${workshop.path}/own.ts:22:40)`);
});

Deno.test("--watch leaves activities alone if only an agent that shares a file with them is edited", async () => {
  await using workshop = new Workshop();
  const own = { type: "./own.ts", activities: "./work.ts", box: workshop.box };
  const agent = (words: string) =>
    counter(words).replace(
      "protocol: {},",
      "protocol: {}, activities: { greet: { input: z.null(), output: z.string() } },",
    ).replace("on: {},", "on: {}, onResult: { greet() {} },");
  const work = (word: string) =>
    `import { format } from "./format.ts";\nexport default { greet: () => format("${word}", 1) };`;
  workshop.writeFile("grid.json", JSON.stringify({ agents: { own } }));
  workshop.writeFile("format.ts", format(": "));
  workshop.writeFile("own.ts", agent("first"));
  workshop.writeFile("work.ts", work("hello"));
  await using box = workshop.run("box", workshop.grid, workshop.box, "--watch");
  await eventually("its start", () => box.stdout.includes("start new: 0"), 60_000);
  const reloaded = () =>
    Array.from(box.stderr.matchAll(/reloaded \S*?(\w+\.ts) /g), ([, name]) => name);
  const edits = [["own.ts", agent("second")], ["own.ts", agent("third")], ["work.ts", work("hi")]];
  for (const [index, [name, text]] of edits.entries()) {
    workshop.replace(name, text);
    await eventually(`the reload of ${name}`, () => reloaded().length > index, 60_000);
  }
  assertEquals(reloaded(), ["own.ts", "own.ts", "work.ts"]);
});
