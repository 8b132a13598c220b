// An assignment for a class, from `ovid new lab` to Gradescope's results.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { dirname, join } from "@std/path";
import { unzipSync } from "fflate";
import { makeFolder, ovid, projectPath, run, warm } from "./support.ts";

const env = { ...warm, PATH: Deno.env.get("PATH") ?? "" };
const hasPython = (await run("sh", ["-c", "python3 --version"], { env })).code === 0;

/** Unpacks an archive as Gradescope does, beside the data of a submission. */
async function openArchive(archive: string) {
  const root = join(dirname(archive), "autograder");
  const write = async (path: string, text: string | Uint8Array) => {
    await Deno.mkdir(dirname(join(root, path)), { recursive: true });
    await Deno.writeFile(
      join(root, path),
      typeof text === "string" ? new TextEncoder().encode(text) : text,
    );
  };
  for (const [path, bytes] of Object.entries(unzipSync(await Deno.readFile(archive)))) {
    await write(`source/${path}`, bytes);
  }
  await Deno.mkdir(join(root, "results"));
  await write("submission_metadata.json", '{"id": 42, "users": [{"id": 7, "name": "Ann"}]}');
  return { root, write };
}

/** Runs the archive's setup. Returns the environment of the autograder. */
async function setUp(root: string): Promise<Record<string, string>> {
  // The executable has unpacked itself before.
  await Deno.symlink(warm.OVID_CACHE, join(root, "source/cache"));
  const plain = { PATH: env.PATH };
  const setup = await run("bash", [join(root, "source/setup.sh")], { env: plain });
  assertMatch(setup.stdout, /^ovid \d/, setup.stderr);
  return plain;
}

Deno.test({
  name: "ovid pack --gradescope: the archive grades a submission in Gradescope's folders",
  // Gradescope runs it as root.
  ignore: Deno.uid() !== 0 || !hasPython,
}, async () => {
  const cwd = await makeFolder();
  const lab = join(cwd, "chat");
  assertEquals((await ovid(["new", "lab", "chat"], { cwd })).code, 0);
  await Deno.remove(join(lab, "public/crash.input"));
  await Deno.remove(join(lab, "public/crash.output"));
  // Its sleeps take longer than a second, so we see the script.
  const points = { "public/alone": 3, hidden: { seed: "secret", seconds: 1 } };
  await Deno.writeTextFile(join(lab, "points.json"), JSON.stringify(points));
  await Deno.writeTextFile(join(lab, "setup.sh"), "touch installed");
  const packed = await ovid(["pack", "chat", "--gradescope"], { cwd });
  assertEquals([packed.stdout, packed.stderr], ["wrote chat.zip\n", ""]);

  const { root, write } = await openArchive(join(cwd, "chat.zip"));
  const page = await Deno.readTextFile(projectPath("docs/teaching/grading/solutions.md"));
  const [, start = "", server = ""] =
    /^## Python\n.*?^```sh\n(.*?)^```.*?^```python\n(.*?)^```/ms.exec(page) ?? [];
  await write("submission/process", start);
  await write("submission/server.py", server);

  const plain = await setUp(root);
  await Deno.stat(join(root, "source/installed"));
  const graded = await run("sh", ["source/run_autograder"], { cwd: root, env: plain });
  assertEquals(graded.code, 0, graded.stdout + graded.stderr);
  const { tests } = JSON.parse(await Deno.readTextFile(join(root, "results/results.json")));
  assertEquals(
    tests.map(({ name, score, max_score }: Record<string, unknown>) => [name, score, max_score]),
    [["hidden", 0, 1], ["public/alone", 3, 3]],
    graded.stdout + graded.stderr,
  );
  // The script depends on the submission's id.
  const again = await ovid(["grade", "chat", "--simulated", "--submission-id", "42"], { cwd });
  const [script = "none"] = /The script:\n( {2}\d .*\n)+/.exec(again.stdout) ?? [];
  assertStringIncludes(tests[0].output, script);
});

Deno.test("ovid pack --gradescope: a lab of agents is graded by its simulations", async () => {
  const cwd = await makeFolder();
  assertEquals((await ovid(["new", "lab", "causal", "--agents"], { cwd })).code, 0);
  const points = { causal: { points: 3, runs: 5 } };
  await Deno.writeTextFile(join(cwd, "causal/tests/points.json"), JSON.stringify(points));
  const args = ["pack", "causal/tests", "--gradescope", "--out", "causal.zip"];
  assertEquals((await ovid(args, { cwd })).stdout, "wrote causal.zip\n");
  const { root, write } = await openArchive(join(cwd, "causal.zip"));
  await write("submission/member.ts", await Deno.readFile(join(cwd, "causal/solution/member.ts")));
  const graded = await run("sh", ["source/run_autograder"], { cwd: root, env: await setUp(root) });
  assertEquals(graded.code, 0, graded.stdout + graded.stderr);
  const { tests } = JSON.parse(await Deno.readTextFile(join(root, "results/results.json")));
  assertEquals([tests.length, tests[0].name, tests[0].score], [1, "causal", 3], graded.stdout);
});
