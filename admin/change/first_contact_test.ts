import { assertEquals } from "@std/assert";
import { MemoryNetwork } from "../../transport/memory.ts";
import { askStatus } from "../ask_status.ts";
import { awaitFirstContact, nothingHeard } from "./first_contact.ts";
import { slow } from "../../tests/rigs/slow.ts";

/** What the box has heard if it stops listening before any timer is due, or else "listens". */
async function heardAtOnce(answers) {
  const { listener, heard } = awaitFirstContact(await new MemoryNetwork().listen("box"), {
    asked: Promise.resolve(answers),
    ask: () => Promise.resolve(undefined),
    isEnough: ({ expects }) => expects !== undefined,
  });
  const turn = new Promise((resolve) => setTimeout(resolve, 0, "listens"));
  const first = await Promise.race([heard, turn]);
  assertEquals(await heard, answers);
  await turn;
  listener.close();
  return first;
}

slow.test("a box with an empty disk listens only until an answer is enough", async () => {
  const [vague, sure] = [{ box: "a" }, { box: "b", expects: true }];
  assertEquals(await heardAtOnce([vague, sure]), [vague, sure]);
  assertEquals(await heardAtOnce([vague]), "listens");
});

Deno.test("a listening box tells another at once that it has heard from no replica, but only if that is so", async () => {
  for (const [isBlank, asWitness] of [[true, true], [true, false], [false, true]]) {
    const network = new MemoryNetwork();
    const contact = { asked: Promise.resolve([{}]), isEnough: () => true };
    const { listener, heard } = awaitFirstContact(await network.listen("box"), contact, isBlank);
    const [ms, fault] = isBlank && asWitness ? [60_000, nothingHeard] : [20, "it does not answer"];
    assertEquals((await askStatus(network, "box", "box", { ms, asWitness })).fault, fault);
    await heard;
    listener.close();
  }
});
