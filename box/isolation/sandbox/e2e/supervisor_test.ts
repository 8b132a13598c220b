import { assertEquals } from "@std/assert";
import { graceMs } from "../supervisor.ts";

/** Answers a long request well after its time limit and the grace, and a short one never. */
const worker = `self.onmessage = ({ data }) => {
  if (data.length > 1000) setTimeout(() => postMessage("done"), ${2 * graceMs});
};`;

const main = `
  import { watchSandbox } from ${JSON.stringify(import.meta.resolve("../supervisor.ts"))};
  await watchSandbox(new URL("data:text/javascript,${encodeURIComponent(worker)}"), Infinity);`;

/** What a supervisor says to a request of this length, whose limit is 1 ms. */
async function answerTo(length: number): Promise<string> {
  await using child = new Deno.Command(Deno.execPath(), {
    args: ["eval", main],
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const [input, output] = [child.stdin.getWriter(), child.stdout.getReader()];
  await input.write(new TextEncoder().encode(`1 ${"x".repeat(length)}\n`));
  const { value } = await output.read();
  await Promise.all([input.close(), output.cancel()]);
  return new TextDecoder().decode(value);
}

Deno.test("watchSandbox() allows for the copying of a long request", async () => {
  assertEquals(await answerTo(8_000_000), "done\n");
  assertEquals(await answerTo(10), '{"dead":"It did not return within 1 ms"}\n');
});
