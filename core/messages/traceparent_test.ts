import { assertEquals } from "@std/assert";
import { formatTraceparent, parseTraceparent } from "./traceparent.ts";

const [traceId, spanId] = ["ab".repeat(16), "cd".repeat(8)];
const ids = `${traceId}-${spanId}`;

Deno.test("parseTraceparent() takes later versions, and only the sampled flag", () => {
  for (const text of [`00-${ids}-01`, `00-${ids}-ff`, `01-${ids}-01`, `01-${ids}-01-more`]) {
    assertEquals(parseTraceparent(text), { traceId, spanId, traceFlags: 1 }, text);
  }
  assertEquals(parseTraceparent(`00-${ids}-02`)?.traceFlags, 0);
});

Deno.test("parseTraceparent() refuses what W3C Trace Context calls invalid", () => {
  const invalid = [
    undefined,
    "",
    `ff-${ids}-01`,
    `00-${ids}-01-more`,
    `01-${ids}-01more`,
    `00-${ids}-1`,
    `00-${ids.toUpperCase()}-01`,
    `00-${"0".repeat(32)}-${spanId}-01`,
    `00-${traceId}-${"0".repeat(16)}-01`,
    `00-${ids}-01, 00-${ids}-01`,
  ];
  for (const text of invalid) assertEquals(parseTraceparent(text), undefined, text);
});

Deno.test("formatTraceparent() gives nothing for the span of a disabled tracer", () => {
  assertEquals(formatTraceparent({ traceId, spanId, traceFlags: 1 }), `00-${ids}-01`);
  assertEquals(formatTraceparent({ traceId: "0".repeat(32), spanId, traceFlags: 0 }), undefined);
});
