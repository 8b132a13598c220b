// The compiler must notice a mistake on either side of the seam between the host and an executor.

import { assertMatch, assertNotEquals, assertRejects } from "@std/assert";
import { dirname, join } from "@std/path";
import { Workspace } from "../../../tests/e2e/shared/support.ts";
import { verySlow } from "../../../tests/rigs/slow.ts";
import { projectFiles, ROOT, runDeno } from "../../../tools/files.ts";

const folder = "agents/replicated/executor";

/** Each mistake: the file that it is made in, the edit, and the error that it must cause. */
const mistakes: readonly (readonly [file: string, from: string, to: string, error: RegExp])[] = [
  ...["committing", "gathers", "waiting"].map((field) =>
    [
      `${folder}/executor_state.ts`,
      `\n  ${field}:`,
      `\n  ${field}Now:`,
      new RegExp(`'${field}' does not exist.*\n.*\n.*\n.*executor_view\\.ts`),
    ] as const
  ),
  [`${folder}/executor.ts`, "  regrid(", "  regird(", /'regird' does not exist/],
  ["core/host/regrid.ts", "system?.liveAttrs", "system?.liveAtrs", /'liveAtrs' does not exist/],
  ["core/host/work/deletion.ts", "derived?.entity", "derived?.entiti", /'entiti' does not exist/],
  [
    "core/host/options.ts",
    "  readonly seed:",
    "  readonly isNew?: boolean;\n  readonly seed:",
    /'isNew' is missing.*\n.*\n.*\n.*inner_host\.ts/,
  ],
];

verySlow.test("a renamed field, a misspelt hook and an option that is not forwarded fail the type check", async () => {
  using workspace = new Workspace();
  for (const file of await projectFiles(ROOT)) {
    if (!/^(core\/|agents\/|deno\.(json|lock)$|package\.json$|tools\/std\.d\.ts$)/.test(file)) {
      continue;
    }
    Deno.mkdirSync(dirname(join(workspace.path, file)), { recursive: true });
    Deno.copyFileSync(join(ROOT, file), join(workspace.path, file));
  }
  for (const [file, from, to] of mistakes) {
    const before = Deno.readTextFileSync(join(workspace.path, file));
    const after = before.replace(from, to);
    assertNotEquals(after, before, `${file} has ${JSON.stringify(from)}`);
    Deno.writeTextFileSync(join(workspace.path, file), after);
  }
  const check = () => runDeno(["check", `${folder}/executor.ts`], "", workspace.path);
  const { message } = await assertRejects(check, Error);
  for (const [, , , error] of mistakes) assertMatch(message, error);
});
