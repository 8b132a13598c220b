// What a release offered to programs may only grow, and what boxes tell its clients may not.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { wantedOf } from "../../agents/gobby/gateway/routes.ts";
import { gobbyResult } from "../../agents/gobby/machine/result.ts";
import { clientVersion, gobbyClientProtocol } from "../../agents/gobby/protocol.ts";
import { resultsFor } from "../../agents/gobby/legacy/older_clients.ts";
import { readKvResult } from "../../agents/machine/kv.ts";
import { ROOT } from "../../tools/files.ts";
import { slow } from "../rigs/slow.ts";
import { readApiFile } from "./api_files.ts";
import { lost, newNode, type Node, parseGraph, refused, strict } from "./api_graph.ts";
import { latestRelease, releases } from "./releases.ts";

/**
 * Only Ovid makes the context of a handler, a workflow, an invariant or a scripted client, so a new
 * member breaks no program. An activity's context is not listed, because users' tests make one.
 */
const newInContext =
  / (Agent\.start\(1\)|(Workflow\.run|Invariant\.always|ScriptedClient\.run)\(0\)): needs \w+$/;

/** Each release marks `JournalVersions` as internal. Only Ovid makes and reads one, and it leads to a replica's store. */
const withinJournal = /(AnyMachine|machineModel\(0\))\.journal[.:]/;

/** Differences that are no break, or in which the two first releases contradict each other. Never add a break. */
const accepted: Record<string, readonly RegExp[]> = {
  "dc2de9db": [
    // The later release stands: `security` has files, and a snapshot is in pieces. Ovid still reads one string.
    /^grid\.security: needs/,
    /\.durable: string$/,
    // Parts of a hash and of a rule's argument, which only Ovid read.
    /(Mail|<mail>)\.ends$/,
    /VrRules\.isComplete\(1\)\.epoch$/,
    // The same calls, with types that are written differently.
    /Box\.start\(0\): needs agents$/,
    /Host\.revive\(2\)/,
    /\.ifArray\[0\]<(createRevision|modifyRevision|version)>/,
    // New fields of values that Ovid makes, and programs only pass on.
    /: (<not linearizable>)?needs (premise|wallNow|ask|askTo|answer|roundTripMs)$/,
  ],
  // The same for fields that the first release had.
  "3777d019": [
    /<sync>needs compacted$/,
    /needs explainedAnswers$/,
    /(sandboxed|typesMap\[1\]): needs version$/,
  ],
};

/** It answers only requests with `more`, which the first two releases do not send. */
const onlyForMore = /^vr_client reply\.outcome: <appliedAll>$/;

/** What a release would refuse, and why its clients work all the same. */
const handled: Record<string, readonly RegExp[]> = {
  "dc2de9db": [
    // older_clients.ts sends a second form.
    /result<status>\.store$/,
    /\.limit: "revisionLength"$/,
    // No operation is refused for this limit.
    /\.limit: "clients"$/,
    // Its client asks again until the store has reached that revision, so the watch waits, as it did in that release.
    /followEnded\.end: <future>$/,
    onlyForMore,
  ],
  "3777d019": [onlyForMore],
};

const except = (lines: string[], patterns: readonly RegExp[] = []) =>
  lines.filter((line) => !patterns.some((pattern) => pattern.test(line)));

/** The differences from a release's API that would break one of its programs. */
function breaks(release: string, api: Node): string[] {
  const differences = lost(parseGraph(readApiFile(`${release}.txt`)), api);
  return except(differences, [newInContext, withinJournal, ...accepted[release] ?? []]);
}

let described: Promise<Node> | undefined;

/** Imports api.ts on demand, because it loads the compiler, which the quick tests do not need. */
const today = () => described ??= import("./api.ts").then((api) => api.describeApi(ROOT));

for (const release of releases) {
  const listing = () => parseGraph(readApiFile(`${release}.txt`));

  slow.test(`Ovid has the names, signatures, flags, attrs and messages of ${release}`, async () => {
    assertEquals(breaks(release, await today()), []);
  });

  slow.test(`no answer has a field or a kind that a client of ${release} would refuse`, async () => {
    const [now, then] = [await today(), listing()].map(({ parts }) => parts.get("answer "));
    assert(now !== undefined && then !== undefined);
    assertEquals(except(refused(now, then), handled[release]), []);
  });
}

