// The JSON Schema of grid files, for completion and checks in editors. It is made from the names and limits that the
// parser uses, and from the definitions of agents.

import type { Sharding } from "../grid/shard.ts";
import { timingRanges } from "../grid/timing.ts";
import { type Schema, toJsonSchema, validate } from "../schema/schema.ts";
import type { Json } from "../data/data.ts";
import { idLengthMax } from "../id.ts";
import { portMax } from "../contract/text.ts";
import {
  type agentKeys,
  consensusNames,
  type gridKeys,
  gridLimits,
  natsPattern,
  securityKeys,
  severalKeys,
} from "./form.ts";
import { builtInComposites } from "./composite.ts";
import type { AgentShape } from "./shape.ts";
import { simulationSchema } from "./simulation.ts";
import { compatibilities } from "../contract/compatibility.ts";

type JsonObject = { readonly [key: string]: Json };

const ref = (name: string): JsonObject => ({ $ref: `#/$defs/${name}` });
const address: JsonObject = {
  type: "string",
  pattern: "^(\\[[0-9A-Fa-f:.]+\\]|[0-9.]+):[0-9]+$",
};
const natsServer = { type: "string", pattern: natsPattern.source };
const text: JsonObject = { type: "string", minLength: 1, maxLength: gridLimits.nameLengthMax };

/**
 * The JSON Schema (draft 2020-12) of grid files, in both of their forms, with the attrs of each type in `definitions`.
 * It allows everything that the parser allows. `parseGrid` and `checkGrid` check what a schema cannot express, such as
 * that a destination must exist.
 *
 * @example
 * ```ts
 * import { gridSchema } from "ovid/grid";
 *
 * console.log(JSON.stringify(gridSchema([]), null, 2));
 * ```
 */
export function gridSchema(definitions: readonly AgentShape[]): Json {
  return {
    $schema: "https://json-schema.org/draft/2020-12/schema",
    title: "Ovid grid",
    description: "The agents of a grid, the boxes they live in, and where each of them sends.",
    type: "object",
    if: {
      required: ["agents"],
      properties: { agents: { not: ref("agentLike") } },
    },
    then: ref("grid"),
    else: ref("agentsAlone"),
    $defs: {
      grid: objectOf<typeof gridKeys[number]>(["agents"], {
        agents: ref("agents"),
        plugins: {
          description: "Names for plugins, each with its path relative to this file.",
          type: "object",
          propertyNames: ref("name"),
          additionalProperties: text,
        },
        simulation: simulationJsonSchema(),
        limits: { description: "No limit can be set yet.", type: "object", maxProperties: 0 },
        security: {
          description:
            "The certificates of boxes and clients, relative to this file. {name} stands for the name of each.",
          ...objectOf(securityKeys, {
            ca: { description: "The certificate of the authority.", ...text },
            cert: { description: "The certificate of each box or client.", ...text },
            key: { description: "The private key of each box or client.", ...text },
          }),
        },
        links: {
          description: "How boxes reach each other; default: by a TCP connection between any two.",
          ...objectOf(["nats"], {
            nats: {
              description:
                "The address of a NATS server, such as nats://127.0.0.1:4222, or a list of those of a cluster.",
              anyOf: [natsServer, { type: "array", minItems: 1, items: natsServer }],
            },
          }),
        },
        $schema: { description: "The path of this JSON Schema, for editors.", ...text },
      }),
      agents: {
        description: "The agents by their ids.",
        type: "object",
        minProperties: 1,
        maxProperties: gridLimits.agentsMax,
        propertyNames: ref("name"),
        additionalProperties: ref("agent"),
      },
      agentsAlone: {
        description: 'GoOvid\'s form: the agents by their ids, and nothing else but "$schema".',
        type: "object",
        propertyNames: ref("name"),
        maxProperties: gridLimits.agentsMax + 1,
        properties: { $schema: { anyOf: [text, ref("agent")] } },
        additionalProperties: ref("agent"),
        anyOf: [
          { minProperties: 2 },
          { minProperties: 1, not: { required: ["$schema"], properties: { $schema: text } } },
        ],
      },
      agent: agentSchema(definitions),
      agentLike: {
        type: "object",
        anyOf: ["type", "box", "boxes"].map((key) => ({
          required: [key],
          properties: { [key]: { not: { type: "object" } } },
        })),
      },
      routes: {
        description:
          "For each route, the agents that get its messages: a list, or an object with the port at which text reaches each. In a list all ports are 0.",
        type: "object",
        propertyNames: ref("name"),
        additionalProperties: {
          anyOf: [
            { type: "array", items: ref("name"), uniqueItems: true },
            {
              type: "object",
              propertyNames: ref("name"),
              additionalProperties: { type: "integer", minimum: 0, maximum: portMax },
            },
          ],
        },
      },
      name: { type: "string", minLength: 1, maxLength: idLengthMax, pattern: "^\\S+$" },
    },
  };
}

/** An object with the keys that the parser knows, and no others. */
function objectOf<K extends string>(
  required: readonly K[],
  properties: { readonly [key in K]: JsonObject },
): JsonObject {
  return { type: "object", required, additionalProperties: false, properties };
}

