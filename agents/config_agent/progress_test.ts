import { assertEquals } from "@std/assert";
import { boxItself, configAgentOn, configAgentType, entering } from "../../core/grid/change.ts";
import { Host } from "../../core/host/host.ts";
import { mail } from "../../tests/rigs/hosts.ts";
import { withConfigAgents } from "./on_box.ts";
import { silenceMsMax } from "./progress.ts";
import { configAgent } from "./config_agent.ts";

const boxes = ["a", "b"];
const version = (fingerprint: string) => ({ text: "{}", fingerprint, file: "grid.json", boxes });

const [own, other] = boxes.map(configAgentOn);

/** The config agent of a, whose box has just entered a stage of change 2. The only stage before the end has these tasks. */
function configAgentIn(stage: number, tasks = ["moved"]): Host {
  const host = new Host({
    box: "a",
    grid: withConfigAgents({ agents: new Map(), boxes }, { box: "a", fingerprint: "old" }),
    definitions: new Map([[configAgentType, configAgent]]),
    seed: 1n,
    isClient: (id) => id === boxItself,
  });
  host.boot(0);
  const change = {
    ...{ number: 2, id: "x", from: version("old"), to: version("new") },
    ...{ earlier: [], ended: [], stages: [{ words: "move", tasks }], disks: {} },
  };
  host.step(0, [
    mail(other, own, { type: "ovid.progress", progress: { change, stage, done: [] } }),
    mail(boxItself, own, { type: "ovid.entered", id: "x", stage }),
  ]);
  return host;
}

/** Whether it goes on telling b of the end, after it has heard b's position. */
function goesOnTelling(number: number, stage: number): boolean {
  const host = configAgentIn(1);
  host.step(0, [mail(other, own, { type: "ovid.position", number, stage, done: [], asks: false })]);
  return host.step(5000, []).sends.some(({ message }) => message.type === "ovid.position");
}

Deno.test("a config agent tells a box of a finished change until that box has come as far", () => {
  assertEquals(goesOnTelling(1, 5), true);
  assertEquals(goesOnTelling(2, 0), true);
  assertEquals(goesOnTelling(2, 1), false);
  assertEquals(goesOnTelling(3, 0), false);
});

Deno.test("a stage waits for a silent box only for a while", () => {
  const goesOnAt = (now: number) =>
    configAgentIn(0, boxes.map(entering)).step(now, []).sends
      .some(({ message }) => message.type === "ovid.enter" && message.progress.stage === 1);
  assertEquals([silenceMsMax - 1, silenceMsMax].map(goesOnAt), [false, true]);
});
