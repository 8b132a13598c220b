import { assertEquals } from "@std/assert";
import { Project } from "../../tests/e2e/shared/packages_support.ts";
import { buildContext, isInContext } from "./build_context.ts";

const files = [
  "a",
  "b",
  "Old/x",
  "old/x",
  "new/x",
  "c++/x",
  "app/(admin)/x",
  "app/admin/x",
  "d/.env",
  "d/e/x",
  "d/e/y",
];

/** For each ignore file, the files that the client of Docker 28.2 leaves out of a build. */
const cases: Readonly<Record<string, readonly string[]>> = {
  "old": ["old/x"],
  "\ufeff/old/\r\n./d/../new\r\n": ["old/x", "new/x"],
  "{old,new}\n@(old|new)\n+(old)": [],
  "c++\napp/(admin)": ["c++/x", "app/(admin)/x"],
  "app/\\(admin\\)": ["app/(admin)/x"],
  "[!a]": ["a"],
  "[^a]": ["b", "d/.env", "d/e/x", "d/e/y"],
  "x\n*/.env\n# a": ["d/.env"],
  "d/**/x\n**/y": ["d/e/x", "d/e/y"],
  "d\n! d/e\nd/e/y": ["d/.env", "d/e/y"],
  "!d/e\nd": ["d/.env", "d/e/x", "d/e/y"],
};

Deno.test("buildContext() and isInContext() leave out what Docker leaves out", () => {
  using project = new Project().write(Object.fromEntries(files.map((file) => [file, ""])));
  for (const [rules, excluded] of Object.entries(cases)) {
    project.write({ ".dockerignore": rules });
    const context = buildContext(project.path);
    assertEquals(files.filter((file) => !context.includes(file)), excluded, rules);
    assertEquals(files.filter((file) => !isInContext(project.path, file)), excluded, rules);
  }
});
