import { assertEquals } from "@std/assert";
import { rig } from "ovid/sim";
import note from "./note.ts";

Deno.test("the changes of a note reach the index in order, through an outage and a crash", () => {
  const notes = rig(note);
  const contents = { owner: "ann", text: "tea" };
  notes.request("web", { type: "save", note: "n1", contents });
  notes.request("web", { type: "save", note: "n1", contents: null });
  notes.fail("reindex", "the index is down");
  notes.restart();
  for (const input of [{ contents, revision: 1 }, { contents: null, revision: 2 }]) {
    notes.advance(1000);
    assertEquals(notes.activities.map((attempt) => attempt.input), [input]);
    notes.finish("reindex", null);
  }
});
