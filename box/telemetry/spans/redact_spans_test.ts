import { assertEquals } from "@std/assert";

const program = `
  import { redactSpans } from ${JSON.stringify(import.meta.resolve("./redact_spans.ts"))};
  Deno.env.delete("OTEL_DENO");
  redactSpans();
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, () => new Response());
  await (await fetch("http://127.0.0.1:" + server.addr.port + "/geocode?key=made-up-7Qx2")).text();
  await server.shutdown();`;

Deno.test("redactSpans() redacts, whichever variable has enabled traces", async () => {
  const switches = [{ OTEL_DENO: "true" }, { OTEL_DENO: "True" }, { OTEL_DENO_TRACING: "TRUE" }];
  await Promise.all(switches.map(async (variables) => {
    const { stdout, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["eval", "--no-config", program],
      env: { ...variables, OTEL_EXPORTER_OTLP_PROTOCOL: "console" },
    }).output();
    const spans = new TextDecoder().decode(stdout) + new TextDecoder().decode(stderr);
    assertEquals([spans.includes("/geocode"), spans.includes("7Qx2")], [true, false], spans);
  }));
});
