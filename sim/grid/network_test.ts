// The "network" of a grid's "simulation": what each message of a run meets, and what is refused.

import { assert, assertAlmostEquals, assertEquals, assertRejects } from "@std/assert";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { pick, randomInteger, seededRandom } from "../../core/random.ts";
import { asking, firstPort, loadRelays, relays } from "../../tests/rigs/relay_grid.ts";
import { type Changes, makePlan } from "../search/plan.ts";
import { runScenario } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";
import type { Mail } from "../world/event.ts";
import { gridScenario } from "./scenario.ts";

const calm: Changes = { without: faultNames };

async function scenarioOf(count: number, network: object | undefined, more: object = {}) {
  return gridScenario(await loadRelays(relays(count), { network, ...more }));
}

function mailOf(scenario: Scenario, seed: bigint, changes: Changes): Mail[] {
  const mail: Mail[] = [];
  const { failure } = runScenario(scenario, seed, {
    changes,
    observer: (event) => void (event.kind === "mail" && mail.push({ ...event })),
  });
  assertEquals(failure, undefined);
  return mail;
}

const tookMs = ({ atUs, sentAtUs }: Mail) => (atUs - sentAtUs) / 1000;
const isOfNodes = ({ from, to }: Mail) => from.includes(":") && to.includes(":");
const isDelivered = ({ fate }: Mail) => fate === "delivered";

Deno.test("network: every message takes as long as the rules for its two regions say", async () => {
  const names = ["us", "eu", "asia"];
  for (let seed = 1n; seed <= 30n; seed++) {
    const random = seededRandom(seed);
    const drawTimes = () => ({
      ...random() < 0.6 && { delayMs: randomInteger(random, 0, 200) / 2 },
      ...random() < 0.4 && { jitterMs: randomInteger(random, 0, 5) },
    });
    const top = drawTimes();
    const links = names.flatMap((a, at) => names.slice(at).map((b) => [a, b]))
      .filter(() => random() < 0.6)
      .map((pair) => ({ between: random() < 0.5 ? pair : pair.toReversed(), ...drawTimes() }));
    const clients = pick(random, [undefined, "eu"]);
    const isDealt = random() < 0.5;
    const regions = isDealt
      ? names
      : { us: ["n1", "n2"], eu: [`127.0.0.1:${firstPort + 2}`], asia: ["n4"] };
    const homes = isDealt ? ["us", "eu", "asia", "us", "eu"] : ["us", "us", "eu", "asia", "none"];
    const scenario = await scenarioOf(5, { ...top, regions, links, clients });
    const mail = mailOf(scenario, seed, calm);
    assert(mail.length >= 80 && mail.every(isDelivered));
    for (const each of mail) {
      const ends = [each.from, each.to]
        .map((box) => box.includes(":") ? homes[Number(box.split(":")[1]) - firstPort] : clients);
      const link = links.find(({ between }) => `${between.toSorted()}` === `${ends.toSorted()}`);
      const { delayMs, jitterMs } = ends.includes(undefined)
        ? {} as typeof top
        : { ...top, ...link };
      const [least, most] = (delayMs ?? jitterMs) === undefined
        ? [0.1, 1]
        : [delayMs ?? 0, (delayMs ?? 0) + (jitterMs ?? 0)];
      assert(least <= tookMs(each) && tookMs(each) <= most, `${seed}: ${ends} ${tookMs(each)}`);
    }
  }
});

Deno.test("network: links lose their share, and a client's only if it has a region", async () => {
  const links = [{ between: ["us", "us"], loss: 0 }];
  const workload = { ...asking, requests: [100, 100], retryMs: 20 };
  for (const clients of [undefined, "eu"]) {
    const network = { loss: 0.2, regions: { us: ["n1", "n2"], eu: ["n3"] }, links, clients };
    const mail = mailOf(await scenarioOf(3, network, { workload }), 1n, calm);
    const lossOf = (some: Mail[]) => 1 - some.filter(isDelivered).length / some.length;
    const ofNodes = mail.filter(isOfNodes);
    const isInUs = ({ from, to }: Mail) => ![from, to].some((box) => box.endsWith(":10000"));
    assertEquals(lossOf(ofNodes.filter(isInUs)), 0);
    assertAlmostEquals(lossOf(ofNodes.filter((each) => !isInUs(each))), 0.2, 0.05);
    const ofClients = lossOf(mail.filter((each) => !isOfNodes(each)));
    assertAlmostEquals(ofClients, clients ? 0.2 : 0, clients ? 0.05 : 0);
  }
});

