// The suites of the later labs: Ovid's own servers pass them, and servers with a bug do not.

import { assert, assertEquals } from "@std/assert";
import { fromFileUrl, join } from "@std/path";
import { ownLabs } from "../../cli/grade/lab_servers.ts";
import { simulated, SimulatedLab } from "../../cli/grade/simulated_platform.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { selfCommand } from "../../cli/shell/self.ts";
import { foreignLauncher } from "../../master/foreign.ts";
import { gradeFolder } from "../../master/grader.ts";
import { labsByName } from "../../master/labs.ts";
import { Folder, freePorts } from "./support.ts";

const suites = fromFileUrl(new URL("../conformance/labs", import.meta.url));

type Handler = AgentDefinition["on"][string];

/** A definition in which one handler is replaced. */
function replacing(
  definition: AgentDefinition,
  type: string,
  by: (original: Handler) => Handler,
): AgentDefinition {
  const original = definition.on[type];
  assert(original !== undefined, type);
  return { ...definition, on: { ...definition.on, [type]: by(original) } };
}

/** The tests of a suite that servers do not pass, with their verdicts. */
async function failures(
  suite: string,
  breach?: (definition: AgentDefinition) => AgentDefinition,
): Promise<string[]> {
  const own = ownLabs[suite];
  assert(own !== undefined);
  const labs = breach === undefined
    ? ownLabs
    : { [suite]: { ...own, definitions: own.definitions.map(breach) } };
  const platform = () => new SimulatedLab(labs);
  // The years of a lab share a suite.
  const folder = join(suites, suite.replace(/\d+$/, ""));
  const lab = labsByName.get(suite);
  const { tests } = await gradeFolder(folder, { ...simulated, platform, lab });
  assert(tests.length > 5, `${tests.length} tests`);
  return tests.filter(({ verdict }) => verdict !== "correct")
    .map(({ name, verdict }) => `${name} ${verdict}`);
}

for (const suite of Object.keys(ownLabs)) {
  Deno.test(`gradeFolder: Ovid's own servers of the lab ${suite} pass its suite`, async () => {
    assertEquals(await failures(suite), []);
  });
}

Deno.test("gradeFolder: a Paxos leader that ignores what was accepted before loses messages", async () => {
  const wrong = await failures(
    "chat",
    (definition) =>
      replacing(
        definition,
        "p1b",
        (original) => (state, message, ctx) =>
          original(state, { ...Object(message), accepted: [] }, ctx),
      ),
  );
  assertEquals(wrong, ["crash_decision wrong"]);
});

Deno.test("gradeFolder: a Paxos server that does not learn what it missed is found", async () => {
  const wrong = await failures(
    "chat",
    (definition) => replacing(definition, "learn", () => () => undefined),
  );
  assertEquals(wrong, ["crash_decision wrong", "crash_p2b timeout"]);
});

Deno.test("gradeFolder: a Paxos server that accepts nothing is not acknowledged", async () => {
  const wrong = await failures(
    "chat",
    (definition) => replacing(definition, "p2a", () => () => undefined),
  );
  assertEquals(wrong.every((each) => each.endsWith(" timeout")), true, wrong.join());
  assertEquals(wrong.length, 7);
});

Deno.test("gradeFolder: a participant whose no is taken for a yes is found", async () => {
  const wrong = await failures(
    "commit",
    (definition) =>
      replacing(
        definition,
        "vote",
        (original) => (state, message, ctx) =>
          original(state, { ...Object(message), yes: true }, ctx),
      ),
  );
  assertEquals(wrong, ["vote_no wrong"]);
});

Deno.test("gradeFolder: a new coordinator that takes all others for uncertain loses a change", async () => {
  const wrong = await failures(
    "commit",
    (definition) =>
      replacing(definition, "state", (original) => (state, message, ctx) => {
        const { open } = Object(message);
        const uncertain = open === undefined ? {} : { open: { ...open, phase: "uncertain" } };
        return original(state, { ...Object(message), ...uncertain }, ctx);
      }),
  );
  assertEquals(wrong, ["crash_pre_commit wrong"]);
});

Deno.test("gradeFolder: a coordinator that commits what others are uncertain about is found", async () => {
  const wrong = await failures(
    "commit",
    (definition) =>
      replacing(definition, "state", (original) => (state, message, ctx) => {
        const { open } = Object(message);
        const certain = open === undefined ? {} : { open: { ...open, phase: "precommitted" } };
        return original(state, { ...Object(message), ...certain }, ctx);
      }),
  );
  assertEquals(wrong, ["crash_pre_commit_none wrong", "crash_vote_request wrong"]);
});

Deno.test("gradeFolder: a chain that does not repair itself loses an update", async () => {
  const wrong = await failures(
    "chain",
    (definition) =>
      replacing(definition, "beat", (original) => (state, message, ctx) => {
        const received = Reflect.get(state, "updates").length;
        return original(state, { ...Object(message), received }, ctx);
      }),
  );
  assertEquals(wrong, ["crash_middle wrong", "join wrong"]);
});

Deno.test("gradeFolder: a new head of a chain that fetches nothing is found", async () => {
  const wrong = await failures(
    "chain",
    (definition) => replacing(definition, "fetch", () => () => undefined),
  );
  assertEquals(wrong, ["join wrong"]);
});

/** A Bayou whose servers do not look at the writes that a client's session relies on. */
const careless = (type: string) => (definition: AgentDefinition) =>
  definition.type !== "bayou_server" ? definition : replacing(
    definition,
    type,
    (original) => (state, message, ctx) => original(state, { ...Object(message), after: {} }, ctx),
  );

