// The command that `deno install` makes of a clone, by the line in docs/reference/install.md.

import { assertEquals, assertMatch } from "@std/assert";
import { dirname, join } from "@std/path";
import { freeOffset, makeFolder, making, projectPath, run } from "./support.ts";

Deno.test({
  name: "deno install makes a command of the clone, which keeps its data where it is started",
  ignore: making === undefined,
  async fn() {
    const [root, cwd] = [await makeFolder(), await makeFolder()];
    const PATH = `${join(root, "bin")}:${dirname(Deno.execPath())}:/usr/bin:/bin`;
    const env = { ...Deno.env.toObject(), PATH, DENO_INSTALL_ROOT: root, NO_COLOR: "1" };
    const fine = async (line: string, options = {}) => {
      const { code, stdout, stderr } = await run("/bin/sh", ["-c", line], { cwd, env, ...options });
      assertEquals(code, 0, `${line}\n${stdout}${stderr}`);
      return stdout;
    };
    const page = await Deno.readTextFile(projectPath("docs/reference/install.md"));
    const lock = await Deno.readTextFile(projectPath("deno.lock"));
    await fine(/^deno install .*$/m.exec(page)?.[0] ?? "false", { cwd: projectPath() });
    assertEquals(await Deno.readTextFile(projectPath("deno.lock")), lock);

    const box = `ovid box --port-offset=${freeOffset([5000, 5001])}`;
    assertEquals(await fine(box, { stdin: "put a 1\n" }), "ok\n");
    assertEquals(await fine(box, { stdin: "get a\n" }), "1\n");
    await Deno.remove(join(cwd, ".ovid"), { recursive: true });
    assertEquals(await fine(box, { stdin: "get a\n" }), "No such entry\n");
    assertMatch(
      await fine("ovid new agent counter && cd counter && ovid test"),
      /\| [1-9]\d* passed/,
    );
  },
});
