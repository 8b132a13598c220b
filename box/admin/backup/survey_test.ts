import { assertEquals, assertThrows } from "@std/assert";
import type { BoxId } from "../../../core/id.ts";
import type { Description } from "../../backup/protocol.ts";
import { Unavailable } from "./box_link.ts";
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
