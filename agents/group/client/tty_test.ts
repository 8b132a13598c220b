import { assertEquals } from "@std/assert";
import { rig } from "../../../sim/rig/rig.ts";
import { linesMax, parseOperation, vrTty } from "./tty.ts";

function terminal() {
  return rig(vrTty, { routes: { client: ["c"] }, peers: ["c"] });
}

const stored = (id: number) => ({
  type: "result",
  id,
  outcome: { kind: "applied", result: { kind: "stored" } },
});

Deno.test("parseOperation() reads GET, SET, DEL and CAS, and nothing else", () => {
  assertEquals(parseOperation("GET a"), { kind: "get", key: "a" });
  assertEquals(parseOperation("set a  two words "), { kind: "put", key: "a", value: "two words" });
  assertEquals(parseOperation("DEL a"), { kind: "delete", key: "a" });
  assertEquals(parseOperation("CAS a 1 2"), { kind: "cas", key: "a", expected: "1", value: "2" });
  for (
    const line of [
      "",
      "GET",
      "GET a b",
      "SET a",
      "DEL",
      "DEL a b",
      "CAS a 1",
      "CAS a 1 2 3",
      "PUT a 1",
    ]
  ) {
    assertEquals(parseOperation(line), undefined, line);
  }
});

Deno.test("vr_tty asks one command at a time, prints results as JSON, and stops after the last", () => {
  const tty = terminal();
  tty.line("SET a 1");
  tty.line("SET b 2");
  tty.line("what");
  tty.eof();
  assertEquals(tty.sent.length, 1);
  tty.deliver("c", stored(1));
  assertEquals([tty.sent.length, tty.stopped], [2, false]);
  tty.deliver("c", stored(1));
  assertEquals(tty.stopped, false, "the tty ignores a second answer to an earlier call");
  tty.deliver("c", stored(2));
  assertEquals(tty.printed.filter((line) => line.startsWith("{")), [
    '{"kind":"stored"}',
    '{"kind":"stored"}',
    '{"kind":"failed","certain":true,"why":"expected GET KEY, SET KEY VALUE, DEL KEY or CAS KEY OLD NEW"}',
  ]);
  assertEquals(tty.stopped, true);
});

Deno.test("vr_tty goes on when its client forgets a call", () => {
  const tty = terminal();
  tty.line("SET a 1");
  tty.line("SET b 2");
  tty.advance(15_000);
  assertEquals(tty.sent.length, 2);
  assertEquals(tty.printed.filter((line) => line.startsWith("{")), [
    '{"kind":"failed","certain":false,"why":"the client did not answer"}',
  ]);
});

Deno.test("vr_tty prompts for each command, and skips empty lines", () => {
  const tty = terminal();
  const prompts = () => tty.take().prompts.length;
  assertEquals(prompts(), 1);
  tty.line("  ");
  assertEquals([prompts(), tty.printed, tty.stopped], [1, [], false]);
  tty.line(" GET a ");
  assertEquals([tty.sent.length, prompts()], [1, 0]);
  tty.deliver("c", stored(1));
  tty.advance(20_000);
  assertEquals([tty.printed, prompts()], [['{"kind":"stored"}'], 1]);
});

Deno.test("vr_tty lets so many commands wait, and refuses the next", () => {
  const tty = terminal();
  tty.line("GET a");
  const lines = tty.state.lines as string[];
  for (let count = 1; count < linesMax; count++) lines.push("GET a");
  for (const line of ["GET a", "GET b"]) tty.line(line);
  assertEquals(lines.length, linesMax);
  assertEquals(tty.printed, ['{"kind":"failed","certain":true,"why":"too many commands wait"}']);
});

Deno.test("vr_tty skips blank lines, and takes a command between blanks", () => {
  const tty = terminal();
  tty.take();
  for (const line of ["", "  ", "  GET a "]) tty.line(line);
  assertEquals([tty.printed, tty.sent.length], [[], 1]);
});
