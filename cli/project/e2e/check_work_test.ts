import { assertEquals, assertMatch } from "@std/assert";
import { freePorts, ovid, Running, Workspace } from "../../../tests/e2e/shared/support.ts";

const trial = `
import { defineAgent } from "ovid";
import { z } from "zod";
const keyed = z.object({ user: z.string() });
export default defineAgent({
  type: "trial",
  keyedBy: "user",
  protocol: { begin: keyed, approve: keyed, done: z.object({}) },
  requests: { begin: "done", approve: "done" },
  asks: { approve: "done" },
  activities: { greet: { input: z.object({ n: z.int() }), output: z.null(), attempts: Infinity } },
  timers: ["expire"],
  record: z.null(),
  durable: () => ({}),
  apply() {},
  on: {
    begin(_, { user }, ctx) {
      ctx.setAlarm("expire", ctx.wallNow + 1e9);
      ctx.run("greet", { n: 1 });
      ctx.askTo(ctx.self, { type: "approve", user }, { durable: true });
      ctx.answer({ type: "done" });
    },
    approve() {},
  },
  onTimer: { expire() {} },
  onResult: { greet() {} },
  onAnswer: { approve() {} },
});`;

for (const [place, isKeyed] of [["box", true], ["box", false], ["boxes", true], ["boxes", false]]) {
  Deno.test(`ovid check finds work that new code cannot end, on ${place} ${isKeyed ? "with" : "without"} keys`, async () => {
    using workspace = new Workspace();
    const [cwd, box] = [workspace.path, `127.0.0.1:${freePorts(1)[0]}`];
    const code = isKeyed ? trial : trial.replace('keyedBy: "user",', "");
    const write = (name: string, text: string) =>
      Deno.writeTextFileSync(workspace.file(name), text);
    write("trial.js", code);
    write("mail.js", "export default { greet() { throw new Error('down'); } };");
    write(
      "g.json",
      JSON.stringify({
        trials: {
          type: "./trial.js",
          activities: "./mail.js",
          [place]: place === "box" ? box : [box],
        },
      }),
    );
    {
      await using running = new Running(["box", "g.json", box, "--new", "--supervised"], { cwd });
      await running.up();
      const sent = await ovid([
        "send",
        "g.json",
        "trials",
        '{"type":"begin","user":"ann"}',
        "--timeout",
        "60000",
      ], { cwd });
      assertEquals(sent.code, 0, sent.stderr);
    }
    const check = async (text: string, flags = ["--data", ".ovid/g"]) => {
      write("trial.js", text);
      const { code, stdout, stderr } = await ovid(["check", "g.json", ...flags], { cwd });
      return `${code} ${stdout}${stderr}`;
    };
    assertMatch(await check(code.replace("n: z.int()", "$&, m: z.int().default(1)")), /^0 /);
    assertMatch(
      await check(code.replace("n: z.int()", "m: z.int().default(1)")),
      /^3 .*activity greet lacks "n", where pending work/s,
    );
    const said = await check(
      code.replace(/expire|approve/g, "$&d").replace("z.int()", "z.string()"),
    );
    for (
      const pattern of [
        /^3 /,
        /alarm expire is pending 1 time/,
        /neither calls nor asks has approve/,
        /refuses the stored input\.n/,
      ]
    ) assertMatch(said, pattern);
    if (!isKeyed) return;
    assertMatch(
      await check(code.replace("z.string()", "$&.trim()"), []),
      /^3 .*turn the key " Ann " into "Ann"/s,
    );
  });
}
