import { assertEquals } from "@std/assert";
import type { AnyMessage } from "ovid";
import { rig } from "ovid/sim";
import assistant from "./assistant.ts";
import channel from "./channel.ts";
import { dayMs } from "./channel_part.ts";
import digest from "./digest.ts";
import user from "./user.ts";

const [ann, bob] = ["acme/ann", "acme/bob"];
const none = { type: "no answer" };
const room = "acme/general";

/** A channel that Ann has founded, and to which she has added Bob. */
function setUp(isPrivate = false) {
  const channels = rig(channel);
  const send = (type: string, user: string, fields = {}): AnyMessage =>
    channels.request("web", { type, channel: room, user, ...fields }).answer ?? none;
  for (const user of [ann, bob]) send("admit", user, { by: ann, isPrivate });
  const texts = () => channels.rows(room, "messages").map(({ row }) => row.text);
  return { channels, send, texts };
}

Deno.test("a channel admits no stranger, no banned user, and no uninvited one if it is private", () => {
  const admits = ({ send }: ReturnType<typeof setUp>, user: string, by = user) =>
    send("admit", user, { by, isPrivate: false }).ok;
  const [open, closed] = [setUp(), setUp(true)];
  open.send("ban", bob);
  assertEquals(["acme/cy", "umb/eve", bob].map((user) => admits(open, user)), [true, false, false]);
  assertEquals([admits(closed, "acme/cy"), admits(closed, "acme/cy", bob)], [false, true]);
  assertEquals(open.send("post", bob, { text: "late" }).ok, false);
});

Deno.test("only its author edits or deletes a message, and the search follows", () => {
  const { channels, send } = setUp();
  const hits = (search: string) => channels.count({ rows: "messages", search });
  send("post", ann, { text: "old" });
  assertEquals([send("edit", bob, { id: 1, text: "x" }).ok, send("remove", bob, { id: 1 }).ok], [
    false,
    false,
  ]);
  send("edit", ann, { id: 1, text: "new" });
  assertEquals([hits("old"), hits("new")], [0, 1]);
  send("remove", ann, { id: 1 });
  assertEquals([hits("new"), send("react", bob, { id: 1, emoji: "+1", isOn: true }).ok], [
    0,
    false,
  ]);
});

Deno.test("replies, deleted messages and one's own are not unread", () => {
  const { send } = setUp();
  for (const text of ["one", "two", "three"]) send("post", ann, { text });
  send("post", ann, { text: "see @bob", parent: 1 });
  send("post", bob, { text: "mine" });
  send("remove", ann, { id: 2 });
  const counts = () => [send("summary", bob).unread, send("summary", bob).mentions];
  assertEquals(counts(), [2, 1]);
  send("read", bob, { id: 4 });
  assertEquals(counts(), [0, 0]);
});

Deno.test("only its founder sets a channel's retention, which deletes the old messages", () => {
  const { channels, send, texts } = setUp();
  send("post", ann, { text: "old" });
  channels.advance(2 * dayMs);
  send("post", ann, { text: "new" });
  assertEquals([bob, ann].map((user) => send("keep", user, { days: 1 }).ok), [false, true]);
  channels.advance(1);
  assertEquals(texts(), ["new"]);
});

Deno.test("a user is online for a while after a beat", () => {
  const { channels, send } = setUp();
  const beat = (user: string) => send("beat", user, { isTyping: false }).online;
  assertEquals([beat(ann), beat(bob), beat("acme/cy")], [[ann], [ann, bob], []]);
  channels.advance(30_000);
  assertEquals(beat(bob), [bob]);
});

Deno.test("a workspace is founded once, and an erasure drops the scheduled messages", () => {
  const users = rig(user, { wallNow: 0 });
  const send = (type: string, user: string, fields = {}): AnyMessage =>
    users.request("web", { type, user, ...fields }).answer ?? none;
  const register = (user: string, by?: string) =>
    send("register", user, { by, email: `${user.slice(5)}@example.com`, tokenHash: "0" });
  assertEquals([register(ann).ok, register(bob).code, register(bob, "umb/eve").ok], [
    true,
    "taken",
    false,
  ]);
  for (const at of [1000, 2000]) send("schedule", ann, { channel: room, text: `at ${at}`, at });
  users.advance(1500);
  send("erase", ann);
  users.advance(1000);
  assertEquals(
    new Set(users.sent.flatMap(({ message }) => message.text ?? [])),
    new Set(["at 1000"]),
  );
});

Deno.test("only the asker approves a ticket", () => {
  const { channels, send } = setUp();
  send("post", ann, { text: "@ai ticket" });
  const runs = rig(assistant);
  runs.request("channels", {
    type: "start",
    key: "r",
    input: { channel: room, question: 1, answer: 2 },
  });
  runs.answerLists("channels", channels);
  runs.finish("model", { text: "", call: { tool: "ticket", argument: "x" } });
  runs.answer("channels.assist", { type: "done" });
  const decide = (user: string) =>
    runs.request("web", { type: "decide", key: "r", user, turn: 0, approve: true }).answer;
  assertEquals(decide(bob)?.code, "unexpected");
  decide(ann);
  assertEquals(runs.activities.map(({ name }) => name), ["ticket"]);
});

Deno.test("the digest mails what is unread", () => {
  const { channels, send } = setUp();
  send("post", ann, { text: "hello" });
  const runs = rig(digest);
  runs.request("web", { type: "start", key: bob, input: { user: bob } });
  runs.advance(dayMs);
  runs.answerLists("channels", channels);
  assertEquals(runs.activities.map(({ input }) => input), [{ user: bob, unread: 1 }]);
});
