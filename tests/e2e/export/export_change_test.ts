// The steps of a change in docs/reference/deployment.md and docs/operations/kubernetes.md, for Compose and Kubernetes. The containers are processes of this machine,
// with the commands and files of the export. No box can be reached at its name in the grid.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { AgentClient } from "../../../client/agent_client.ts";
import { tls } from "../../../transport/tls.ts";
import { eventually } from "../../eventually.ts";
import { counterType, deadlineMs, Site } from "../shared/apply_support.ts";
import { cluster, composeIn, Engine, type Exported, security } from "../shared/export_support.ts";

async function changeGrid(system: string, site: Site, engine: Engine): Promise<void> {
  // Of two boxes, the order of their names decides which one dials.
  const [before = "", first = "", after = ""] = site.boxes.toSorted();
  const read = system === "compose" ? composeIn(site.workspace.path) : cluster();
  const textOf = (name: string) => Deno.readTextFileSync(site.workspace.file(name));
  async function ovid(...args: string[]): Promise<void> {
    const { code, stderr } = await site.ovid(...args);
    assertEquals(code, 0, stderr);
  }
  async function edit(counter: string, other: string): Promise<void> {
    const agents = {
      counter: { type: counterType, box: counter },
      other: { type: counterType, box: other },
    };
    await ovid("keys", site.write("shop", agents, { security }));
  }
  async function exportGrid(...flags: string[]): Promise<Exported> {
    await ovid("export", system, "shop.json", "--out", "out.yaml", ...flags);
    return read(textOf("out.yaml"));
  }
  async function deploy(...flags: string[]): Promise<Exported> {
    const exported = await exportGrid(...flags);
    await engine.update(exported);
    return exported;
  }
  const hostOf = (box: string) => {
    const name = textOf("shop.volumes").split("\n").find((line) => line.endsWith(box));
    return `${system === "compose" ? "" : "shop-"}${name?.split(" ")[1]}`;
  };

  await edit(first, first);
  await engine.begin(await exportGrid());
  const [ca = "", cert = "", key = ""] = ["ca.crt", "client.crt", "client.key"]
    .map((name) => textOf(`keys/${name}`));
  const secure = tls({ keys: () => ({ ca, cert, key }) });
  await using client = new AgentClient({
    agent: "counter",
    boxes: [first],
    deadlineMs,
    transport: {
      listen: (address) => secure.listen(address),
      dial: (address, signal) =>
        secure.dial(
          site.boxes.includes(address) ? engine.addressOf(hostOf(address)) : address,
          signal,
        ),
    },
  });
  let count = 0;
  async function add(): Promise<void> {
    assertEquals((await client.ask({ type: "add", key: "a" })).total, ++count);
  }
  /** Counts until `work` is done, and once more. */
  async function countDuring(work: Promise<unknown>): Promise<void> {
    let isDone = false;
    const counting = eventually("the work is done", () => add().then(() => isDone), deadlineMs);
    await Promise.all([counting, work.finally(() => isDone = true)]);
    await add();
  }

  await add();
  await edit(before, first);
  await countDuring(engine.apply(await deploy("--change")));
  await countDuring(deploy());

  // The file has none of the running boxes now, and they restart with their old commands.
  await edit(after, after);
  const change = await deploy("--change");
  await countDuring(Promise.all([first, before].map((box) => engine.restart(hostOf(box)))));
  await countDuring(engine.apply(change));
  assertStringIncludes(await engine.apply(change), "already runs");
  await countDuring(deploy());
  assertEquals(engine.hosts.length, system === "compose" ? 1 : 3);
}

for (const system of ["compose", "kubernetes"]) {
  Deno.test(`ovid export ${system} --change: boxes come and go, and an agent moves with its data`, async () => {
    await using site = new Site(3);
    await using engine = new Engine(site.workspace.file("containers"));
    try {
      await changeGrid(system, site, engine);
    } catch (error) {
      console.error(engine.logs);
      throw error;
    }
  });
}
