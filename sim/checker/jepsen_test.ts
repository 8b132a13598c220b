import { assertEquals, assertThrows } from "@std/assert";
import { hasJsonEvents, parseJepsen } from "./jepsen.ts";

const history = `
; A comment.
{:process 0, :type :invoke, :f :write, :value 3, :time 1000}
{:process :nemesis, :type :info, :f :start, :value nil, :time 1001}
#jepsen.history.Op{:index 2, :process 1, :type :invoke, :f :read, :value nil, :time 1002}
{:process 0, :type :ok, :f :write, :value 3, :time 9000}
{:process 1, :type :fail, :f :read, :value nil, :time 9001, :error :timeout}
{:process 2, :type :invoke, :f :cas, :value [3 4], :time 9500}
{:process 2, :type :info, :f :cas, :value [3 4], :time 20000}
{:process 3, :type :invoke, :f :read, :value nil, :time 21000}
`;

Deno.test("parseJepsen() pairs the events of each process, and leaves out what failed", () => {
  const calls = parseJepsen(history, "history.edn");
  const unanswered = { result: undefined, returnUs: undefined };
  assertEquals(calls, [
    {
      client: "process 0",
      operation: { f: "write", value: 3 },
      result: 3,
      invokeUs: 1,
      returnUs: 9,
    },
    { client: "process 2", operation: { f: "cas", value: [3, 4] }, invokeUs: 11, ...unanswered },
    { client: "process 3", operation: { f: "read" }, invokeUs: 21, ...unanswered },
  ]);
  // Older versions write one vector.
  const vector = `[${history.replace("; A comment.", "")}]`;
  assertEquals(parseJepsen(vector, "history.edn"), calls);
});

Deno.test("parseJepsen() reads the same events as JSON, with keys and names", () => {
  const events = [
    { process: "a", type: "invoke", f: "write", key: "x", value: 1 },
    { process: "nemesis", type: "info", f: "kill" },
    { process: "a", type: "info", f: "write", key: "x" },
    { process: "b", type: "invoke", f: "read", key: "x" },
    { process: "b", type: "ok", f: "read", key: "x", value: 1 },
  ];
  const lines = events.map((event) => JSON.stringify(event)).join("\n");
  const calls = parseJepsen(lines, "h.jsonl");
  assertEquals(calls.map(({ client, operation, result }) => [client, operation, result]), [
    ["process a", { f: "write", key: "x", value: 1 }, undefined],
    ["process b", { f: "read", key: "x" }, 1],
  ]);
  assertEquals(parseJepsen(JSON.stringify(events), "h.json"), calls);
  assertEquals([hasJsonEvents(lines), hasJsonEvents(JSON.stringify(events))], [true, true]);
  assertEquals(hasJsonEvents(JSON.stringify(calls[0])), false);
});

Deno.test("parseJepsen() keeps the order of events in the same microsecond", () => {
  const event = (process: number, type: string) =>
    `{:process ${process}, :type :${type}, :f :read, :value nil, :time 5}`;
  const text = [event(0, "invoke"), event(0, "ok"), event(1, "invoke"), event(1, "ok")].join("\n");
  const [first, second] = parseJepsen(text, "history.edn");
  assertEquals([first?.invokeUs, first?.returnUs, second?.invokeUs, second?.returnUs], [
    0,
    1,
    2,
    3,
  ]);
});

Deno.test("parseJepsen() reads events that share a line, or take several", () => {
  const [invoke, ok] = ["invoke", "ok"].map((type) =>
    `{:process 0, :type :${type}, ; a } of no event
      :f :write, :value "}"}`
  );
  const calls = parseJepsen(`${invoke} ${ok}`, "history.edn");
  assertEquals(calls.map(({ operation, result }) => [operation, result]), [
    [{ f: "write", value: "}" }, "}"],
  ]);
  assertEquals(parseJepsen(`\r\n( ${invoke}\n${ok})`, "history.edn"), calls);
});

Deno.test("parseJepsen() reads the large integers of databases, and any value of a fault injector", () => {
  const calls = parseJepsen(
    `{:process :nemesis, :type :info, :f :bump, :value {"n1" 123456789012345678}}
     {:process 0, :type :invoke, :f :write, :value 5N}
     {:process 0, :type :ok, :f :write, :value [5N]}`,
    "h.edn",
  );
  assertEquals(calls.map(({ operation, result }) => [operation, result]), [
    [{ f: "write", value: 5 }, [5]],
  ]);
});

Deno.test("parseJepsen() names the line that is wrong", () => {
  const invoke = "{:process 0, :type :invoke, :f :write, :value 1}\n";
  const wrong: [string, string][] = [
    ["{:process 0, :type", "line 2 is"],
    ["{:process 1, :type :invoke, :f :read}\n}", "line 3 has a } too many"],
    ["{:a 1}", "line 2 is no event, expected type, f and process"],
    [invoke, "line 2 invokes a second call of process 0"],
    ["{:process 1, :type :ok, :f :write, :value 1}", "line 2 ends a call of process 1"],
    ["{:process 0, :type :done, :f :write, :value 1}", 'line 2 has the type "done"'],
    ["{:process 0, :type :ok, :f :write, :value 9007199254740993}", "a number beyond 2^53"],
    ["{:process 0, :type :ok, :f :write, :value 9007199254740993N}", "a number beyond 2^53"],
  ];
  for (const [line, words] of wrong) {
    assertThrows(() => parseJepsen(invoke + line, "h.edn"), SyntaxError, words);
  }
});
