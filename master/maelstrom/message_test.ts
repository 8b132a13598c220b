import { assert, assertEquals, assertThrows } from "@std/assert";
import { printable } from "../../core/text/escape.ts";
import { fc } from "../../tests/rigs/fast_check.ts";
import { identityOf, parseMessage, readableBody } from "./message.ts";
import { slow } from "../../tests/rigs/slow.ts";

const line = (body: string) => `{"src":"n0","dest":"n1","body":${body}}`;

Deno.test("parseMessage(): numbers beyond 2^53 keep their digits on their way", () => {
  const ids = '{"ids":[9007199254740993,-9007199254740993,1.5,12]}';
  const { body } = parseMessage(line(ids));
  assertEquals(JSON.stringify(body), ids);
  assertEquals(readableBody(body), { ids: ["9007199254740993", "-9007199254740993", 1.5, 12] });
});

Deno.test("parseMessage() says what a node has printed in the place of a message", () => {
  for (
    const [printed, fault] of [
      ["Hello", 'printed "Hello", which is not JSON: standard output is for messages'],
      ["", 'printed "", which is not JSON'],
      ["7", 'printed "7", expected a JSON object'],
      ['{"src":"n0","body":{}}', "dest is undefined, expected an id"],
      [line("null"), "body is null, expected an object"],
    ] as const
  ) assertThrows(() => parseMessage(printed), SyntaxError, fault);
});

slow.test("parseMessage(): any message comes out as it went in, with integers of any size", () => {
  const id = fc.string({ unit: "binary" });
  const digits = fc.bigInt({ min: -(10n ** 30n), max: 10n ** 30n });
  fc.assert(fc.property(id, id, fc.jsonValue(), digits, (src, dest, value, number) => {
    const body = `{"value":${JSON.stringify(value)},"number":${number}}`;
    const text = `{"src":${JSON.stringify(src)},"dest":${JSON.stringify(dest)},"body":${body}}`;
    assertEquals(JSON.stringify(parseMessage(`${text}\r`)), text);
  }));
});

Deno.test("parseMessage(): a damaged line is a message, or a printable SyntaxError", () => {
  const whole = line('{"type":"read_ok","value":[9007199254740993,{"a":null}]}');
  const place = fc.nat(whole.length);
  fc.assert(fc.property(place, place, fc.string({ unit: "binary" }), (from, to, junk) => {
    let message;
    try {
      message = parseMessage(whole.slice(0, from) + junk + whole.slice(to));
    } catch (error) {
      assert(error instanceof SyntaxError && error.message.startsWith("printed "));
      return assertEquals(error.message, printable(error.message));
    }
    const kinds = [message.src, message.dest, message.body].map((part) => typeof part);
    assertEquals(kinds, ["string", "string", "object"]);
  }));
});

Deno.test("identityOf() ignores the order of keys, and nothing else", () => {
  assertEquals(
    identityOf([{ a: 1, b: { c: 2, d: 3 } }]),
    identityOf([{ b: { d: 3, c: 2 }, a: 1 }]),
  );
  const big = (digits: string) => parseMessage(line(`{"id":${digits}}`)).body;
  const values = [
    1,
    "1",
    [1, 2],
    [2, 1],
    null,
    {},
    big("9007199254740993"),
    big("9007199254740992"),
  ];
  assertEquals(new Set(values.map(identityOf)).size, values.length);
});