Deno.test("gradeFolder: a Bayou without a session guarantee is found", async () => {
  assertEquals(await failures("bayou", careless("read")), [
    "monotonic_reads wrong",
    "read_your_writes wrong",
  ]);
  assertEquals(await failures("bayou", careless("change")), ["monotonic_writes wrong"]);
});

Deno.test("gradeFolder: whatever a server of Bayou answers is printed whole", async () => {
  using folder = new Folder();
  folder.write({
    "a.input": "0 startServer 10000\n0 printLog\n",
    "a.output": "nothing to show\n",
  });
  const server = defineAgent({
    type: "bayou_server",
    protocol: {},
    devices: ["terminal"],
    on: {},
    onDevice: {
      terminal(_state, event, ctx) {
        if (event.type !== "line" || event.text !== "printLog") return;
        ctx.output("terminal", { type: "print", text: "nothing to show" });
      },
    },
  });
  const { bayou } = ownLabs;
  assert(bayou !== undefined);
  const definitions = [server, ...bayou.definitions.slice(1)];
  const platform = () => new SimulatedLab({ bayou: { ...bayou, definitions } });
  const { tests: [result] } = await gradeFolder(folder.path, { ...simulated, platform });
  assertEquals([result?.verdict, result?.faults], ["correct", []]);
});

Deno.test("gradeFolder: a Bayou that has no primary once the first one has retired is found", async () => {
  const wrong = await failures(
    "bayou",
    (definition) =>
      definition.type !== "bayou_server"
        ? definition
        : replacing(definition, "succeed", () => () => undefined),
  );
  assertEquals(wrong, ["retire_primary wrong"]);
});

Deno.test("gradeFolder: a COPS that shows a write before those that it depends on is found", async () => {
  const wrong = await failures(
    "cops",
    (definition) =>
      definition.type !== "cops_server" ? definition : replacing(
        definition,
        "check",
        (original) => (state, message, ctx) =>
          original(state, { ...Object(message), version: 0 }, ctx),
      ),
  );
  assertEquals(wrong, ["causal wrong", "same_key wrong", "transitive wrong"]);
});

Deno.test("gradeFolder: in a lab only the output counts, also after the time limit, unless the test expects none", async () => {
  using folder = new Folder();
  const start = "0 start 1 10000\n0 add jazz u1\n";
  folder.write({
    // Without a coordinator, the last change waits for ever.
    "hangs.input": `${start}0 get jazz\n0 crash\n-1 add jazz u2\nexit`,
    "hangs.output": "u1",
    "silent.input": `${start}0 crash\n-1 add jazz u2\nexit`,
    "silent.output": "",
    "unknown.input": `${start}5 get jazz\n0 get jazz`,
    "unknown.output": "Master or testcase error!\nu1",
    "unread.input": `${start}0 dance\n0 get jazz`,
    "unread.output": "u1",
    "port.input": "0 start 1 x\n0 add jazz u1\n",
    "port.output": "",
  });
  const { tests } = await gradeFolder(folder.path, simulated);
  assertEquals(tests.map(({ name, verdict, faults }) => [name, verdict, ...faults]), [
    ["hangs", "correct"],
    [
      "port",
      "ungraded",
      'port.input:1: Cannot read "0 start 1 x" in the lab "three-phase commit", expected ID start N PORT',
      'Cannot start server 0 on port "x"',
    ],
    ["silent", "timeout", "The script did not end within 120 s"],
    ["unknown", "correct"],
    ["unread", "correct"],
  ]);
});

Deno.test("gradeFolder: servers in processes of their own pass in real time, and keep their data", async () => {
  using folder = new Folder();
  const port = freePorts(4);
  folder.write({
    "a.input": `
0 start 2 ${port}
1 start 2 ${port + 1}
0 msg 1 ann
-1 waitForAck 1
0 crash
0 start 2 ${port}
0 get chatLog
1 get chatLog`,
    "a.output": "{'count': 2, 'mandatory': 'ann', 'optional': ''}",
  });
  const { command, args } = selfCommand(["lab", "chat"]);
  const words = [command, ...args].map((word) => `'${word}'`).join(" ");
  folder.writeScript("process", `exec ${words} "$@" --data "data/$1" --base-port ${port + 2}`);
  folder.writeScript("stopall", "rm -r data");
  const launcher = foreignLauncher(folder.file("process"));
  const { tests: [result] } = await gradeFolder(folder.path, { launcher });
  assertEquals([result?.verdict, result?.faults], ["correct", []], JSON.stringify(result));
});

Deno.test("ovid master --lab prints what the servers of a lab say, and refuses other scripts", async () => {
  const run = async (script: string) => {
    const { command, args } = selfCommand(["master", "--lab", `--port-offset=${offset}`]);
    const options = { args, stdin: "piped", stdout: "piped", stderr: "piped" } as const;
    const child = new Deno.Command(command, options).spawn();
    await new Response(script).body?.pipeTo(child.stdin);
    const { code, stdout, stderr } = await child.output();
    return [code, ...[stdout, stderr].map((bytes) => new TextDecoder().decode(bytes))];
  };
  const offset = freePorts(1) - 10_000;
  assertEquals(await run("0 start 1 10000\n0 msg 1 ann\n-1 waitForAck 1\n0 get chatLog\n"), [
    ...[0, "ann\n", ""],
  ]);
  const [code, , stderr] = await run("0 start 1 10000\n0 alive\n");
  assertEquals([code, stderr], [
    2,
    "ovid: Cannot use --lab: the script has no command of a later lab\n",
  ]);
});
