import { assert, assertEquals, assertThrows } from "@std/assert";
import type { Json } from "../../core/data/data.ts";
import { fc } from "../../tests/rigs/fast_check.ts";
import { historyLines, isObject, parseHistory } from "./history.ts";
import { parseHistoryFile } from "./history_file.ts";
import { slow } from "../../tests/rigs/slow.ts";

const callsIn = (text: string, name = "h") => [...parseHistoryFile(text, name).lines.keys()];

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

Deno.test("parseHistoryFile() pairs the events of each process, and leaves out what failed", () => {
  const calls = callsIn(history, "history.edn");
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
  assertEquals(callsIn(vector, "history.edn"), calls);
});

Deno.test("parseHistoryFile() reads the same events as JSON, with keys and names", () => {
  const events = [
    { process: "a", type: "invoke", f: "write", key: "x", value: 1 },
    { process: "nemesis", type: "info", f: "kill" },
    { process: "a", type: "info", f: "write", key: "x" },
    { process: "b", type: "invoke", f: "read", key: "x" },
    { process: "b", type: "ok", f: "read", key: "x", value: 1 },
  ];
  const lines = events.map((event) => JSON.stringify(event)).join("\n");
  const calls = callsIn(lines, "h.jsonl");
  assertEquals(calls.map(({ client, operation, result }) => [client, operation, result]), [
    ["process a", { f: "write", key: "x", value: 1 }, undefined],
    ["process b", { f: "read", key: "x" }, 1],
  ]);
  assertEquals(callsIn(JSON.stringify(events), "h.json"), calls);
});

Deno.test("parseHistoryFile() keeps the order of events in the same microsecond", () => {
  const event = (process: number, type: string) =>
    `{:process ${process}, :type :${type}, :f :read, :value nil, :time 5}`;
  const text = [event(0, "invoke"), event(0, "ok"), event(1, "invoke"), event(1, "ok")].join("\n");
  const [first, second] = callsIn(text, "history.edn");
  assertEquals([first?.invokeUs, first?.returnUs, second?.invokeUs, second?.returnUs], [
    0,
    1,
    2,
    3,
  ]);
});

Deno.test("parseHistoryFile() reads events that share a line, or take several", () => {
  const [invoke, ok] = ["invoke", "ok"].map((type) =>
    `{:process 0, :type :${type}, ; a } of no event
      :f :write, :value "}"}`
  );
  const calls = callsIn(`${invoke} ${ok}`, "history.edn");
  assertEquals(calls.map(({ operation, result }) => [operation, result]), [
    [{ f: "write", value: "}" }, "}"],
  ]);
  assertEquals(callsIn(`\r\n( ${invoke}\n${ok})`, "history.edn"), calls);
});

Deno.test("parseHistoryFile() reads the large integers of databases, and any value of a fault injector", () => {
  const calls = callsIn(
    `{:process :nemesis, :type :info, :f :bump, :value {"n1" 123456789012345678}}
     {:process 0, :type :invoke, :f :write, :value 5N}
     {:process 0, :type :ok, :f :write, :value [5N]}`,
    "h.edn",
  );
  assertEquals(calls.map(({ operation, result }) => [operation, result]), [
    [{ f: "write", value: 5 }, [5]],
  ]);
});

