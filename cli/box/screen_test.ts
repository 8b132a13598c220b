import { assertEquals } from "@std/assert";
import { PromptScreen } from "./child_box.ts";

Deno.test("PromptScreen prints log lines above the prompt, until the user has answered it", () => {
  let shown = "";
  const screen = new PromptScreen((text) => shown += text);
  const take = () => [shown, shown = ""][0];
  screen.log("up");
  screen.print("hello\n> ");
  assertEquals(take(), "up\nhello\n> ");
  screen.log("linked");
  assertEquals(take(), "\r\x1b[Klinked\n> ");
  screen.answered();
  screen.log("lost the link");
  screen.print("ok\n");
  assertEquals(take(), "lost the link\nok\n");
});
