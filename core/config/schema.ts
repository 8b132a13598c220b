// The JSON Schema of grid files, for completion and checks in editors. It is made from the rules and limits that the
// parser uses, and from the definitions of agents.

import { type Schema, toJsonSchema, validate } from "../schema/schema.ts";
import type { Json } from "../data/data.ts";
import { idLengthMax } from "../id.ts";
import { portMax } from "../contract/text.ts";
import { type gridKeys, gridLimits, natsPattern, securityKeys, severalKeys } from "./form.ts";
import { builtInComposites } from "./composite.ts";
import type { AgentShape } from "./shape.ts";
import { simulationSchema } from "./simulation.ts";
import { type JsonSchema, objectOf, ref, textSchema } from "./field.ts";
import { agentKeys, agentRules } from "./read_agent.ts";

const natsServer = { type: "string", pattern: natsPattern.source };

/**
 * The JSON Schema (draft 2020-12) of grid files, in both of their forms, with the attrs of each type in `definitions`.
 * It allows everything that the parser allows. `parseGrid` and `checkGrid` check what a schema cannot express, such as
 * that a destination must exist.
 *
 * @example
 * ```ts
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
          additionalProperties: textSchema,
        },
        simulation: {
          description: "What `ovid sim` does with this grid; boxes ignore it.",
          ...asJson(simulationSchema),
        },
        limits: { description: "No limit can be set yet.", type: "object", maxProperties: 0 },
        security: {
          description:
            "The certificates of boxes and clients, relative to this file. {name} stands for the name of each.",
          ...objectOf(securityKeys, {
            ca: { description: "The certificate of the authority.", ...textSchema },
            cert: { description: "The certificate of each box or client.", ...textSchema },
            key: { description: "The private key of each box or client.", ...textSchema },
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
        $schema: { description: "The path of this JSON Schema, for editors.", ...textSchema },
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
        properties: { $schema: { anyOf: [textSchema, ref("agent")] } },
        additionalProperties: ref("agent"),
        anyOf: [
          { minProperties: 2 },
          { minProperties: 1, not: { required: ["$schema"], properties: { $schema: textSchema } } },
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

function agentSchema(definitions: readonly AgentShape[]): JsonSchema {
  const shapes = [...definitions, ...builtInComposites.values()];
  return {
    ...objectOf(["type"], {
      ...Object.fromEntries(agentKeys.map((key) => [key, agentRules[key].schema])),
      type: {
        ...agentRules.type.schema,
        // The names are for completion; other names may be those of plugins.
        anyOf: [...shapes.map(({ type, doc }) => ({ const: type, description: doc })), textSchema],
      },
    }),
    anyOf: [{ required: ["box"] }, { required: ["boxes"] }],
    not: { required: ["count", "boxes"] },
    dependentRequired: Object.fromEntries(severalKeys.map((key) => [key, ["boxes"]])),
    allOf: shapes.map((definition) => ({
      if: { required: ["type"], properties: { type: { const: definition.type } } },
      then: attrsSchema(definition),
    })),
  };
}

function attrsSchema(definition: AgentShape): JsonSchema {
  const attrs = asJson(definition.attrs);
  // References inside it begin with "#", which means the enclosing schema, so it needs an id of its own.
  const refers = JSON.stringify(attrs).includes('"$ref"');
  const embedded = refers
    ? { $id: `urn:ovid:attrs:${encodeURIComponent(definition.type)}`, ...attrs }
    : attrs;
  const { ok: mayBeMissing } = validate(definition.attrs, {});
  return { properties: { attrs: embedded }, ...(mayBeMissing ? {} : { required: ["attrs"] }) };
}

/** The JSON Schema of a schema, to embed in another; empty, which allows everything, if its library gives nothing. */
function asJson(schema: Schema<unknown>): { [key: string]: Json } {
  return JSON.parse(JSON.stringify({ ...toJsonSchema(schema), $schema: undefined }));
}
