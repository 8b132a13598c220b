// The steps of docs/operations/kubernetes.md. Each plays the page's commands, and checks what the page says of them.

import { assertEquals, assertNotEquals, assertRejects } from "@std/assert";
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

export const forgottenNewHeading = "If you forgot `--new`";

const waitMsMax = 300_000;

export async function enforceRestricted({ operator }: Rig): Promise<void> {
  await operator.run(
    "kubectl label namespace default pod-security.kubernetes.io/enforce=restricted",
  );
}

export async function startWithNew({ operator, writer }: Rig): Promise<void> {
  await operator.run(operator.block("Deploy for the first time"));
  await writer.start(JSON.parse(operator.block("Connect")));
}

/** Forgets the flag, waits until the grid reports that, and does what the page says. */
export async function startWithoutNew(rig: Rig): Promise<void> {
  const { operator } = rig;
  const first = edited(operator.block("Deploy for the first time"), " --new", "");
  await operator.run(first.slice(0, first.indexOf("kubectl rollout status")));
  await eventually("ovid status reports the mistake", async () => {
    const output = await operator.run(`${operator.ovid} status || true`);
    return output.includes("no replica belongs to a group");
  }, waitMsMax);
  await operator.run(operator.block(forgottenNewHeading));
  await startWithNew(rig);
}

export async function loseVolume({ operator }: Rig): Promise<void> {
  await operator.run(`kubectl scale statefulset shop --replicas=2
    kubectl wait --for=delete --timeout=5m pod/shop-2
    rm -r "$CLUSTER/claims/data-shop-2"
    kubectl apply -f shop.yaml
    kubectl rollout status statefulset/shop --timeout=5m`);
}

export async function removeNew({ operator }: Rig): Promise<void> {
  await operator.run(operator.block("Deploy for the first time", 1));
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
export async function rollBackBadDeploy({ api, operator, writer }: Rig): Promise<void> {
  const grid = operator.read("grid.json");
  const failure =
    'if (Reflect.get(globalThis, "process").env.POD) throw new Error("A bad release");';
  operator.write("bad.ts", `${operator.read("ledger.ts")}${failure}\n`);
  operator.write("grid.json", edited(grid, "./ledger.ts", "./bad.ts"));
  const [check = "", ...rest] = operator.block("Deploy new code").trimEnd().split("\n");
  // The last command would wait for ten minutes.
  await operator.run([check, ...rest.slice(0, -1)].join("\n"));
  await eventually("the new pod keeps failing", async () => {
    const pod = (await api.list("pods")).find(({ metadata }) => metadata?.name === "shop-2");
    return pod?.status?.containerStatuses?.some(({ restartCount }) => restartCount >= 2);
  }, waitMsMax);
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
