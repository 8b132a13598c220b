import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { agentId } from "../../../../core/id.ts";
import { type BackupMessage, wholeCopyService } from "./whole_copies.ts";
import { openSession } from "../../service.ts";
import { openJournal } from "../../../journal/journal.ts";
import { TestClock } from "../../../../tests/rigs/clock.ts";
import { eventually } from "../../../../tests/eventually.ts";

Deno.test("a box refuses to be copied by a client that may not control it", () => {
  const hello = { backup: true };
  const here = { hello, remote: "127.0.0.1:4000" };
  const far = { hello, remote: "192.0.2.1:4000" };
  const faultOf = (caller: Parameters<typeof openSession>[2]) =>
    openSession({ backup: wholeCopyService({}) }, () => {}, caller);
  assertEquals(faultOf({ ...here, hello: {} }), undefined);
  assertEquals(faultOf(here), "this box keeps its data in memory");
  assertEquals(faultOf(far), "it is on another machine");
  assertEquals(faultOf({ ...here, trusted: false }), "it does not know the secret of this grid");
  const as = (role: "write" | "control") => ({ ...far, identity: { role, name: "ann" } });
  assertEquals(faultOf(as("control")), "this box keeps its data in memory");
  assertEquals(
    faultOf(as("write")),
    "the certificate of client ann allows it to write, not to control",
  );
});

Deno.test("a journal is copied in parts, whatever its characters; a client that leaves no longer holds it up", async () => {
  const folder = await Deno.makeTempDir();
  const opened = await openJournal(folder);
  const { journal } = opened;
  try {
    const agent = agentId("a");
    journal.append([{ agent, record: JSON.stringify("ä€😀".repeat(60_000)) }]);
    await journal.commit();
    const told: BackupMessage[] = [];
    let next = Promise.withResolvers<void>();
    const open = wholeCopyService({ journal: opened, clock: new TestClock() });
    const tell = (message) => {
      told.push(message);
      next.resolve();
    };
    /** Asks for the next part, and waits for it. */
    const goOn = async () => {
      next = Promise.withResolvers();
      session.hear();
      await next.promise;
      return told.at(-1)?.type;
    };
    const caller = { hello: { backup: true }, remote: "127.0.0.1:4000" };
    let session = open(tell, caller);
    assertEquals(open(tell, caller), "another backup is under way");
    assertEquals(await goOn(), "backup_held");
    while (await goOn() !== "backup_end");
    const parts = told.filter((message) => message.type === "backup_part");
    assertEquals(parts.length, 3);
    const text = await Deno.readTextFile(join(folder, "journal-1"));
    assertEquals(text.startsWith(parts.map((part) => part.text).join("")), true);

    await eventually(
      "the next client is served",
      () => typeof (session = open(tell, caller)) === "object",
    );
    assertEquals(await goOn(), "backup_held");
    journal.append([{ agent, record: "1" }]);
    const written = journal.commit();
    session.close();
    await written;
  } finally {
    await journal.close();
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("a journal is copied whole, even if a snapshot replaces it meanwhile", async () => {
  const folder = await Deno.makeTempDir();
  const opened = await openJournal(folder);
  const { journal } = opened;
  try {
    const agent = agentId("a");
    // So long that it is not deleted at once.
    const record = JSON.stringify("x".repeat(1 << 20));
    journal.append(Array.from({ length: 40 }, () => ({ agent, record })));
    await journal.commit();
    const { bytesSinceSnapshot } = journal;
    let bytes = 0;
    const [begun, replaced] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const over = Promise.withResolvers<string>();
    const open = wholeCopyService({ journal: opened, clock: new TestClock() });
    const tell = (message) => {
      if (message.type === "backup_held") return queueMicrotask(() => session.hear());
      if (message.type !== "backup_part") return over.resolve(message.type);
      bytes += message.text.length;
      begun.resolve();
      replaced.promise.then(() => session.hear());
    };
    const session = open(tell, { hello: { backup: true }, remote: "127.0.0.1:4000" });
    session.hear();
    await begun.promise;
    await journal.compact(new Map([[agent, { version: 1, durable: ["0"] }]]));
    replaced.resolve();
    assertEquals([await over.promise, bytes], ["backup_end", bytesSinceSnapshot]);
  } finally {
    await journal.close();
    await Deno.remove(folder, { recursive: true });
  }
});
