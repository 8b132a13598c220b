import { assertEquals } from "@std/assert";
import { rig } from "ovid/sim";
import note from "./note.ts";

Deno.test("a user finds their own notes by the words that those have now", () => {
  const notes = rig(note);
  const save = (note: string, contents: { owner: string; text: string } | null) =>
    notes.request("web", { type: "save", note, contents });
  function find(owner: string, typed: string) {
    const { entities } = notes.list({ where: { owner }, search: typed });
    return entities.map(({ key }) => key);
  }
  save("n1", { owner: "ann", text: "Green tea at the café" });
  save("n2", { owner: "ann", text: "Tea for the team" });
  save("n3", { owner: "bob", text: "Green tea" });
  assertEquals(find("ann", "cafe gre"), ["n1"]);

  save("n1", { owner: "ann", text: "Coffee" });
  notes.restart();
  assertEquals(find("ann", "tea"), ["n2"]);
  save("n2", null);
  assertEquals(find("ann", "tea"), []);
});
