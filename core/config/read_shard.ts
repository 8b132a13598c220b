// Reads the "shard" of an agent in a grid file.

import { fieldsOf } from "../data/record.ts";
import { placeShards, type ShardPlacement } from "../grid/placement.ts";
import { type BoxId, isToken } from "../id.ts";
import { readBox } from "./address.ts";
import { gridLimits } from "./form.ts";
import { plural, quote, show } from "../text/wording.ts";
import {
  type Field,
  integerSchema,
  isBetween,
  type JsonSchema,
  objectOf,
  type ProblemDescription,
  ref,
  withAdvice,
} from "./field.ts";
import type { Sharding } from "../grid/shard.ts";

export const shardSchema: JsonSchema = {
  description:
    "Divides the agent by a field that all its messages have, so that several boxes share the load.",
  ...objectOf<keyof Sharding>(["by", "into"], {
    by: { description: "The field, such as key.", ...ref("name") },
    into: {
      description: "The number of shards.",
      ...integerSchema(1, gridLimits.shardsMax),
    },
    copies: {
      description: "On how many of the agent's boxes each shard lives. Default: on all.",
      ...integerSchema(1, gridLimits.boxesMax),
    },
    placement: {
      description:
        "With copies: the boxes of each shard. Default: Ovid chooses them, and ovid apply moves as few as it can.",
      type: "array",
      items: { type: "array", items: { type: "string" } },
    },
  }),
};

const wantedShard =
  `{ "by": FIELD, "into": NUMBER } with a field of all messages and 1 to ${gridLimits.shardsMax}, and perhaps "copies"`;

/** The settings, or undefined if their form is wrong. A wrong `copies` or `placement` is reported, and dropped. */
export function readShard(field: Field, agent: Field): Sharding | undefined {
  const { by, into, copies, placement, ...others } = fieldsOf(field.value);
  const isRight = typeof by === "string" && isToken(by) &&
    isBetween(into, 1, gridLimits.shardsMax) && Object.keys(others).length === 0;
  if (!isRight) return field.refuse(wantedShard);
  const plain = { by, into };
  const refuse = (key: string, finding: ProblemDescription) => {
    field.get(key)?.report(finding);
    return plain;
  };
  if (copies === undefined) {
    const finding = withAdvice('needs "copies"', 'Add that key, or remove "placement"');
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
  if (agent.get("founders")) {
    return refuse(
      "copies",
      withAdvice(
        'cannot be used with "founders"',
        'Remove "founders": ovid apply adds boxes without them',
      ),
    );
  }
  const given = placement === undefined ? undefined : readPlacement(placement, boxes, into, copies);
  if (given !== undefined && "found" in given) return refuse("placement", given);
  const used = new Set(
    (given ?? placeShards({ name: agent.key, boxes, into, copies })).flat(),
  );
  const idle = boxes.find((box) => !used.has(box));
  if (idle === undefined) return { ...plain, copies, ...given && { placement: given } };
  return refuse(given ? "placement" : "copies", {
    found: `leaves ${idle} without any of ${plural(into, "shard")}`,
    wanted: "",
    hint: given ? "Place a shard on each box" : 'Raise "into", or use fewer boxes',
  });
}

/**
 * An agent's `boxes`; undefined unless they are distinct addresses, and their number is allowed.
 */
function boxesIn(agent: Field): BoxId[] | undefined {
  const items = agent.get("boxes")?.items ?? [];
  const boxes = new Set(items.flatMap(({ value }) => addressIn(value) ?? []));
  const areValid = isBetween(boxes.size, 1, gridLimits.boxesMax) && boxes.size === items.length;
  return areValid ? [...boxes] : undefined;
}

const addressIn = (value: unknown) => typeof value === "string" ? readBox(value).box : undefined;

function readPlacement(
  value: unknown,
  boxes: readonly BoxId[],
  into: number,
  copies: number,
): ShardPlacement | ProblemDescription {
  const hint = 'Without "placement", ovid apply chooses one';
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
