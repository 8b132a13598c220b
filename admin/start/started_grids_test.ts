import { assertEquals } from "@std/assert";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { namedAfter } from "../folders.ts";
import { forgetStarts, homesOf, isVeryFirstStart, rememberStart } from "./started_grids.ts";

/** A workspace that also has the user's state folder. */
class Machine extends Workspace {
  readonly #before = Deno.env.get("XDG_STATE_HOME");

  constructor() {
    super();
    Deno.env.set("XDG_STATE_HOME", this.file("state"));
  }

  /** Writes a grid file, and returns whether its start would be the very first. */
  checkOut(name: string): boolean {
    Deno.mkdirSync(this.file(name.replace(/[^/]*$/, "")), { recursive: true });
    Deno.writeTextFileSync(this.file(name), "{}");
    return isVeryFirstStart(homesOf(this.file(name)));
  }

  run(name: string): void {
    this.checkOut(name);
    Deno.mkdirSync(namedAfter(this.file(name)), { recursive: true });
    rememberStart(homesOf(this.file(name)), this.file(name));
  }

  override [Symbol.dispose](): void {
    if (this.#before === undefined) Deno.env.delete("XDG_STATE_HOME");
    else Deno.env.set("XDG_STATE_HOME", this.#before);
    super[Symbol.dispose]();
  }
}

Deno.test("a start is not the very first after a deploy has replaced the project", () => {
  using machine = new Machine();
  assertEquals(machine.checkOut("app/grid.json"), true);
  machine.run("app/grid.json");
  Deno.removeSync(machine.file("app"), { recursive: true });
  const others = ["app/grid.json", "app/other.json", "copy/grid.json"];
  assertEquals(others.map((name) => machine.checkOut(name)), [false, true, true]);
});

Deno.test("a start is not the very first while data lack their grid file", () => {
  using machine = new Machine();
  machine.run("app/grid.json");
  const moved = ["app/renamed.json", "app/ovid/grid.json", "other/grid.json"];
  assertEquals(moved.map((name) => machine.checkOut(name)), [true, true, true]);
  Deno.removeSync(machine.file("app/grid.json"));
  assertEquals(moved.map((name) => machine.checkOut(name)), [false, false, true]);
});

Deno.test("forgetStarts() forgets the grids of one folder, and not those below it", () => {
  using machine = new Machine();
  const files = ["app/a.json", "app/b.json", "app/inner/a.json"];
  for (const name of files) machine.run(name);
  forgetStarts(machine.file("app"), "a");
  assertEquals(files.map((name) => machine.checkOut(name)), [true, false, false]);
  forgetStarts(machine.file("app"));
  assertEquals(files.map((name) => machine.checkOut(name)), [true, true, false]);
});

Deno.test("no start is the very first on a machine that cannot remember it", () => {
  using machine = new Machine();
  Deno.writeTextFileSync(machine.file("state"), "a file in the place of the folder");
  machine.run("app/grid.json");
  assertEquals(machine.checkOut("other/grid.json"), false);
});
