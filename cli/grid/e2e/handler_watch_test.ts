import { assertEquals, assertStringIncludes } from "@std/assert";

Deno.test("HandlerWatch ends a program whose handler does not return, and names the handler", async () => {
  const source = `
    const { HandlerWatch } = await import(${
    JSON.stringify(import.meta.resolve("../handler_watch.ts"))
  });
    const watch = new HandlerWatch({ ms: 500 });
    const agent = watch.over({ type: "a", on: { ask: (state) => ++state.asked, wait() { for (;;); } } }, "a");
    const state = { asked: 0 };
    const endMs = Date.now() + 2500;
    while (Date.now() < endMs) agent.on.ask(state);
    console.log(state.asked > 0 && agent.type);
    agent.on.wait();
  `;
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["eval", source],
  }).output();
  const decoder = new TextDecoder();
  assertEquals([code, decoder.decode(stdout)], [10, "a\n"]);
  assertStringIncludes(decoder.decode(stderr), "on.wait of a has not returned for 0.5 s");
});

Deno.test("HandlerWatch names a prepare that pauses for ever", async () => {
  const source = `
    const { HandlerWatch } = await import(${
    JSON.stringify(import.meta.resolve("../handler_watch.ts"))
  });
    const watch = new HandlerWatch({ ms: 500 });
    const agent = watch.over({ *prepare() { for (;;) yield; } }, "a");
    agent.prepare({});
  `;
  const { stderr } = await new Deno.Command(Deno.execPath(), { args: ["eval", source] }).output();
  assertStringIncludes(new TextDecoder().decode(stderr), "prepare of a has not returned");
});

Deno.test("Watchdog warns of a call that does not return, and lets a signal end it", async () => {
  const source = `
    const { Watchdog } = await import(${
    JSON.stringify(import.meta.resolve("../../../box/isolation/time_limit/watchdog.ts"))
  });
    Deno.addSignalListener("SIGTERM", () => {});
    const watchdog = new Watchdog({ exitCode: 1, warningMs: 500, signalCodes: { SIGINT: 130, SIGTERM: 143 } });
    watchdog.end(watchdog.begin(watchdog.register({ text: "another handler", ms: 100 })));
    watchdog.begin(watchdog.register({ text: "a handler of agent busy", ms: 60_000 }));
    for (;;);
  `;
  const child = new Deno.Command(Deno.execPath(), {
    args: ["eval", source],
    stderr: "piped",
  }).spawn();
  let text = "";
  for await (const part of child.stderr.pipeThrough(new TextDecoderStream())) {
    text += part;
    if (text.endsWith("\n")) child.kill("SIGTERM");
  }
  assertStringIncludes(text, "ovid: a handler of agent busy has not returned for 0.5 s");
  assertEquals((await child.status).code, 143);
});

Deno.test("HandlerWatch ends a handler that waits without computing, but none under a debugger", async () => {
  const sourceOf = (waitMs: number) => `
    import { HandlerWatch } from ${JSON.stringify(import.meta.resolve("../handler_watch.ts"))};
    const wait = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${waitMs});
    new HandlerWatch({ ms: 200 }).over({ wait }, "a").wait();
    Deno.exit(0);
  `;
  const codeOf = async (...args: string[]) =>
    (await new Deno.Command(Deno.execPath(), { args: ["eval", ...args] }).output()).code;
  assertEquals(await codeOf(sourceOf(60_000)), 10);
  assertEquals(await codeOf("--inspect=127.0.0.1:0", sourceOf(1500)), 0);
});