Deno.test("parseHistoryFile() names the line that is wrong", () => {
  const invoke = "{:process 0, :type :invoke, :f :write, :value 1}\n";
  const wrong: [string, string][] = [
    ["{:process 0, :type", "line 2 is"],
    ["{:process 1, :type :invoke, :f :read}\n}", "line 3 has a } too many"],
    ["{:process 0, :type :ok, :f :write, :value}", "line 2 has a key without a value"],
    ["{:process 0, :type :ok, :f :write, :value 1, :value 2}", 'duplicate key "value"'],
    ["{:process 0, :type :ok, :f :write, :value [1}}", "line 2 has a }, expected ]"],
    ["{:process 0, :type :ok, :f :read}", 'has invoked {"f":"write"} in line 1'],
    ["{:process 0, :type :ok, :f :write, :result 1}", "the field result but no value"],
    ["[{:process 0, :type :ok, :f :write}", "line 2 begins a list that has no ]"],
    ["\x1b[2JDone", 'line 2 has "\\u001b[2JDone" where a call'],
    ["{:process 0, :type :ok, :f nil}", "line 2 has the f null, expected a word"],
    ["{:a 1}", "line 2 is no event, expected type, f and process"],
    [invoke, "line 2 invokes a second call of process 0"],
    ["{:process 1, :type :ok, :f :write, :value 1}", "line 2 ends a call of process 1"],
    ["{:process 0, :type :done, :f :write, :value 1}", 'line 2 has the type "done"'],
    ["{:process 0, :type :ok, :f :write, :value 9007199254740993}", "a number beyond 2^53"],
    ["{:process 0, :type :ok, :f :write, :value 9007199254740993N}", "a number beyond 2^53"],
  ];
  for (const [line, words] of wrong) {
    assertThrows(() => callsIn(invoke + line, "h.edn"), SyntaxError, words);
  }
});

Deno.test("parseHistoryFile() reads Jepsen's logs, and passes over their other lines", () => {
  const rows = [
    "0\t:invoke\t:cas\t[1 2]",
    ":nemesis\t:info\t:start\tCut off {",
    '0\t:info\t:cas\tnil\tno "answer',
  ];
  for (
    const prefix of [
      "",
      "INFO  jepsen.util - ",
      "2024-01-02 03:04:05,678{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ",
      "2024-01-02 03:04:05,678{GMT}\tINFO\t[jepsen worker 0] jepsen.util: [ 1200300 ] ",
    ]
  ) {
    const other = prefix === ""
      ? ""
      : `${prefix}Relative time begins now\n{:valid? true,\n :type :ok :f :read}`;
    const text = [other, ...rows.map((row) => prefix + row)].join("\n");
    assertEquals(callsIn(text).map(({ operation }) => operation), [{ f: "cas", value: [1, 2] }]);
    assertThrows(
      () => callsIn(`${text}\n${prefix}1\t:invok\t:read`),
      SyntaxError,
      "expected process, type",
    );
    assertThrows(
      () => callsIn(`${text}\n${prefix}1\t:invoke\t:read`),
      SyntaxError,
      "is not complete",
    );
    assertThrows(
      () => callsIn(`${text}\n${prefix}1 :invoke :write 10 kg`),
      SyntaxError,
      "several values",
    );
  }
});

Deno.test("parseHistoryFile() reads Porcupine's operations, and keeps the order of nanoseconds", () => {
  const operation = (Op: number, Value: string, Call: number) => ({
    ClientId: Op,
    Input: { Op, Key: "k", Value },
    Call,
    Output: { Value: "x" },
    Return: Call + 1,
  });
  assertEquals(callsIn(JSON.stringify([operation(2, "x", 5000), operation(0, "", 5002)])), [
    {
      client: "c2",
      operation: { f: "append", key: "k", value: "x" },
      result: "x",
      invokeUs: 0,
      returnUs: 1,
    },
    {
      client: "c0",
      operation: { f: "get", key: "k" },
      result: "x",
      invokeUs: 2,
      returnUs: 3,
    },
  ]);
});

Deno.test("parseHistoryFile() reads the values of EDN that JSON lacks", () => {
  const valueOf = (edn: string) =>
    callsIn(`{:process 0 :type :invoke :f :write :value ${edn}}`)[0]?.operation;
  const expected: [string, Json][] = [
    ["[\\( ##Inf #_ 1 #_ [2] 3]", ["(", "##Inf", 3]],
    ["#{2 1}", [1, 2]],
    ['#inst "2020-01-01T00:00:00Z"', "2020-01-01T00:00:00.000Z"],
    ["{{:a 1} 1, {:a 2} 2}", { '{"a":1}': 1, '{"a":2}': 2 }],
  ];
  for (const [edn, value] of expected) assertEquals(valueOf(edn), { f: "write", value });
});

