// Follows a page of the manual as its reader would, in one shell: saves its files, makes its edits, runs its `sh`
// blocks, and compares what each prints with the `text` block after it.

import { assert, assertEquals, fail } from "@std/assert";
import { join } from "@std/path";
import { isShown } from "./shown_output.ts";
import { ovidCommand, Running } from "./support.ts";

const secondsMax = 240;
const endOfBlock = "(end of block)\n";

interface Block {
  readonly commands: string;
  readonly expected: string;
}

/** Applies a diff of one hunk, whose first line names the file. */
function edited(text: string | undefined, diff: string): string {
  const lines = diff.trimEnd().split("\n").slice(1);
  const without = (sign: string) =>
    lines.filter((line) => !line.startsWith(sign)).map((line) => line.slice(1)).join("\n");
  const parts = text?.split(without("+"));
  assert(parts?.length === 2, `this edit does not fit exactly one place:\n${diff}`);
  return parts.join(without("-"));
}

/** A block that begins with `// NAME` is a file, and one that begins with `--- NAME` edits it. */
function blocksOf(page: string): Block[] {
  const files = new Map<string, string>();
  const fences = page.matchAll(/^```(\w+)[^\n]*\n(.*?)^```\n(?:\n```text\n(.*?)^```)?/gms);
  return [...fences].flatMap(([, language, body = "", expected = ""]) => {
    if (language === "sh") return { commands: body, expected };
    const name = /^(?:\/\/|---) (\w+\.\w+)\n/.exec(body)?.[1];
    if (name === undefined) return [];
    const text = language === "diff" ? edited(files.get(name), body) : body;
    files.set(name, text);
    return { commands: `cat > ${name} <<'END'\n${text}END\n`, expected };
  });
}

function logsBelow(folder: string): string {
  return Array.from(Deno.readDirSync(folder), ({ name, isDirectory }) => {
    const path = join(folder, name);
    if (isDirectory && !name.startsWith(".")) return logsBelow(path);
    return /\.log$|^answers$/.test(name) ? `${name}:\n${Deno.readTextFileSync(path)}` : "";
  }).join("");
}

/** Returns all that the page has printed. It needs Linux's `timeout`, which ends all that the page has started. */
export async function followPage(page: string, cwd: string): Promise<string> {
  const { command, args } = ovidCommand([]);
  const words = [command, ...args].map((word) => `'${word}'`).join(" ");
  Deno.mkdirSync(join(cwd, "bin"));
  Deno.writeTextFileSync(join(cwd, "bin/ovid"), `#!/bin/sh\nexec ${words} "$@"\n`, { mode: 0o755 });
  const blocks = blocksOf(page);
  assert(blocks.some(({ expected }) => expected !== ""), "the page shows no output");
  const script = blocks.map(({ commands }) => `${commands}printf '${endOfBlock}'\n`).join("");

  const line = ["--kill-after=15", `${secondsMax}`, "bash", "-c", `${script}wait`];
  const env = { PATH: `${join(cwd, "bin")}:${Deno.env.get("PATH")}`, no_proxy: "127.0.0.1" };
  await using shell = new Running([], { command: "timeout", line, cwd, env });
  const { code } = await shell.end();

  const printed = shell.stdout.split(endOfBlock);
  for (const [index, { commands, expected }] of blocks.entries()) {
    if (isShown(printed[index] ?? "", expected)) continue;
    const found = `${commands}${printed[index]}\nThe page shows:\n${expected}`;
    fail(`${found}\n${shell.stderr}\n${logsBelow(cwd)}`);
  }
  assertEquals(code, 0, shell.stderr);
  return shell.stdout;
}
