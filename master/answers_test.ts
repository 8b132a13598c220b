import { assertEquals, assertThrows } from "@std/assert";
import { fc } from "../tests/rigs/fast_check.ts";
import { AnswerDecoder } from "./answers.ts";

const bytesOf = (text: string) => new TextEncoder().encode(text);

function answersIn(text: string): string[] {
  return new AnswerDecoder().push(bytesOf(text));
}

Deno.test("AnswerDecoder.push: ends an answer with its line, or after the length in front of it", () => {
  const cases: readonly (readonly [text: string, answers: string[]])[] = [
    ["alive 0\nmessages \n", ["alive 0", "messages "]],
    ["7-alive 0", ["alive 0"]],
    ["7-alive 09-messages 9-alive 2,4", ["alive 0", "messages ", "alive 2,4"]],
    // Lengths are in bytes.
    ["11-messages é", ["messages é"]],
    // A server that prints by lines may or may not count the line feed.
    ["7-alive 0\n7-alive 1\r\n", ["alive 0", "alive 1"]],
    ["8-alive 0\n8-alive 1\n", ["alive 0", "alive 1"]],
    ["\n 7-alive 0", ["alive 0"]],
  ];
  for (const [text, answers] of cases) assertEquals(answersIn(text), answers, text);
});

Deno.test("AnswerDecoder.push: takes a line for a line, whatever it begins with", () => {
  for (const line of ["2026-12-17 ready", "12", "-1", "7 alive 0", "1234567890-a", "7_alive 0"]) {
    assertEquals(answersIn(`${line}\nalive 0\n`), [line, "alive 0"]);
  }
  assertEquals(answersIn("\n\nhello\n"), ["", "", "hello"]);
});

Deno.test("AnswerDecoder.push: gives the same answers wherever the packets end", () => {
  const answer = fc.constantFrom("alive 0\n", "7-alive 0", "11-messages é", "2026-1 x\n", "9\n");
  fc.assert(fc.property(fc.array(answer), fc.array(fc.nat(5)), (all, cuts) => {
    const bytes = bytesOf(all.join(""));
    const answers = new AnswerDecoder();
    const got: string[] = [];
    let at = 0;
    for (const cut of cuts) got.push(...answers.push(bytes.slice(at, at += cut)));
    got.push(...answers.push(bytes.slice(at)));
    assertEquals(got, answersIn(all.join("")));
    assertEquals(got.length, all.length);
  }));
});

Deno.test("AnswerDecoder.rest: gives what is not complete, its length included, and forgets it", () => {
  for (const text of ["alive 0", "8-alive 0", "12", " "]) {
    const answers = new AnswerDecoder();
    assertEquals(answers.push(bytesOf(text)), []);
    assertEquals([answers.rest(), answers.rest()], [text, ""]);
    assertEquals(answers.push(bytesOf("7-alive 0")), ["alive 0"]);
  }
});

Deno.test("AnswerDecoder.push: has a limit for lines and for answers with a length", () => {
  for (const text of ["abcd", "9-abcd"]) {
    assertEquals(new AnswerDecoder(4).push(bytesOf(text)), []);
    assertThrows(() => new AnswerDecoder(3).push(bytesOf(text)), RangeError);
  }
});
