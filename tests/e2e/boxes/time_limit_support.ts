// Real boxes for the tests of the time limit.

import { eventually } from "../../eventually.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

/** Starts the agent `it` on `count` boxes, and a gateway on the last of them. */
export async function start(
  code: string,
  count: number,
  more: object = {},
  { files = {}, env = {} }: { files?: Record<string, string>; env?: Record<string, string> } = {},
) {
  const stack = new AsyncDisposableStack();
  const workspace = stack.use(new Workspace());
  const [grid, [port, ...ports]] = [workspace.file("grid.json"), freePorts(count + 1)];
  const boxes = ports.map((each) => `127.0.0.1:${each}`);
  const place = count === 1 ? { box: boxes[0] } : { boxes };
  const it = { type: "./it.ts", handlerMs: 900, ...place, ...more };
  const web = { type: "gateway", box: boxes.at(-1), attrs: { port, expose: ["it"] } };
  Deno.writeTextFileSync(grid, JSON.stringify({ it, web }));
  for (const [name, text] of Object.entries({ ...files, "it.ts": code })) {
    Deno.writeTextFileSync(workspace.file(name), text);
  }
  const running = boxes.map((box) => stack.use(new Running(["box", grid, box, "--new"], { env })));
  const log = () => running.map(({ stderr }) => stderr).join("");
  const ready = () => ovid(["status", grid, "--wait", "60000"]);
  await ready();
  return Object.assign(stack, {
    workspace,
    log,
    ready,
    logged: (text: string) => eventually(text, () => log().includes(text), 30_000),
    ovid: (command: string, ...args: string[]) => ovid([command, grid, "it", ...args]),
    async post(type: string, body: object) {
      const headers = { "content-type": "application/json", connection: "close" };
      const request = {
        method: "POST",
        headers,
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(30_000),
      };
      const response = await fetch(`http://127.0.0.1:${port}/it/${type}`, request);
      return { ...await response.json(), status: response.status };
    },
  });
}
