// The "network" of a grid's "simulation": checks its regions against the grid, and turns it into
// the topology of a world.

import { readBox } from "../../core/config/address.ts";
import { membersIn } from "../../core/config/counted.ts";
import type { Draft, DraftEntry } from "../../core/config/draft.ts";
import { withAdvice } from "../../core/config/field.ts";
import type { ProblemReporter } from "../../core/config/problem.ts";
import type { NetworkSettings, Simulation } from "../../core/config/simulation.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { oneOf, type Path, perhaps, quote } from "../../core/text/wording.ts";
import { toUs } from "../world/timeline.ts";
import type { LinkQuality, NetworkTopology } from "../world/topology.ts";

type BoxesByRegion = Record<string, string[]>;

/**
 * Checks the network of a simulation. Returns the simulation with `regions` as the addresses of
 * each region's boxes, however the file has written them.
 */
export function withPlacedBoxes(
  simulation: Simulation,
  draft: Draft,
  reportInSimulation: ProblemReporter,
): Simulation {
  const { network, workload } = simulation;
  if (network === undefined) return simulation;
  const report: ProblemReporter = (path, finding, part) =>
    reportInSimulation(["network", ...path], finding, part);
  const { regions: written = {} } = network;
  const regions = Array.isArray(written)
    ? dealBoxes(written, draft, report)
    : placeBoxes(written, draft, report);
  checkRegionNames(network, Object.keys(regions), report);
  if (network.clients !== undefined && fieldsOf(workload).type === "terminal") {
    const found = "cannot be used with the workload terminal, which types at the agents' own boxes";
    report(["clients"], withAdvice(found, "Remove it"), "key");
  }
  return { ...simulation, network: { ...network, regions } };
}

function boxesOf({ box, boxes, former }: DraftEntry): string[] {
  return [...boxes ?? [box], former].filter((each) => each !== undefined);
}

/** The boxes in the order in which the file first has them. */
function boxesIn({ agents }: Draft): string[] {
  return [...new Set([...agents.values()].flatMap(boxesOf))];
}

function dealBoxes(names: readonly string[], draft: Draft, report: ProblemReporter): BoxesByRegion {
  const boxes = boxesIn(draft);
  return Object.fromEntries(names.map((name, index) => {
    if (names.indexOf(name) < index) {
      report(["regions", index], withAdvice(`repeats ${quote(name)}`, "List each region once"));
    }
    return [name, boxes.filter((_, at) => at % names.length === index)];
  }));
}

function placeBoxes(written: BoxesByRegion, draft: Draft, report: ProblemReporter): BoxesByRegion {
  const members = membersIn(draft.agents);
  const all = boxesIn(draft);
  const regionOf = new Map<string, string>();

  function boxesNamed(name: string, path: Path): string[] {
    const entries = (members.get(name) ?? [name as AgentId])
      .flatMap((id) => draft.agents.get(id) ?? []);
    if (entries.length > 0) return entries.flatMap(boxesOf);
    const { box } = readBox(name);
    if (box !== undefined && all.includes(box)) return [box];
    const known = box === undefined ? [...members.keys(), ...draft.agents.keys()] : all;
    const found = `is ${quote(name)}, which is neither an agent nor a box of the grid`;
    report(path, { found, wanted: oneOf(known), hint: perhaps(name, known) });
    return [];
  }

  for (const [region, names] of Object.entries(written)) {
    for (const [index, name] of names.entries()) {
      const path = ["regions", region, index];
      const boxes = boxesNamed(name, path);
      const [taken] = boxes.filter((box) => regionOf.getOrInsert(box, region) !== region);
      if (taken === undefined) continue;
      const other = quote(regionOf.get(taken) ?? "");
      const found = `is ${quote(name)}, but the box ${taken} is already in the region ${other}`;
      report(path, withAdvice(found, "Put each box into one region"));
    }
  }
  const boxesAt = (region: string) => all.filter((box) => regionOf.get(box) === region);
  return Object.fromEntries(Object.keys(written).map((region) => [region, boxesAt(region)]));
}

function checkRegionNames(
  { links = [], clients }: NetworkSettings,
  names: readonly string[],
  report: ProblemReporter,
): void {
  function check(name: string, path: Path): void {
    if (names.includes(name)) return;
    const found = `is ${quote(name)}`;
    report(
      path,
      names.length === 0
        ? withAdvice(`${found}, but there are no regions`, 'Add "regions" to "network"')
        : { found, wanted: oneOf(names), hint: perhaps(name, names) },
    );
  }
  if (clients !== undefined) check(clients, ["clients"]);
  const pairs = new Map<string, number>();
  for (const [index, { between }] of links.entries()) {
    between.forEach((name, end) => check(name, ["links", index, "between", end]));
    if (pairs.getOrInsert(JSON.stringify(between.toSorted()), index) === index) continue;
    const found = `repeats the link between ${between.map((name) => quote(name)).join(" and ")}`;
    const advice = "A link holds in both directions, so list each pair once";
    report(["links", index, "between"], withAdvice(found, advice));
  }
}

/**
 * The topology of a network that `withPlacedBoxes` has returned.
 *
 * @param boxes The boxes of the grid, without those of clients.
 */
export function topologyOf(network: NetworkSettings, boxes: readonly string[]): NetworkTopology {
  const { regions = {}, links = [], clients } = network;
  assert(!Array.isArray(regions), "the boxes have been dealt to their regions");
  const placed = Object.entries(regions).flatMap(([name, own]) => own.map((box) => [box, name]));
  return {
    regions: Object.fromEntries([...boxes.map((box) => [box, null]), ...placed]),
    clients,
    links: links.map((link) => ({
      between: link.between,
      ...qualityFrom({ ...network, ...link }),
    })),
    otherwise: qualityFrom(network),
  };
}

function qualityFrom({ loss = 0, delayMs, jitterMs }: NetworkSettings): LinkQuality {
  if (delayMs === undefined && jitterMs === undefined) return { latency: undefined, loss };
  const minUs = toUs(delayMs ?? 0);
  return { latency: { minUs, maxUs: minUs + toUs(jitterMs ?? 0) }, loss };
}
