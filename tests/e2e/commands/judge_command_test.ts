// `ovid judge` as users run it.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { ovid, projectPath } from "../shared/support.ts";

const stale = projectPath("examples", "histories", "stale_read.edn");

const judge = (...args: string[]) => ovid(["judge", ...args]);

Deno.test("ovid judge: names the calls that contradict each other as the file has them, and draws them", async () => {
  const folder = await Deno.makeTempDir();
  const picture = join(folder, "clash.svg");
  const { code, stdout: out } = await judge(stale, "--diagram", picture);
  assertEquals(code, 10, out);
  assertStringIncludes(out, '  process 1  11.000..12.000 ms  {"f":"read"}  1\n');
  const svg = await Deno.readTextFile(picture);
  assertStringIncludes(svg, "These 2 answers cannot both be right");
  assertStringIncludes(svg, "{&quot;f&quot;:&quot;read&quot;} → 1");
  await Deno.remove(folder, { recursive: true });
});

Deno.test("ovid judge: says that it has left out calls, whose values an answer may have", async () => {
  const file = await Deno.makeTempFile({ suffix: ".edn" });
  await Deno.writeTextFile(
    file,
    `{:process 1, :type :invoke, :f :read}
     {:process 2, :type :invoke, :f :write, :value 3}
     {:process 2, :type :fail, :f :write, :value 3}
     {:process 1, :type :ok, :f :read, :value 3}`,
  );
  const { code, stderr: err } = await judge(file);
  assertEquals(code, 10);
  assertStringIncludes(err, "left out 1 call that ended with fail");
  await Deno.remove(file);
});

Deno.test("ovid judge: says if a register that begins at 0 would explain a jepsen.log", async () => {
  const file = await Deno.makeTempFile({ suffix: ".log" });
  const logger = "2024-01-02 03:04:05,678{GMT}\tINFO\t[jepsen worker 0] jepsen.util:";
  await Deno.writeTextFile(
    file,
    `${logger} [ 1000 ] 0\t:invoke\t:read\tnil\n${logger} [ 9000 ] 0\t:ok\t:read\t0\n`,
  );
  const { code, stderr: err } = await judge(file);
  assertEquals(code, 10);
  assertStringIncludes(err, "the history is linearizable if its value begins at 0; if so, begin");
  await Deno.remove(file);
});

Deno.test("ovid judge: takes JSON lines, and a model of one's own", async () => {
  const folder = await Deno.makeTempDir();
  const file = join(folder, "history.jsonl");
  const line = (operation: string, result: number, at: number) =>
    JSON.stringify({ client: "a", operation, result, invokeUs: at, returnUs: at + 1 }) + "\n";
  const model = join(folder, "double.ts");
  await Deno.writeTextFile(
    model,
    `export default {
      initial: () => 1,
      apply: (state: number) => ({ state: 2 * state, result: 2 * state }),
      encode: String,
    };`,
  );
  await Deno.writeTextFile(file, line("double", 2, 1) + line("double", 4, 5));
  assertEquals((await judge(file, "--model", model)).code, 0);
  await Deno.writeTextFile(file, line("double", 2, 1) + line("double", 3, 5));
  const { code, stdout: out } = await judge(file, "--model", model, "--json");
  assertEquals([code, JSON.parse(out).kind], [10, "not linearizable"]);
  await Deno.remove(folder, { recursive: true });
});

Deno.test("ovid judge: what it cannot read is exit 2, with what is wrong", async () => {
  const wrong: [string[], string][] = [
    [["nowhere.edn"], 'Cannot read history "nowhere.edn": there is no such file'],
    [
      ["deno.json"],
      'Cannot read history "deno.json": line 1 is no event, expected type, f and process, found',
    ],
    [[stale, "--model", "mutex"], 'the model mutex: client process 0 calls {"f":"write"'],
    [[stale, "--model", "mutex"], `stale_read.edn", line `],
    [[stale, "--model", "./nowhere.ts"], "Cannot load model"],
    [[stale, "--model", "queue"], "Cannot judge by the model queue, expected one of kv, register"],
  ];
  for (const [args, words] of wrong) {
    const { code, stderr: err } = await judge(...args);
    assertEquals(code, 2, err);
    assertStringIncludes(err, words);
  }
});

Deno.test("ovid judge: reads a file as it was saved, and prints its text as text", async () => {
  const file = await Deno.makeTempFile();
  const run = async (bytes: Iterable<number>) => {
    await Deno.writeFile(file, Uint8Array.from(bytes));
    return await judge(file);
  };
  const call = (f: string, value: string, type = "ok") =>
    ["invoke", type].map((each) =>
      `{:process "a\\n\x1b[2J" :type :${each} :f :${f} :value "${value}"}\r\n`
    )
      .join("");
  const staleRead = call("write", "\xe9") + call("write", "\xe8") + call("read", "\xe9");
  const latin = [...staleRead].map((sign) => sign.charCodeAt(0));
  const refused = await run(latin);
  assertEquals(refused.code, 2);
  assertStringIncludes(refused.stderr, "line 1 has the byte 0xE9");
  const wide = await run([0xff, 0xfe, ...latin.flatMap((byte) => [byte, 0])]);
  assertEquals(wide.code, 10);
  assertStringIncludes(wide.stdout, "process a\\n\\u001b[2J");
  const failed = await run(new TextEncoder().encode(call("write", "x", "fail")));
  assertEquals(failed.code, 0);
  assertStringIncludes(failed.stderr, "no answer was checked");
  await Deno.remove(file);
});
