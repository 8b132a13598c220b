import { assertEquals } from "@std/assert";
import { ProgressLine } from "./progress.ts";

/** Gives `act` a progress line and a clock, and returns what it writes on standard error. */
function writtenBy(isTerminal: boolean, act: (line: ProgressLine, clock: { ms: number }) => void) {
  const { stderr } = Deno;
  const clock = { ms: 0 };
  let written = "";
  Object.assign(performance, { now: () => clock.ms });
  Object.assign(stderr, {
    isTerminal: () => isTerminal,
    writeSync: (bytes: Uint8Array) => (written += new TextDecoder().decode(bytes)).length,
  });
  try {
    act(new ProgressLine(), clock);
  } finally {
    Reflect.deleteProperty(performance, "now");
    Reflect.deleteProperty(stderr, "isTerminal");
    Reflect.deleteProperty(stderr, "writeSync");
  }
  return written;
}

Deno.test("ProgressLine.announce() replaces a terminal's progress line at once", () => {
  const written = writtenBy(true, (line, clock) => {
    clock.ms = 300;
    line.show(() => "going");
    line.announce("failed");
  });
  assertEquals(written, "\r\x1b[Kgoing\r\x1b[Kfailed\n");
});

Deno.test("ProgressLine.announce() reaches a log once, and only if the command is slow", () => {
  const logged = (announcedMs: number, ...shownMs: number[]) =>
    writtenBy(false, (line, clock) => {
      clock.ms = announcedMs;
      line.announce("failed");
      for (clock.ms of shownMs) line.showOrLog(() => "going");
      line.end();
    });
  assertEquals(logged(100, 4000), "");
  assertEquals(logged(6000), "failed\n");
  assertEquals(logged(100, 5000, 10_000), "failed\ngoing\ngoing\n");
});
