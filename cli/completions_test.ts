// Runs the scripts of `ovid completions` in the installed shells. For a missing shell, the script
// is only compared with the table.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { fromFileUrl, join } from "@std/path";
import { flagsIn } from "./shell/command.ts";
import { commands } from "./commands.ts";
import { main } from "./main.ts";
import { slow } from "../tests/rigs/slow.ts";

const loaded = await Promise.all(commands.map((entry) => entry.load()));

async function scriptOf(shell: string): Promise<string> {
  const { log } = console;
  const lines: string[] = [];
  console.log = (line: string) => void lines.push(line);
  try {
    assertEquals(await main(["completions", shell]), 0);
  } finally {
    console.log = log;
  }
  return `${lines.join("\n")}\n`;
}

/**
 * What a shell prints after it has read the completions and run `program`; undefined if the shell
 * is missing.
 */
async function shell(name: string, program: string): Promise<string | undefined> {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(join(folder, "completions"), await scriptOf(name));
    const { code, stdout, stderr } = await new Deno.Command(name, {
      args: ["-c", program.replace("SCRIPT", "./completions")],
      cwd: folder,
      stdin: "null",
      env: { HOME: folder, XDG_CONFIG_HOME: folder },
    }).output();
    const decoder = new TextDecoder();
    assertEquals([code, decoder.decode(stderr)], [0, ""]);
    return decoder.decode(stdout);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound && name !== "bash") return undefined;
    throw error;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

for (const name of ["bash", "zsh", "fish"]) {
  Deno.test(`ovid completions ${name}: has every command, flag and word that the help has`, async () => {
    const script = await scriptOf(name);
    for (const { name, flags, words = [] } of loaded) {
      assertStringIncludes(script, name);
      for (const word of words) assertStringIncludes(script, word);
      for (const flag of flagsIn(flags).filter(({ doc }) => doc !== "")) {
        assertStringIncludes(script, flag.name, name);
      }
    }
    assert(!script.includes("--supervised") && !script.includes("-l supervised"));
  });
}

/** Lines with the cursor at their ends, and their completions other than files. */
const completed = {
  "ovid bo": "box",
  "ovid sim --mer": "--mermaid",
  "ovid explore l": "lease",
  "ovid help gr": "grade graph grid",
  "ovid sim nowhere": "",
  "ovid export comp": "compose",
  "ovid export --image x com": "compose",
  // Only the first operand completes to such a word.
  "ovid export compose com": "",
  "ovid export --image com": "",
  // A command's name as an operand does not start that command.
  "ovid check graph --mer": "",
};

Deno.test("ovid completions bash: completes commands, flags and first operands", async () => {
  const complete = `source SCRIPT
complete_line() { COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _ovid; echo "\${COMPREPLY[@]}"; }
complete_line ovid sim --runs = 3 pax
${Object.keys(completed).map((line) => `complete_line ${line}`).join("\n")}`;
  const printed = await shell("bash", complete);
  assertEquals(printed?.split("\n").slice(1, -1), Object.values(completed));
  assertStringIncludes(printed?.split("\n")[0] ?? "", "paxos");
});

Deno.test("ovid completions fish: completes commands, flags and first operands", async () => {
  const complete = `source SCRIPT
for line in ${Object.keys(completed).map((line) => `'${line}'`).join(" ")}
  echo (complete -C $line | string replace -r '\\t.*' '' | string match -v completions)
end`;
  const printed = await shell("fish", complete);
  if (printed === undefined) return;
  assertEquals(printed.split("\n").slice(0, -1), Object.values(completed));
});

Deno.test("ovid completions zsh: is a script that zsh can read", async () => {
  const printed = await shell("zsh", "zsh -n SCRIPT && echo read");
  assert(printed === undefined || printed === "read\n", printed);
});

slow.test("ovid completions: an unknown shell suggests the nearest", async () => {
  const main = fromFileUrl(new URL("main.ts", import.meta.url));
  const { code, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "--no-check", "--quiet", main, "completions", "bsh"],
    env: { NO_COLOR: "1" },
  }).output();
  assertEquals(code, 2);
  assertStringIncludes(new TextDecoder().decode(stderr), "Did you mean bash");
});
