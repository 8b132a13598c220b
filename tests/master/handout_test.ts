// The servers in the documentation pass their tests, wherever their languages are installed.

import { assertEquals } from "@std/assert";
import { foreignLauncher, runBuild } from "../../master/foreign.ts";
import { gradeFolder } from "../../master/grader.ts";
import { Folder, freePorts } from "./support.ts";

async function read(path: string): Promise<string> {
  return await Deno.readTextFile(new URL(`../../${path}`, import.meta.url));
}

async function runs(command: string): Promise<boolean> {
  return (await new Deno.Command("sh", { args: ["-c", command] }).output()).success;
}

const hasPython = await runs("python3 --version");

Deno.test(
  { name: "the handout's server passes the handout's test", ignore: !hasPython },
  async () => {
    const handout = await read("docs/teaching/grading/handout.md");
    const [start, server, input, output] = Array.from(
      handout.matchAll(/^```\w+\n(.*?)^```$/gms),
      ([, block = ""]) => block,
    );
    using folder = new Folder();
    folder.write({
      process: start ?? "",
      "server.py": server ?? "",
      "alone.input": input?.replaceAll("10000", String(freePorts(1))) ?? "",
      "alone.output": output ?? "",
    });
    Deno.chmodSync(folder.file("process"), 0o755);
    const launcher = foreignLauncher(folder.file("process"));
    const { tests: [result] } = await gradeFolder(folder.path, { launcher });
    assertEquals([result?.verdict, result?.runs, result?.notes], ["correct", 1, []]);
    assertEquals(result?.actual?.split("\n").length, 3);
  },
);

const solutions = await read("docs/teaching/grading/solutions.md");
const needed: Readonly<Record<string, boolean>> = {
  Python: hasPython,
  Go: await runs("go version"),
  Java: await runs("javac -version && java -version"),
};

for (const [language, isThere] of Object.entries(needed)) {
  const name = `the solution in ${language} passes the assignment that ovid new lab writes`;
  Deno.test({ name, ignore: !isThere }, async () => {
    const [, section = ""] = solutions.split(`## ${language}\n`);
    const files = section.split("\n## ")[0]?.matchAll(/^`(\S+)`:\n\n```\w+\n(.*?)^```$/gms) ?? [];
    const ports = freePorts(6);
    using folder = new Folder();
    for (const [, file = "", text = ""] of files) {
      folder.write({ [file]: text.replaceAll("20000", String(ports + 3)) });
      Deno.chmodSync(folder.file(file), 0o755);
    }
    const script = await read("examples/lab/public/crash.input");
    folder.write({
      "crash.input": script.replaceAll(/\b1000(\d)$/gm, (_, id) => String(ports + Number(id))),
      "crash.output": await read("examples/lab/public/crash.output"),
    });
    if (language !== "Python") {
      assertEquals(await runBuild({ folder: folder.path, msMax: 120_000 }), undefined);
    }
    const launcher = foreignLauncher(folder.file("process"));
    const { tests: [result] } = await gradeFolder(folder.path, { launcher });
    assertEquals([result?.verdict, result?.faults], ["correct", []]);
  });
}
