import { assertEquals } from "@std/assert";
import { rig } from "ovid/sim";
import note from "./note.ts";

Deno.test("a user finds their own notes by the words that those have now", () => {
  const notes = rig(note);
  const save = (owner: string, note: string, text: string) =>
    notes.request("web", { type: "save", owner, note, text });
  const find = (key: string, search: string) =>
    notes.list({ rows: "notes", key, search }).rows.map(({ id }) => id);
  save("ann", "n1", "Green tea at the café");
  save("ann", "n2", "Tea for the team");
  save("bob", "n3", "Green tea");
  assertEquals(find("ann", "cafe gre"), ["n1"]);

  save("ann", "n1", "Coffee");
  notes.restart();
  assertEquals(find("ann", "tea"), ["n2"]);
  notes.request("web", { type: "remove", owner: "ann", note: "n2" });
  assertEquals(find("ann", "tea"), []);
});
