// Follows the manual's pages on importing and on operating. It adds the starts and stops that they
// describe in words.

import { linuxTest } from "../../rigs/linux.ts";
import { findProgram } from "../../rigs/programs.ts";
import { followPage } from "../shared/page_shell.ts";
import { freePorts, projectPath, Workspace } from "../shared/support.ts";

const read = (path: string) => Deno.readTextFileSync(projectPath(path));
const block = (language: string, body: string) => `\n\`\`\`${language}\n${body}\n\`\`\`\n`;
const deno = `'${Deno.execPath()}' run -A --config '${projectPath("deno.json")}'`;
const start =
  "ovid box grid.json > box.log 2>&1 &\nuntil grep -qs 'up, seed' box.log; do sleep 0.2; done";
const stop = "kill $!; wait";

/** Follows `page`, with free ports in place of those in `written`. */
async function follow(page: string, written: readonly string[]): Promise<void> {
  using workspace = new Workspace();
  // In their order, in which the program lists boxes.
  const free = freePorts(written.length).map(String).sort();
  const moved = page.replaceAll(/\b\d{4}\b/g, (port) => free[written.indexOf(port)] ?? port);
  await followPage(moved.replaceAll("npx --no -- ovid", "ovid"), workspace.path);
}

Deno.test("the manual's invoices are imported and exported (needs Linux and sqlite3)", {
  ignore: Deno.build.os !== "linux" || findProgram("sqlite3") === undefined,
}, async () => {
  const page = read("docs/changes/import_and_export.md")
    .replace(/^node /m, () => `${start}\n${deno} `);
  await follow(page + block("sh", stop), ["5401"]);
});

/** Gives the meter 5,000 customers, and waits until all are charged, so that its data rest. */
const fill = `// fill.mjs
import { AgentClient } from "ovid/client";

await using meter = new AgentClient({ agent: "meter", boxes: ["127.0.0.1:5100"] });
const add = (n) => meter.ask({ type: "add", customer: n === 0 ? "ann" : "c" + n, amount: 6 });
for (let n = 0; n < 5000; n += 200) {
  await Promise.all(Array.from({ length: 200 }, (_, index) => add(n + index)));
}
while (await meter.count({ where: { owes: true } }) > 0) {
  await new Promise((resolve) => setTimeout(resolve, 200));
}`;

linuxTest("the manual's meter is replicated, inspected and restored", async () => {
  const project = ["agent.ts", "activities.ts", "stand_in.ts", "invariant.ts", "grid.json"]
    .map((name) => block("ts", `// ${name}\n${read(`examples/service/${name}`)}`));
  const dump = "ovid dump grid.json meter";
  const page = [
    ...project,
    block("js", fill),
    block("sh", `${start}\n${deno} fill.mjs\n${dump} > before`),
    read("docs/operations/replicate.md"),
    read("docs/operations/monitor.md"),
    read("docs/operations/backup.md").replace(/^mv /m, () => `${stop}\nmv `),
    block("sh", `${dump} --data .ovid/grid | cmp - before && wc -l < before`),
    block("text", "5000"),
  ];
  await follow(page.join(""), ["5100", "5101", "5102", "5103", "8080"]);
});
