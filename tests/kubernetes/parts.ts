// The parts of the task. Each is a sequence of steps on a cluster of its own, with the same checks after each step.

import { assertEquals } from "@std/assert";
import { latestRelease } from "../releases/releases.ts";
import * as steps from "./steps.ts";
import type { Rig } from "./steps.ts";

/** Checks that no two boxes share a node. The pod of a box that has left does not count. */
async function assertSpread({ api, operator }: Rig): Promise<void> {
  const grid = operator.read("grid.json");
  const names = operator.read("grid.volumes").matchAll(/^kubernetes (\d+) (.*)/gm)
    .filter(([, , box = ""]) => grid.includes(box)).map(([, number]) => `shop-${number}`).toArray();
  const pods = (await api.list("pods")).filter(({ metadata }) =>
    names.includes(`${metadata?.name}`)
  );
  assertEquals(
    new Set(pods.map(({ spec }) => spec?.nodeName)).size,
    3,
    "each box has its own node",
  );
}

/** Checks that the cluster has the manifest's rules for spreading, which `kubectl apply` merges with the earlier ones. */
async function assertConstraintsApplied({ operator }: Rig): Promise<void> {
  const path = "{.spec.template.spec.topologySpreadConstraints}";
  const exported = await operator.run(
    `kubectl create --dry-run=client -f shop.yaml -o 'jsonpath=${path}'`,
  );
  assertEquals(await operator.run(`kubectl get statefulset shop -o 'jsonpath=${path}'`), exported);
}

/** Runs a step, checks that the grid is healthy and has all writes, and prints the longest stop. */
async function play(rig: Rig, name: string, step: (rig: Rig) => Promise<void>): Promise<void> {
  const { operator, writer, print } = rig;
  print(`${name} ...`);
  writer.load.longestMs = 0;
  await step(rig);
  await writer.load.goesOn(`after ${name}`);
  const stop = `longest stop ${Math.round(writer.load.longestMs)} ms`;
  await operator.run(`kubectl rollout status statefulset/shop-backup --timeout=5m
    ${operator.ovid} status --wait 60000`);
  await assertSpread(rig);
  await assertConstraintsApplied(rig);
  await writer.check();
  print(`${name}: ${stop}, all ${writer.count} writes are there`);
}

async function manual(rig: Rig): Promise<void> {
  await steps.enforceRestricted(rig);
  await play(rig, "first deploy", steps.deployFirst);
  await play(rig, "an operator's commands", steps.runCommands);
  await play(rig, "shipping the backup", steps.shipBackup);
  await play(rig, "bad deploy and rollback", steps.rollBackBadDeploy);
  await play(rig, "drains", steps.drainNodes);
  await play(rig, "new certificates", steps.renewCertificates);
  await play(rig, "replacing a box", steps.replaceBox);
  await play(rig, "commands before the last export", steps.runCommands);
  await play(rig, "restart without the old box", steps.finishChange);
  await play(rig, "restore", steps.restore);
  const unplayed = rig.operator.unreadHeadings;
  assertEquals(unplayed, [steps.failedStartHeading], "each block of the page has a step");
}

async function upgrade(rig: Rig): Promise<void> {
  const { operator } = rig;
  await steps.enforceRestricted(rig);
  operator.install(Deno.env.get("OLD_SOURCES"));
  await play(rig, `first deploy of ${latestRelease}`, steps.deployFirst);
  operator.install();
  await play(rig, `upgrade from ${latestRelease}`, steps.deploy);
}

async function birth(rig: Rig): Promise<void> {
  await steps.enforceRestricted(rig);
  await play(rig, "first deploy with a bad image", steps.mendFirstDeploy);
  await play(rig, "second init", steps.repeatInit);
  await play(rig, "lost volume", steps.loseVolume);
  await steps.loseAllVolumes(rig);
  rig.print("all volumes lost: the boxes wait");
}

export const parts: Readonly<Record<string, (rig: Rig) => Promise<void>>> = {
  manual,
  upgrade,
  birth,
};