function agentSchema(definitions: readonly AgentShape[]): JsonObject {
  const shapes = [...definitions, ...builtInComposites.values()];
  return {
    ...objectOf<typeof agentKeys[number]>(["type"], {
      type: {
        description: "A built-in type, one of plugins, or the path of a plugin.",
        // The names are for completion; other names may be those of plugins.
        anyOf: [...shapes.map(({ type, doc }) => ({ const: type, description: doc })), text],
      },
      box: {
        description: "The address of the box it lives in: 127.0.0.1:5000 or [::1]:5000.",
        ...address,
      },
      boxes: {
        description:
          "The addresses of several boxes, instead of box: the agent survives the loss of a minority of them.",
        type: "array",
        items: address,
        minItems: 1,
        maxItems: gridLimits.boxesMax,
        uniqueItems: true,
      },
      founders: {
        description:
          "With how many of its boxes the agent began, once it has got more at the end of the list.",
        type: "integer",
        minimum: 1,
        maximum: gridLimits.boxesMax,
      },
      consensus: {
        description:
          "How its boxes agree: by Viewstamped Replication (vr, the default) or Multi-Paxos (paxos).",
        enum: consensusNames,
      },
      shard: {
        description:
          "Divides the agent by a field that all its messages have, so that several boxes share the load.",
        ...objectOf<keyof Sharding>(["by", "into"], {
          by: { description: "The field, such as key.", ...ref("name") },
          into: {
            description: "The number of shards.",
            type: "integer",
            minimum: 1,
            maximum: gridLimits.shardsMax,
          },
          copies: {
            description: "On how many of the agent's boxes each shard lives. Default: on all.",
            type: "integer",
            minimum: 1,
            maximum: gridLimits.boxesMax,
          },
          placement: {
            description:
              "With copies: the boxes of each shard. Default: Ovid chooses them, and ovid apply moves as few as it can.",
            type: "array",
            items: { type: "array", items: { type: "string" } },
          },
        }),
      },
      electionTimeoutMs: {
        description:
          "How long its boxes wait for a silent leader before they elect another. Heartbeats and retries follow it. Default: 120.",
        type: "integer",
        ...timingRanges.electionTimeoutMs,
      },
      leaseMs: {
        description:
          "How long its leader may answer queries without asking the other boxes; 0 turns that off. Default: 5/6 of the election timeout.",
        type: "integer",
        ...timingRanges.leaseMs,
      },
      attrs: { description: "The settings that its type takes.", type: "object" },
      routes: ref("routes"),
      activities: {
        description:
          "The path of the module whose default export has a function for each activity that its type declares.",
        ...text,
      },
      activitiesInBox: {
        description:
          "Runs its activities on the thread of the box, and not in a process of their own.",
        type: "boolean",
      },
      sandbox: {
        description:
          "Runs the plugin in a sandbox: no files, no network, and it cannot block the box.",
        type: "boolean",
      },
      cacheMb: {
        description:
          "For an agent with keyedBy: how many megabytes of its entities, as text, each of its boxes keeps in memory. Default: a share of 80, at least 32.",
        type: "integer",
        minimum: 0,
        maximum: gridLimits.cacheMbMax,
      },
      handlerMs: {
        description:
          "How many milliseconds a handler of a plugin may run before it is interrupted. Default: 25000, or 10000 with boxes.",
        type: "integer",
        minimum: gridLimits.handlerMsMin,
        maximum: gridLimits.handlerMsMax,
      },
      compatibility: {
        description:
          "The release whose rules a plugin or a gateway follows. Default: 0.1 if that release wrote its data last, and otherwise 0.2.",
        enum: [...compatibilities],
      },
    }),
    anyOf: [{ required: ["box"] }, { required: ["boxes"] }],
    dependentRequired: Object.fromEntries(severalKeys.map((key) => [key, ["boxes"]])),
    allOf: shapes.map((definition) => ({
      if: { required: ["type"], properties: { type: { const: definition.type } } },
      then: attrsSchema(definition),
    })),
  };
}

function attrsSchema(definition: AgentShape): JsonObject {
  const { $schema: _, ...attrs } = asJson(definition.attrs);
  // References inside it begin with "#", which means the enclosing schema, so it needs an id of its own.
  const refers = JSON.stringify(attrs).includes('"$ref"');
  const embedded = refers
    ? { $id: `urn:ovid:attrs:${encodeURIComponent(definition.type)}`, ...attrs }
    : attrs;
  const { ok: mayBeMissing } = validate(definition.attrs, {});
  return { properties: { attrs: embedded }, ...(mayBeMissing ? {} : { required: ["attrs"] }) };
}

function simulationJsonSchema(): JsonObject {
  const { $schema: _, ...simulation } = asJson(simulationSchema);
  return { description: "What `ovid sim` does with this grid; boxes ignore it.", ...simulation };
}

/** The JSON Schema of a schema, as plain JSON; empty, which allows everything, if its library gives nothing. */
function asJson(schema: Schema<unknown>): { [key: string]: Json } {
  return JSON.parse(JSON.stringify(toJsonSchema(schema) ?? {}));
}
