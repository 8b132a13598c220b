import { assertEquals, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../definitions/define.ts";
import { checkGrid } from "./check.ts";
import { parseGrid } from "./parse.ts";
import { describeProblem } from "./problem.ts";

const protocol = { log: z.object({}), ok: z.object({}) };
const define = (parts: object) => defineAgent({ type: "own", protocol, on: {}, ...parts } as never);
const answering = (log: string | null) => define({ requests: { log }, on: { log() {} } });
const types = {
  ok: answering("ok"),
  isNull: answering(null),
  deaf: define({}),
  caller: define({ calls: { audit: answering("ok") } }),
  asker: define({ asks: { log: "ok" } }),
};

/** The problems of a grid whose agents have these types. */
function problemsOf(typeByName: Record<string, string>, desk = {}): string {
  const agents = Object.entries(typeByName).map(([name, type]) => [
    name,
    { type, box: "127.0.0.1:5000", ...name === "desk" && desk },
  ]);
  const { draft, source } = parseGrid(
    JSON.stringify({ agents: Object.fromEntries(agents) }),
    "grid.json",
  );
  const lookUp = (type: string) => types[type as keyof typeof types];
  return checkGrid(draft, source, { lookUp, known: [] }).map(describeProblem).join("\n");
}

Deno.test("checkGrid() wants each name in calls to be an agent that gives those answers", () => {
  const desk = "caller";
  assertEquals(problemsOf({ desk, audit: "ok" }), "");
  assertStringIncludes(problemsOf({ desk, audits: "ok" }), 'calls "audit", which is no agent');
  assertStringIncludes(problemsOf({ desk, audit: "deaf" }), 'has no request and no query "log"');
  assertStringIncludes(
    problemsOf({ desk, audit: "isNull" }),
    'answers "log" by "done", and not by "ok"',
  );
  const routed = problemsOf({ desk, audit: "ok" }, { routes: { audit: ["audit"] } });
  assertStringIncludes(routed, "which is one of its routes");
});

Deno.test("checkGrid() refuses a question in asks that only null requests could answer", () => {
  const refusal = problemsOf({ desk: "asker", audit: "isNull" });
  assertStringIncludes(refusal, 'asks "log" and waits for "ok", but audit answers by "done"');
  assertStringIncludes(refusal, "Name audit in calls");
  assertEquals(problemsOf({ desk: "asker", audit: "isNull", other: "ok" }), "");
});
