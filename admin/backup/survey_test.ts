import { assertEquals, assertThrows } from "@std/assert";
import type { BoxId } from "../../core/id.ts";
import type { Description } from "../../box/operator/backup/protocol.ts";
import { Unavailable } from "./box_link.ts";
import { disksOf, requireNotEmptied } from "./emptied.ts";
import { surveyOf } from "./survey.ts";

const members = ["a", "b", "c"];
const boxes = [...members, "gateway", "single"];

type Difference = Partial<Description> & { replica?: Partial<Description["replicas"][number]> };

/** Each of the boxes a, b and c has the replica of its name. The box `single` has the agent `notes`. */
function describe(box: string, { replica, ...rest }: Difference = {}): Description {
  const usual = {
    id: box,
    epoch: 0,
    members,
    leads: box === "b",
    isSound: true,
    base: 0,
    checkpoint: 5,
  };
  return {
    origin: "",
    version: 1,
    stage: "running",
    boxes: boxes.map((box) => ({ box, address: box, agents: box === "single" ? ["notes"] : [] })),
    groups: [{ name: "bank", replicas: members.map((id) => ({ id, box: id })) }],
    replicas: members.includes(box) ? [{ ...usual, ...replica }] : [],
    stores: [],
    ...rest,
  };
}

function survey(differences: Record<string, Difference | "down">, only?: string) {
  const answerOf = (box: string, difference = differences[box]) =>
    difference === "down" ? new Unavailable(box, "it is down") : describe(box, difference);
  return surveyOf(new Map(boxes.map((box) => [box as BoxId, answerOf(box)])), only);
}

Deno.test("surveyOf() does without a minority and a gateway, but not without unreplicated data", () => {
  assertEquals([...survey({ a: "down", gateway: "down" }).boxes.keys()], ["b", "c", "single"]);
  assertThrows(() => survey({ single: "down" }), Unavailable, "data of agent notes");
});

Deno.test("surveyOf() counts only the voters of the same restore, version and epoch as a majority", () => {
  const differences = ["down", { origin: "other" }, { version: 0 }, { stage: "outside" }, {
    replicas: [],
  }, { replica: { epoch: 1 } }];
  for (const b of differences) {
    assertThrows(() => survey({ a: "down", b }), Unavailable, "no majority");
  }
});

Deno.test("surveyOf() needs only the boxes of the agent that is wanted", () => {
  assertEquals(survey({ a: "down", b: "down" }, "notes").groups, []);
});

Deno.test("surveyOf() refuses a grid that is being changed", () => {
  assertThrows(() => survey({ c: { stage: "changing" } }), Unavailable, "a change of the grid");
});

Deno.test("surveyOf() offers the sound replicas that the others' logs reach as donors, the leader first", () => {
  const donorsWith = (replica: Difference["replica"]) =>
    survey({ a: { replica } }).groups[0].donors;
  assertEquals(donorsWith({}), ["b", "a", "c"]);
  assertEquals(donorsWith({ isSound: false }), ["b", "c"]);
  assertEquals(donorsWith({ base: 6, checkpoint: 9 }), ["a"]);
});

const startedEmpty = (agent: string, more = {}) => (
  { emptyStart: { id: `new ${agent}`, at: 20, agents: [agent], ...more } }
);

const pointOf = (found, last?) => ({ time: 10, disks: disksOf(found, last) });

Deno.test("requireNotEmptied() refuses another disk under an unreplicated agent, whatever the clocks say", () => {
  const emptied = survey({ single: startedEmpty("notes", { at: 0 }) });
  const restored = survey({ single: { emptyStart: null } });
  for (const before of [restored, survey({ single: startedEmpty("notes", { id: "old" }) })]) {
    assertThrows(() => requireNotEmptied(emptied, pointOf(before)), Unavailable, "up notes:");
  }
  for (const now of [emptied, restored, survey({ gateway: startedEmpty("web") })]) {
    requireNotEmptied(now, pointOf(emptied));
  }
});

Deno.test("requireNotEmptied() judges a point of release 0.2.0 by its time", () => {
  const emptied = survey({ single: startedEmpty("notes") });
  const files = [{ box: "single" }];
  assertThrows(() => requireNotEmptied(emptied, { time: 19, files }), Unavailable, "up notes:");
  requireNotEmptied(emptied, { time: 20, files });
});

Deno.test("requireNotEmptied() lets replicas rejoin, but refuses a majority that is empty", () => {
  const last = pointOf(survey({}));
  const waiting = (id: string) => ({ ...startedEmpty(id), replicas: [] });
  requireNotEmptied(survey({ a: startedEmpty("a"), b: startedEmpty("b"), c: waiting("c") }), last);
  requireNotEmptied(survey({ a: waiting("a") }), last);
  const lost = survey({ a: waiting("a"), b: waiting("b") });
  assertThrows(() => requireNotEmptied(lost, last), Unavailable, "up bank:");
});

Deno.test("disksOf() remembers the disk of a box that is down", () => {
  const last = pointOf(survey({ a: startedEmpty("a") }));
  assertEquals(disksOf(survey({ a: "down" }), last)[0].emptyStart, "new a");
});
