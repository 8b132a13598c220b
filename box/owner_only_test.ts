import { assertEquals } from "@std/assert";
import { writeOwnerOnly } from "./owner_only.ts";

Deno.test(
  "an append sets the mode only of a new file",
  { ignore: Deno.build.os === "windows" },
  () => {
    using stack = new DisposableStack();
    const folder = stack.adopt(
      Deno.makeTempDirSync(),
      (path) => Deno.removeSync(path, { recursive: true }),
    );
    const path = `${folder}/log`;
    const modeAfter = (append: boolean) => {
      writeOwnerOnly(path, "line\n", { append });
      return Number(Deno.statSync(path).mode) & 0o777;
    };
    assertEquals(modeAfter(true), 0o600);
    Deno.chmodSync(path, 0o640);
    assertEquals([modeAfter(true), modeAfter(false)], [0o640, 0o600]);
  },
);