const anyText = fc.oneof(
  fc.string({ unit: "binary" }),
  fc.string({ unit: fc.constantFrom(...'"\\;#/{}[]() ,:\n\t_') }),
);
const { value: anyValue } = fc.letrec<{ value: Json }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.oneof(fc.constant(null), fc.boolean(), fc.integer(), anyText),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom("a", "map", "set", "val", "tag"), tie("value"), {
      noNullPrototype: true,
    }),
  ),
}));

function asEdn(value: Json | undefined): string {
  if (value === null || value === undefined) return "nil";
  if (Array.isArray(value)) return `[${value.map(asEdn).join(" ")}]`;
  if (!isObject(value)) return JSON.stringify(value);
  return `{${Object.entries(value).map(([key, part]) => `:${key} ${asEdn(part)}`).join(", ")}}`;
}

/** The calls of a history, and its text in each format. */
const anyHistory = fc.array(fc.tuple(fc.nat(3), anyValue), { minLength: 1, maxLength: 5 }).map(
  (reads) => {
    const events = reads.flatMap(([process, value]) => [
      { process, type: "invoke", f: "read", value: null },
      { process, type: "ok", f: "read", value },
    ]);
    const calls = reads.map(([process, result], index) => ({
      client: `process ${process}`,
      operation: { f: "read" },
      result,
      invokeUs: 2 * index,
      returnUs: 2 * index + 1,
    }));
    const rows = events.map(({ process, type, f, value }) =>
      `${process}\t:${type}\t:${f}\t${asEdn(value)}`
    );
    const texts = [
      [...historyLines(calls)].join(""),
      JSON.stringify(calls, null, 2),
      JSON.stringify(events, null, "\t").replaceAll("\n", " // a } comment\n"),
      events.map((event) => `# a "comment\n\n${JSON.stringify(event)}`).join("\n"),
      asEdn(events),
      events.map((event) => `#jepsen.history.Op${asEdn(event)} ; a ] comment`).join("\n"),
      rows.join("\n"),
      rows.map((row) => `INFO  jepsen.util - ${row}\n`).join(""),
    ];
    return { calls, texts };
  },
);

slow.test("parseHistoryFile() gives the same calls for each format of a history", () => {
  fc.assert(fc.property(anyHistory, ({ calls, texts }) => {
    for (const text of texts) assertEquals(callsIn(text), calls, text);
    assertEquals(parseHistory(texts[0] ?? "", "h"), calls);
  }));
});

slow.test("parseHistoryFile() reads a damaged text, or names a line in printable words", () => {
  fc.assert(fc.property(anyHistory, fc.nat(), fc.nat(5), anyText, ({ texts }, place, cut, junk) => {
    for (const text of texts) {
      const at = place % text.length;
      try {
        callsIn(text.slice(0, at) + junk + text.slice(at + cut));
      } catch (error) {
        assert(error instanceof SyntaxError, String(error));
        assert(/^Cannot read history "h": line \d+ \P{Cc}+$/u.test(error.message), error.message);
      }
    }
  }));
});

Deno.test("parseHistoryFile() notices the logs of two clients that were joined without sorting", () => {
  const log = (process: number, time: number) =>
    `{:process ${process} :type :invoke :f :read :time ${time}}
     {:process ${process} :type :ok :f :read :time ${time + 5}}\n`;
  assertEquals(parseHistoryFile(log(0, 0) + log(1, 2), "h").unsortedLine, 3);
  assertEquals(parseHistoryFile(log(0, 0) + log(1, 5), "h").unsortedLine, undefined);
});

Deno.test("parseHistoryFile() takes the time before an event in columns, and notices if it goes back", () => {
  const text = [
    "[ 1000000 ] :nemesis\t:info\t:start\tnil",
    "[ 2000000 ] 0\t:invoke\t:write\t[1]",
    "[5000000] 0\t:ok\t:write\t[1]",
    "[ 4000000 ] 1\t:invoke\t:read\tnil",
  ].join("\n");
  const { lines, unsortedLine } = parseHistoryFile(text, "h");
  const [write] = lines.keys();
  assertEquals([write?.invokeUs, write?.returnUs, unsortedLine], [2000, 5000, 4]);
});
