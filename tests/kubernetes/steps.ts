// The steps of docs/operations/kubernetes.md. Each plays the page's commands, and checks what the page says of them.

import { assertEquals, assertNotEquals, assertNotMatch, assertRejects } from "@std/assert";
import { join, resolve } from "@std/path";
import { chainsIn } from "../../admin/backup/pieces.ts";
import { pointsOf } from "../../admin/backup/points.ts";
import { ifThere } from "../../box/if_there.ts";
import { eventually } from "../eventually.ts";
import { processesWith } from "../rigs/linux.ts";
import type { Api } from "./api.ts";
import { nodeNames } from "./control_plane.ts";
import { edited, type Operator } from "./operator.ts";
import { LostWritesError, type Writer } from "./writer.ts";

export interface Rig {
  readonly api: Api;
  readonly operator: Operator;
  readonly writer: Writer;
  readonly print: (line: string) => void;
}

export const failedStartHeading = "If the pods do not start";

const firstHeading = "Deploy for the first time";

const waitMsMax = 300_000;

export async function enforceRestricted({ operator }: Rig): Promise<void> {
  await operator.run(
    "kubectl label namespace default pod-security.kubernetes.io/enforce=restricted",
  );
}

export async function deployFirst({ operator, writer }: Rig): Promise<void> {
  await operator.run(operator.allBlocks(firstHeading));
  await writer.start(JSON.parse(operator.block("Connect")));
}

/** A line that keeps an agent's file from loading in a pod. */
const failure =
  'if (Reflect.get(globalThis, "process").env.POD) throw new Error("A bad release");\n';

async function awaitFailures({ api }: Rig, name: string): Promise<void> {
  await eventually(`the pod ${name} keeps failing`, async () => {
    const pod = (await api.list("pods")).find(({ metadata }) => metadata?.name === name);
    return pod?.status?.containerStatuses?.some(({ restartCount }) => restartCount >= 2);
  }, waitMsMax);
}

/** Waits until the boxes ask for `ovid init`, and checks that each is live, but not ready. */
async function assertWaiting({ operator }: Rig): Promise<void> {
  const pods = ["shop-0", "shop-1", "shop-2"];
  await eventually("each box waits for ovid init", async () => {
    const output = await operator.run(`${operator.ovid}-in shop-0 status || true`);
    return output.match(/has no data, and waits\. .*ovid init/g)?.length === pods.length;
  }, waitMsMax);
  for (const pod of pods) {
    const passes = async (path: string) => {
      const answer = await fetch(`http://${pod}.shop:9464${path}`);
      await answer.text();
      return answer.ok;
    };
    assertEquals([await passes("/live"), await passes("/ready")], [true, false], pod);
  }
}

/** The first image cannot start. The pods of the second one wait for the step `init`. */
export async function mendFirstDeploy(rig: Rig): Promise<void> {
  const { operator, writer } = rig;
  const [start = "", end = ""] = operator.block(firstHeading).split(/(?=^\S+ init$)/m);
  const code = operator.read("ledger.ts");
  operator.write("ledger.ts", code + failure);
  await operator.run(start);
  await awaitFailures(rig, "shop-0");
  operator.write("ledger.ts", code);
  await operator.run(start + operator.block(failedStartHeading));
  await assertWaiting(rig);
  await operator.run(end);
  await writer.start(JSON.parse(operator.block("Connect")));
}

export async function repeatInit({ operator }: Rig): Promise<void> {
  await assertRejects(() => operator.run("./shop-steps.sh init"), Error, "has begun already");
  const left = await operator.run("kubectl get pods,secrets -o name");
  assertNotMatch(left, /shop-(init|client)/, "the step removes its pod and the client's key");
}

export async function loseVolume({ operator }: Rig): Promise<void> {
  await operator.run(`kubectl scale statefulset shop --replicas=2
    kubectl wait --for=delete --timeout=5m pod/shop-2
    rm -r "$CLUSTER/claims/data-shop-2"
    kubectl apply -f shop.yaml
    kubectl rollout status statefulset/shop --timeout=5m`);
}

export async function loseAllVolumes(rig: Rig): Promise<void> {
  await rig.operator.run(`${rig.operator.block("Restore", 3)}
    rm -r "$CLUSTER"/claims/data-shop-[0-2]
    kubectl apply -f shop.yaml`);
  await assertWaiting(rig);
}