Deno.test("the comparisons notice what is gone, newly required, or unknown to a strict reader", () => {
  const graph = (words: string[], fields: Record<string, string>) =>
    parseGraph(JSON.stringify({ "": words.join("|"), ...fields }));
  const then = graph(["given", strict], { ".a": "string|undefined", ".b": '"x"' });
  const now = graph(["given", "needs c"], { ".b": '"x"|"y"', ".c": "number" });
  assertEquals(lost(then, now), [".a", ": needs c"]);
  assertEquals(refused(now, then), [".c", '.b: "y"']);
  assertEquals(lost(newNode(["--seed="]), newNode(["--seed"])), [": --seed="]);
});

Deno.test("a context may gain a member unless programs make it, and may lose none", () => {
  const listing = readApiFile(`${latestRelease}.txt`);
  const breaksAfter = (old: string, text: string) => {
    assert(listing.includes(old), old);
    return breaks(latestRelease, parseGraph(listing.replaceAll(old, text))).join("\n");
  };
  for (const member of ["setTimer", "sleep", "standIn"]) {
    assertEquals(breaksAfter(`needs ${member}`, "needs added|$&"), "");
  }
  assertStringIncludes(breaksAfter("needs attempt", "needs added|$&"), "(1): needs added");
  assertStringIncludes(breaksAfter('".setTimer"', '".renamed"'), "Agent.start(1).setTimer");
});

Deno.test("a client without a version gets a result in the form of each release", () => {
  const numbers = { revision: 1, oldest: 1, term: 1, keys: 0, length: 0, sessions: 0, locks: 0 };
  const first = { kind: "status", ...numbers, master: "s", claims: 0, events: 0 } as const;
  const status = { ...first, store: "one" };
  assertEquals(resultsFor(undefined, status), [status, first]);
  assertEquals(resultsFor(clientVersion, status), [status]);
  const long = {
    kind: "refused",
    why: "limit",
    limit: "revisionLength",
    found: 2,
    allowed: 1,
  } as const;
  assertEquals(resultsFor(undefined, long), [long, { ...long, limit: "answerLength" }]);
});

slow.test("today's clients ignore fields that they do not know", async () => {
  const nodes = new Set([(await today()).parts.get("answer ") ?? newNode([strict])]);
  for (const { words, parts } of nodes) {
    assertEquals([...words].filter((word) => word.endsWith(strict)), []);
    // The machine's own schema is strict, so that the simulator notices a misspelt result.
    for (const [name, part] of parts) if (name !== "kv") nodes.add(part);
  }
  assertEquals(readKvResult({ kind: "stored", more: 1 }), { kind: "stored" });
  const result = { kind: "acquired", token: 1, more: 1 };
  assert(gobbyResult.safeParse(result).success);
  assert(
    gobbyClientProtocol.answer.safeParse({ id: 1, outcome: { kind: "done", result } }).success,
  );
});

Deno.test("Gobby's gateway has the routes of the releases", () => {
  const routes = {
    'POST /v1/ask {"kind":"status"}': "status",
    "GET /v1/status": "status",
    "GET /v1/watch?prefix=a&from=1&only=keys": "watch",
    "GET /v1/watch?key=a": "watch",
    "GET /v1/keys?prefix=a&limit=1&after=a&stale=5": "range",
    "GET /v1/keys/a?stale": "get",
    'PUT /v1/keys/a {"value":"1"}': "put",
    "DELETE /v1/keys/a": "delete",
    'POST /v1/sessions {"ttlMs":1000}': "openSession",
    "GET /v1/sessions/1": "getSession",
    "POST /v1/sessions/1/keep-alive": "renewSession",
    "DELETE /v1/sessions/1": "closeSession",
    "GET /v1/locks/a": "getLock",
    'POST /v1/locks/a {"session":1}': "acquire",
    "DELETE /v1/locks/a?token=1": "release",
    // Since 3777d019.
    "HEAD /v1/status": "status",
    "GET /v1/watch?key=a&lastEventId=1": "watch",
    "DELETE /v1/locks/a?session=1": "withdraw",
  };
  for (const [line, kind] of Object.entries(routes)) {
    const [method = "", target = "", body = ""] = line.split(" ");
    const [path = "", query = ""] = target.split("?");
    const headers = { "content-type": "application/json" };
    const wanted = wantedOf({ method, path, query, headers, body } as never);
    assertEquals(wanted.kind === "ask" ? wanted.operation.kind : wanted.kind, kind, line);
  }
});
