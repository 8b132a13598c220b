import { Buffer } from "node:buffer";
import { assertEquals, assertThrows } from "@std/assert";
import { Project } from "../../tests/e2e/shared/packages_support.ts";
import { envFileOf, loadEnvFile, readEnvFile } from "./env_file.ts";

function read(saved: string, encoding: "utf8" | "utf16le" | "latin1" = "utf8") {
  using project = new Project();
  Deno.writeFileSync(project.file(".env"), Buffer.from(saved, encoding));
  const { assignments = [], problems = [] } = readEnvFile(project.file("grid.json")) ?? {};
  return { values: Object.fromEntries(assignments.map((it) => [it.name, it.value])), problems };
}

Deno.test("readEnvFile() reads what editors and shells save", () => {
  const values = { A: "é", B: "2" };
  for (const text of ["\ufeffA=é\r\nB=2\r\n", "A=é\rB=2", " # A=1\n\nexport\tA = é \n B=2 # c"]) {
    assertEquals(read(text), { values, problems: [] });
    assertEquals(read(text, "utf16le"), { values, problems: [] });
  }
  const guessed = read("A=é\nB=2", "latin1");
  assertEquals([guessed.values, guessed.problems.length], [values, 1]);
});

Deno.test("readEnvFile() ends a value with its line or its quotes", () => {
  const cases = {
    " ": "",
    " # c": "",
    "it's=$x": "it's=$x",
    '"a#\\nb" # "c"': "a#\nb",
    "'a\\n\nC=b'": "a\\n\nC=b",
    '"{"a":1}"': '{"a":1}',
  };
  for (const [written, A] of Object.entries(cases)) {
    assertEquals(read(`A=${written}\nB="2"`), { values: { A, B: "2" }, problems: [] });
  }
});

Deno.test("readEnvFile() names the lines with mistakes, and quotes none", () => {
  assertEquals(read(`A='1\n2'\nsecret\nB=se#cret\nC="secret\nD="4"\nE=sec\0ret`), {
    values: { A: "1\n2", B: "se", C: '"secret', D: "4" },
    problems: [
      "line 3 is ignored, because it is not NAME=value",
      "line 4 is cut off at #; put quotes around a value with #",
      "line 5 has no closing quote at the end of its value",
      "line 7 is ignored, because it is not NAME=value",
    ],
  });
});

Deno.test("envFileOf() passes over a folder named .env", () => {
  using project = new Project().write({ "package.json": {}, ".env": "", "a/.env/python": "" });
  assertEquals(envFileOf(project.file("a/grid.json")), project.file(".env"));
});

Deno.test("loadEnvFile() refuses a damaged value that a variable would get", () => {
  const name = "ENV_FILE_TEST";
  const load = (...values: string[]) => {
    const text = values.map((value) => `${name}=${value}\n`).join("");
    using project = new Project().write({ ".env": text });
    loadEnvFile(project.file("grid.json"));
    return Deno.env.get(name);
  };
  try {
    assertThrows(() => load("a", "se#cret"), Error, "line 2 is cut off at #");
    assertThrows(() => load('"secret'), Error, "line 1 has no closing quote");
    assertEquals(load("se#cret", '"se#cret"'), "se#cret");
    assertEquals(load("ot#her"), "se#cret");
  } finally {
    Deno.env.delete(name);
  }
});