/** Without --wait, `ovid status` fails on a machine that is too busy to connect within a second. */
export async function runCommands({ operator }: Rig): Promise<void> {
  await operator.run(edited(operator.block("Connect", 1), " status", " status --wait 60000"));
}

export async function shipBackup({ operator }: Rig): Promise<void> {
  const config = `[remote]\ntype = alias\nremote = ${resolve("remote")}\n`;
  Deno.writeTextFileSync("rclone.conf", config);
  operator.write("ship.yaml", operator.block("Ship the backup"));
  await operator.run(operator.block("Ship the backup", 1));
}

export async function deploy({ operator }: Rig): Promise<void> {
  await operator.run(operator.block("Deploy new code"));
}

/** The bad release also renames the agent's file, so the old image cannot start with the new grid file. */
export async function rollBackBadDeploy(rig: Rig): Promise<void> {
  const { operator, writer } = rig;
  const grid = operator.read("grid.json");
  operator.write("bad.ts", operator.read("ledger.ts") + failure);
  operator.write("grid.json", edited(grid, "./ledger.ts", "./bad.ts"));
  const [check = "", ...rest] = operator.block("Deploy new code").trimEnd().split("\n");
  // The last command would wait for ten minutes.
  await operator.run([check, ...rest.slice(0, -1)].join("\n"));
  await awaitFailures(rig, "shop-2");
  await assertRejects(() => operator.run(check), Error, "timed out");
  await writer.load.goesOn("while the rollout is stuck");
  await operator.run(operator.block("Roll back"));
  operator.write("grid.json", grid);
  await operator.run(`rm bad.ts; ${rest[0]}`);
  await operator.run(operator.block("Roll back", 1));
}

export async function drainNodes({ operator, writer }: Rig): Promise<void> {
  const [drain, back] = operator.block("Drain a node").split("# Do your work on the node.");
  for (const node of nodeNames) {
    await operator.run(`node=${node}\n${drain}`);
    await writer.load.goesOn(`while ${node} is drained`);
    await operator.run(`node=${node}\n${back}`);
  }
}

export async function renewCertificates({ operator }: Rig): Promise<void> {
  const before = operator.read("keys/127.0.0.1_5101.crt");
  await operator.run(operator.block("Renew the certificates"));
  const inPod = await operator.run("kubectl exec shop-0 -- cat /keys/box.crt");
  assertNotEquals(inPod, before);
  assertEquals(inPod, operator.read("keys/127.0.0.1_5101.crt"));
}

/** The first box leaves, so its pod will be idle. */
export async function replaceBox({ operator }: Rig): Promise<void> {
  const grid = edited(operator.read("grid.json"), '"127.0.0.1:5101", ', "");
  operator.write("grid.json", edited(grid, '5103"', '5103", "127.0.0.1:5104"'));
  // There is no terminal on which `ovid apply` could ask.
  await operator.run(edited(operator.block("Change the boxes"), ".sh change", ".sh change --yes"));
}

export async function finishChange({ operator }: Rig): Promise<void> {
  await operator.run(operator.block("Change the boxes", 1));
}

/** Goes back to a point of the shipped backup. Only the writes between that point and the restart may be lost. */
export async function restore({ operator, writer, print }: Rig): Promise<void> {
  await operator.run(
    `${operator.block("Restore", 1)}npx --no -- ovid points saved --verify; rm -r saved`,
  );
  const now = Date.now();
  const point = await eventually("rclone has shipped a new point", () => {
    const time = ifThere(() => pointsOf(chainsIn(join("remote", "shop"))).at(-1)?.time) ?? 0;
    return time > now && time;
  }, waitMsMax);
  await eventually("rclone has ended", () => processesWith("rclone\0copy").length === 0);
  await writer.load.goesOn("after the point");
  const until = new Date(point).toISOString();
  await operator.run(edited(operator.block("Restore"), "2027-01-05T14:30:00Z", until));
  operator.write("restore.yaml", operator.block("Restore", 2));
  await operator.run(operator.block("Restore", 3));
  await operator.run(operator.block("Restore", 4));
  const stoppedAt = Date.now();
  await operator.run(operator.block("Restore", 5));
  // The canary: these writes are really gone, so the check must fail until it is told to accept that.
  await assertRejects(() => writer.check(), LostWritesError);
  const lost = await writer.acceptLosses({ after: point, before: stoppedAt });
  print(`  the check has noticed the loss of ${lost} writes after the point, as it must`);
}
