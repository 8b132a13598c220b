import { assertEquals } from "@std/assert";

Deno.test("printOn() stops a command whose reader has gone", async () => {
  const terminal = new URL("./terminal.ts", import.meta.url);
  const source = `import { printOn } from ${JSON.stringify(terminal.href)};
    setInterval(() => printOn("more"), 5);`;
  const command = new Deno.Command(Deno.execPath(), { args: ["eval", source], stdout: "piped" });
  const process = command.spawn();
  const reader = process.stdout.getReader();
  assertEquals(new TextDecoder().decode((await reader.read()).value).slice(0, 5), "more\n");
  await reader.cancel();
  assertEquals((await process.status).signal, "SIGTERM");
});
