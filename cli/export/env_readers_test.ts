import { assertEquals } from "@std/assert";
import { Project } from "../../tests/e2e/shared/packages_support.ts";
import { messageOf } from "../../core/error.ts";
import { requireSameEnv } from "./env_readers.ts";

function misread(text: string): (string | undefined)[] {
  using project = new Project().write({ ".env": text });
  return (["compose", "kubernetes", "systemd"] as const).map((system) => {
    try {
      requireSameEnv(system, project.file("grid.json"));
    } catch (error) {
      return /misread (lines? .*?) of /.exec(messageOf(error))?.[1] ?? "it";
    }
  });
}

Deno.test("requireSameEnv() refuses the lines that each supervisor reads differently", () => {
  assertEquals(misread("# c\r\nA=pg://u:p@h/d?a=b\r\nB=\r\n"), [undefined, undefined, undefined]);
  const lines = ['A="a"', "export B=b", "C=c # c", "D=a$b", "E='a$b'", "F=a\\b", "G=g ", "H=a#b"];
  assertEquals(misread(lines.join("\n")), [
    "lines 4, 8",
    "lines 1, 2, 3, 5, 7, 8",
    "lines 2, 3, 6, 8",
  ]);
  assertEquals(misread("A\0=\0a\0"), ["it", "it", "it"]);
});

Deno.test("requireSameEnv() refuses what Compose 5.5 was seen to read differently", () => {
  for (const text of ["A: b", "HOME", "two words", "A='a\\'", "A='a\r\nb'", 'A="a\r\nb"']) {
    assertEquals(misread(text)[0], "line 1", text);
  }
  for (const text of ["A='a\nb'", "A=a\\", "A='a\\b'\r\nB=b"]) {
    assertEquals(misread(text)[0], undefined, text);
  }
});
