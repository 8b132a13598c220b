// Reads the "shard" of an agent in a grid file.

import { fieldsOf } from "../data/record.ts";
import { placeShards, type ShardPlacement } from "../grid/placement.ts";
import { type BoxId, isToken } from "../id.ts";
import { readBox } from "./address.ts";
import type { DraftEntry } from "./draft.ts";
import { gridLimits } from "./form.ts";
import { type JsonNode, type JsonObject, toJson } from "./json.ts";
import type { Finding, Reading } from "./problem.ts";
import { type Path, plural, quote, show } from "./wording.ts";

const isBetween = (value: unknown, least: number, most: number): value is number =>
  typeof value === "number" && Number.isInteger(value) && value >= least && value <= most;

/** The settings, or undefined if their form is wrong. Reports what is wrong with `copies` and `placement`. */
export function readShard(
  path: Path,
  node: JsonNode,
  reading: Reading,
  agent: JsonObject,
): DraftEntry["shard"] {
  const { by, into, copies, placement, ...others } = fieldsOf(toJson(node));
  const isRight = typeof by === "string" && isToken(by) &&
    isBetween(into, 1, gridLimits.shardsMax) && Object.keys(others).length === 0;
  if (node.kind !== "object" || !isRight) return undefined;
  const plain = { by, into };
  const refuse = (key: string, finding: Finding) => {
    reading.error([...path, key], node.byKey.get(key)?.value.offset ?? node.offset, finding);
    return plain;
  };
  if (copies === undefined) {
    const finding = { found: 'stands without "copies"', wanted: "both, or neither" };
    return placement === undefined ? plain : refuse("placement", finding);
  }
  const boxes = boxesIn(agent);
  // What is wrong with the boxes is reported for them.
  if (boxes === undefined) return plain;
  if (!isBetween(copies, 1, boxes.length)) {
    const wanted = `a whole number from 1 to the ${boxes.length} of "boxes", such as ${
      Math.min(3, boxes.length)
    }`;
    return refuse("copies", { found: `is ${show(copies)}`, wanted });
  }
  if (agent.byKey.has("founders")) {
    return refuse("copies", {
      found: 'stands beside "founders"',
      wanted: "one of the two",
      hint: "ovid apply adds boxes without founders",
    });
  }
  const given = placement === undefined ? undefined : readPlacement(placement, boxes, into, copies);
  if (given !== undefined && "found" in given) return refuse("placement", given);
  const used = new Set(
    (given ?? placeShards({ name: String(path.at(-2)), boxes, into, copies })).flat(),
  );
  const idle = boxes.find((box) => !used.has(box));
  if (idle === undefined) return { ...plain, copies, ...given && { placement: given } };
  return refuse(given ? "placement" : "copies", {
    found: `leaves ${idle} without any of ${plural(into, "shard")}`,
    wanted: given ? "a shard on each box" : 'more shards in "into", or fewer boxes',
  });
}

/** Undefined unless all are addresses, and differ. */
function boxesIn(agent: JsonObject): BoxId[] | undefined {
  const node = agent.byKey.get("boxes")?.value;
  if (node?.kind !== "array" || node.items.length > gridLimits.boxesMax) return undefined;
  const boxes = new Set(node.items.flatMap((item) => addressIn(toJson(item)) ?? []));
  return boxes.size > 0 && boxes.size === node.items.length ? [...boxes] : undefined;
}

const addressIn = (value: unknown) => typeof value === "string" ? readBox(value).box : undefined;

function readPlacement(
  value: unknown,
  boxes: readonly BoxId[],
  into: number,
  copies: number,
): ShardPlacement | Finding {
  const hint = 'without "placement", ovid apply chooses one';
  if (!Array.isArray(value) || value.length !== into) {
    const found = Array.isArray(value)
      ? `has ${plural(value.length, "list")}`
      : `is ${show(value)}`;
    return { found, wanted: `a list of boxes for each of ${plural(into, "shard")}`, hint };
  }
  const placement = value.map((own) =>
    [own].flat().flatMap((each) => boxes.find((box) => box === addressIn(each)) ?? [])
  );
  const wrong = placement.findIndex((own, shard) =>
    !Array.isArray(value[shard]) || value[shard].length !== copies || new Set(own).size !== copies
  );
  if (wrong < 0) return placement;
  return {
    found: `has ${quote(String(value[wrong]))} for shard ${wrong + 1}`,
    wanted: `${copies} different ones of "boxes"`,
    hint,
  };
}
