// Follows the pages of the manual that share the example of invoices. It adds the starts and stops that they describe in words.

import { findProgram } from "../rigs/programs.ts";
import { followPage } from "./page_shell.ts";
import { freePorts, projectPath, Workspace } from "./support.ts";

const pages = [
  "changes/import_and_export",
  "operations/replicate",
  "operations/monitor",
  "operations/backup",
];
const start =
  "ovid box grid.json > box.log 2>&1 &\nuntil grep -qs 'up, seed' box.log; do sleep 0.2; done";
const compare = `
\`\`\`sh
ovid dump grid.json invoices --data .ovid/grid | cmp - invoices.jsonl && echo equal
\`\`\`

\`\`\`text
equal
\`\`\`
`;

Deno.test("the manual's invoices are imported and restored (needs Linux and sqlite3)", {
  ignore: Deno.build.os !== "linux" || findProgram("sqlite3") === undefined,
}, async () => {
  using workspace = new Workspace();
  const ports = freePorts(3);
  const deno = `'${Deno.execPath()}' run -A --config '${projectPath("deno.json")}'`;
  const text = pages.map((page) => Deno.readTextFileSync(projectPath(`docs/${page}.md`))).join("")
    .replaceAll(/:540([123])\b/g, (_, number) => `:${ports[number - 1]}`)
    .replaceAll("npx ovid", "ovid")
    .replace(/^node /m, () => `${start}\n${deno} `)
    .replace(/^mv /m, () => "kill $!; wait\nmv ");
  await followPage(text + compare, workspace.path);
});
