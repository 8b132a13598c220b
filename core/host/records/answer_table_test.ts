import { assertEquals } from "@std/assert";
import { findSession, sameSession } from "./answer_table.ts";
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
