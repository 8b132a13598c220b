import { assertEquals, assertThrows } from "@std/assert";
import type { AnyMessage } from "ovid";
import { rig } from "ovid/sim";
import ticket, { ESCALATE_MS } from "./ticket.ts";

const t1 = { tenant: "acme", ticket: "t1" };
const mail = (number: number, fields = {}) => ({
  type: "receive",
  ...t1,
  messageId: `m${number}`,
  sentAt: number,
  from: "Ann@example.com",
  subject: `Subject ${number}`,
  text: "The printer is jammed",
  ...fields,
});

function setUp() {
  const tickets = rig(ticket, { wallNow: Date.UTC(2030, 0, 1) });
  const send = (message: AnyMessage) => tickets.request("web", message).answer;
  return { tickets, send, index: () => tickets.list().entities[0]?.index };
}

Deno.test("mails that come twice or shuffled make one thread, and start one suggestion", () => {
  const { tickets, send, index } = setUp();
  for (const number of [2, 1, 2, 3, 1]) send(mail(number));
  assertEquals([index()?.subject, tickets.count({ rows: "mails" })], ["Subject 1", 3]);
  assertEquals(tickets.sent.filter(({ message }) => message.type === "start").length, 1);
});

Deno.test("a new mail reopens a solved ticket, and a second delivery does not", () => {
  const { send, index } = setUp();
  send(mail(1));
  send({ type: "change", ...t1, status: "solved" });
  send(mail(1));
  assertEquals(index()?.status, "solved");
  send(mail(2));
  assertEquals(index()?.status, "open");
});

Deno.test("a ticket's priority rises while it waits for a reply, also after a crash", () => {
  const { tickets, send, index } = setUp();
  send(mail(1));
  tickets.advance(ESCALATE_MS - 1);
  send(mail(2));
  tickets.restart();
  assertEquals(index()?.priority, 1);
  tickets.advance(1);
  assertEquals(index()?.priority, 2);
  send({ type: "reply", ...t1, text: "Open tray 2" });
  tickets.advance(10 * ESCALATE_MS);
  assertEquals([index()?.priority, index()?.replyMs], [2, ESCALATE_MS]);
});

Deno.test("a reply is refused if it is blank, or its author has not seen the last one", () => {
  const { send } = setUp();
  send(mail(1));
  const reply = (text: string, repliesSeen: number) =>
    send({ type: "reply", ...t1, text, repliesSeen });
  assertThrows(() => reply(" \n\u200b", 0), TypeError, "cannot be blank");
  assertEquals([0, 0, 1].map((seen) => reply("Hello", seen)?.refusal), [
    undefined,
    "answered",
    undefined,
  ]);
});

Deno.test("a long thread is found by its last word", () => {
  const { tickets, send } = setUp();
  for (let number = 1; number <= 1000; number++) send(mail(number));
  send(mail(1001, { text: "It smells of crème brûlée" }));
  assertEquals(tickets.count({ rows: "mails", search: "SMELLS brul" }), 1);
});

Deno.test("an erased mail cannot be found, even after a second delivery", () => {
  const { tickets, send, index } = setUp();
  send(mail(1));
  send(mail(2, { from: "bob@example.com", text: "Mine too" }));
  tickets.request("erasures", { type: "forget", ...t1, messageId: "m1" });
  send(mail(1));
  const count = (search: string) => tickets.count({ rows: "mails", search });
  assertEquals(["ann", "printer", "mine"].map(count), [0, 0, 1]);
  assertEquals(index()?.subject, "Subject 2");
});
