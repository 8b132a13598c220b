import { assertEquals } from "@std/assert";
import {
  applyToAnswers,
  findSession,
  isFinished,
  newAnswerTable,
  sameSession,
} from "./answer_table.ts";
import { applyToLedger, formatLedgerRecord, newLedger, parseLedgerRecord } from "./ledger.ts";

const ok = (number) => ({ type: "ok", number });
const served = (
  name,
  number,
  answer = ok(number),
) => ["served", "sessions", name, number, 0, 0, answer];

function tableOf(records) {
  const ledger = newLedger();
  for (const each of records) applyToLedger(ledger, parseLedgerRecord(formatLedgerRecord(each)));
  return (name, number) =>
    findSession(ledger.answers, ["sessions", name, number])?.answers.get(number);
}

Deno.test("a short record belongs to the session that was served last, also after a rotation", () => {
  const short = served(sameSession, 2);
  assertEquals(formatLedgerRecord(short), '{"ovid.ledger":[2,0,0,{"type":"ok","number":2}]}');
  const find = tableOf([served("ann", 1), served("bob", 1), ["rotate", "sessions", 5], short]);
  assertEquals([find("ann", 2), find("bob", 1), find("bob", 2)], [undefined, ok(1), ok(2)]);
});

Deno.test("a session that is trimmed keeps a request that waits for its answer, unless most do", () => {
  for (const [waiting, first] of [[1, null], [8, undefined]]) {
    const numbers = [1, 2, 3, 4, 5, 6, 7, 8];
    const records = numbers.map((each) => served("ann", each, each <= waiting ? null : undefined));
    const find = tableOf([...records, ["trim", "ann", true]]);
    assertEquals([find("ann", 1), find("ann", 4)], [first, undefined]);
  }
});

Deno.test("the horizon is the latest stamp of all dropped generations, and new sessions get it", () => {
  const table = newAnswerTable();
  const horizons = [[100, 70], [50], [], [200], [], []].map((stamps, now) => {
    for (const at of stamps) applyToAnswers(table, ["served", "sessions", `${at}`, 1, at, 0, null]);
    applyToAnswers(table, ["rotate", "sessions", now]);
    applyToAnswers(table, ["rotate", "keys", now]);
    return table.sessions.latest.at(-1);
  });
  assertEquals(horizons, [0, 100, 100, 100, 200, 200]);
  applyToAnswers(table, served("ann", 1));
  assertEquals(findSession(table, ["sessions", "ann", 1]).horizon, 200);
});

Deno.test("no late acknowledgement, report or trim reopens a finished request", () => {
  const table = newAnswerTable();
  const openAfter = (record) => {
    applyToAnswers(table, record);
    const session = findSession(table, ["sessions", "ann", 0]);
    return [1, 2, 3, 4, 5, 6, 7].filter((number) => !isFinished(session, number));
  };
  assertEquals(openAfter(["served", "sessions", "ann", 3, 0, 2, ok(3)]), [3, 4, 5, 6, 7]);
  assertEquals(openAfter(["trim", "ann", true]), [3, 4, 5, 6, 7]);
  assertEquals(openAfter(["served", "sessions", "ann", 4, 0, 1, ok(4)]), [3, 4, 5, 6, 7]);
  assertEquals(openAfter(["reported", "sessions", "ann", [2, 6, [3, 5]], true]), [3, 5, 7]);
  assertEquals(openAfter(["reported", "sessions", "ann", [2, 4, [3, 4]], true]), [3, 5, 7]);
  assertEquals(openAfter(["served", "sessions", "ann", 7, 0, 3, ok(7)]), [5, 7]);
});
