import { assertEquals, assertStringIncludes } from "@std/assert";
import { stripAnsiCode } from "@std/fmt/colors";
import { join, toFileUrl } from "@std/path";
import { linuxTest } from "../../tests/rigs/linux.ts";
import { slow } from "../../tests/rigs/slow.ts";

const log = toFileUrl(join(import.meta.dirname ?? "", "log.ts")).href;

/**
 * Logs `a` to `d` at each level, in a process of its own, and `e` and `f` after `act`: its standard
 * error and output.
 */
async function write(options: object, act = ""): Promise<[stderr: string, stdout: string]> {
  const { stderr, stdout } = await new Deno.Command(Deno.execPath(), {
    args: [
      "eval",
      `import { openLog } from ${JSON.stringify(log)};
      const log = openLog(${JSON.stringify(options)});
      log.debug("a"); log.info("b"); log.warn("c"); log.error("d");
      ${act && `${act} log.info("e"); log.info("f");`}`,
    ],
    cwd: join(import.meta.dirname ?? "", "..", ".."),
  }).output();
  return [new TextDecoder().decode(stderr), new TextDecoder().decode(stdout)];
}

Deno.test("openLog(): standard error has no colours in a pipe, and debug lines only when asked", async () => {
  assertEquals(await write({ debug: false }), ["info b\nwarn c\nerror d\n", ""]);
  assertEquals(await write({ debug: true }), ["debug a\ninfo b\nwarn c\nerror d\n", ""]);
});

slow.test("openLog(): a text can neither begin a line nor reach the terminal as an escape", async () => {
  const act = String.raw`log.warn("x\nerror forged\r\x1b[2J\x9b");`;
  const [text] = await write({ debug: false }, act);
  assertStringIncludes(text, "warn x\n    error forged\\r\\u001b[2J\\u009b\ninfo e");
  const [json] = await write({ debug: false, format: "json" }, act);
  assertStringIncludes(json, String.raw`"x\nerror forged\r\u001b[2J\u009b"`);
});

slow.test("openLog(): a file keeps what it had, and gets each line with its time", async () => {
  const folder = await Deno.makeTempDir();
  try {
    const file = join(folder, "new", "box.log");
    for (const format of ["text", "json"]) {
      assertStringIncludes((await write({ debug: false, file, format }))[0], "d");
    }
    const lines = Deno.readTextFileSync(file).trimEnd().split("\n");
    assertEquals(lines.slice(0, 3).map((line) => line.replace(/^\S+Z /, "")), [
      ...["info b", "warn c", "error d"],
    ]);
    assertEquals(lines.slice(3).map((line) => JSON.parse(line).text), ["b", "c", "d"]);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

linuxTest(
  "openLog(): a full disk is reported once, and the log file goes on when there is room",
  async () => {
    const folder = await Deno.makeTempDir();
    try {
      const file = join(folder, "box.log");
      await Deno.symlink("/dev/full", file);
      const text = await write({ debug: false, file }, `Deno.removeSync(${JSON.stringify(file)});`);
      const lines = stripAnsiCode(text[0]).trimEnd().split("\n");
      assertEquals(lines.slice(1), [
        "info b",
        "warn c",
        "error d",
        "info e",
        "info f",
      ]);
      assertStringIncludes(lines[0] ?? "", `error Cannot write to log file "${file}": `);
      assertEquals((await Deno.readTextFile(file)).match(/info \w$/gm), ["info e", "info f"]);
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  },
);