Deno.test("network: faults come on top, and the declared delay stays when they end", async () => {
  const scenario = await scenarioOf(3, { delayMs: 40 });
  const without = faultNames.filter((kind) => kind !== "delay" && kind !== "loss");
  const all: Mail[] = [];
  const late: Mail[] = [];
  for (let seed = 1n; seed <= 15n; seed++) {
    const mail = mailOf(scenario, seed, { without }).filter(isOfNodes);
    all.push(...mail);
    late.push(...mail.slice(-1));
  }
  assert(all.filter(isDelivered).every((each) => tookMs(each) >= 40));
  assert(all.some((each) => tookMs(each) > 41) && all.some(({ fate }) => fate === "lost"));
  assertEquals(new Set(late.map(tookMs)), new Set([40]));
});

Deno.test("network: one that declares nothing changes no run", async () => {
  const [plain, empty] = [await scenarioOf(3, undefined), await scenarioOf(3, { regions: ["a"] })];
  for (let seed = 1n; seed <= 5n; seed++) {
    assertEquals(runScenario(empty, seed), runScenario(plain, seed));
  }
});

Deno.test("network: clients and the time limit wait for a long delay", async () => {
  const network = { delayMs: 5000, regions: ["us"], clients: "us" };
  const scenario = await scenarioOf(3, network, { livenessMs: 100 });
  assert(makePlan(scenario, 1n).livenessMs > 4 * 4 * 5000);
  for (let seed = 1n; seed <= 5n; seed++) {
    assertEquals(runScenario(scenario, seed).failure, undefined);
  }
});

Deno.test("network: a bad value is told with its place, and what to write", async () => {
  const regions = ["us", "eu"];
  const between = regions;
  const cases: [network: object, problem: string][] = [
    [{ loss: 10 }, "loss is 10, expected a share from 0 to 1, such as 0.1 for 10 %"],
    [{ delayMs: "5ms" }, 'delayMs is "5ms", expected a number of milliseconds from 0 to 60000'],
    [{ jitterMs: -1 }, "jitterMs is -1, expected a number of milliseconds from 0 to 60000"],
    [
      { delay: 5 },
      'delay is not known to a simulation, expected one of loss, delayMs, jitterMs, regions, links, clients. Did you mean "delayMs"?',
    ],
    [{ regions: [] }, "regions is an array, expected the name of at least one region"],
    [{ regions: ["us", "us"] }, 'regions[1] repeats "us". List each region once'],
    [
      { regions: { us: ["x"] } },
      'regions.us[0] is "x", which is neither an agent nor a box of the grid, expected one of n, n1, n2. Did you mean "n"?',
    ],
    [
      { regions: { us: ["n"], eu: ["n2"] } },
      'regions.eu[0] is "n2", but the box 127.0.0.1:9999 is already in the region "us". Put each box into one region',
    ],
    [{ clients: "us" }, 'clients is "us", but there are no regions. Add "regions" to "network"'],
    [
      { regions, links: [{ between: ["us", "asia"] }] },
      'links[0].between[1] is "asia", expected one of us, eu',
    ],
    [
      { regions, links: [{ between: ["us"] }] },
      'links[0].between is an array, expected two regions, such as ["us", "eu"]',
    ],
    [
      { regions, links: [{ between }, { between: between.toReversed() }] },
      'links[1].between repeats the link between "eu" and "us". A link holds in both directions, so list each pair once',
    ],
  ];
  const found: string[] = [];
  for (const [network] of cases) {
    const { message } = await assertRejects(() => scenarioOf(2, network), Error);
    found.push(message.replace(/^.*\ng\.json:1:\d+: simulation\.network\./, ""));
  }
  assertEquals(found, cases.map(([, problem]) => problem));
});
