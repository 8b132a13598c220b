// Composites: entries of a grid file that stand for several agents. A plugin can export one, as it can export an agent.
// The API calls them services, as in `defineService`. Everywhere else, a service is what users build.

import { fieldsOf } from "../data/record.ts";
import { isFields, type Json } from "../data/data.ts";
import { type AgentDefinition, defineAgent } from "../definitions/define.ts";
import type { AgentId, BoxId } from "../id.ts";
import { noFields, plainSchema, type Schema, validate } from "../schema/schema.ts";
import type { Sharding } from "../grid/shard.ts";
import type { Consensus } from "../grid/parts.ts";
import type { Timing } from "../grid/timing.ts";
import { type OptionTable, requireOptions } from "../text/option_table.ts";

/** The entry of a composite in a grid file. */
export interface ServiceEntry<A> {
  /** Its name. The names of its agents begin with it: `locks/s1`. */
  readonly name: AgentId;
  /** Its boxes. All of its agents live on these. */
  readonly boxes: readonly BoxId[];
  /** Its attrs, as the schema of the composite returns them. */
  readonly attrs: A;
}

/** An agent of a composite, as a grid file would have it. */
export interface ServiceAgent extends Timing {
  /** A built-in type, or the path of a plugin, relative to the file of the composite. */
  readonly type: string;
  /** Its box. Either this or `boxes` is required. */
  readonly box?: string | undefined;
  /** Its boxes, if it is to survive the loss of one. */
  readonly boxes?: readonly string[];
  /** How `boxes` agree; default `vr`. */
  readonly consensus?: Consensus;
  /** The field that divides it, and the number of its shards. */
  readonly shard?: Sharding;
  /** What its type wants to know. */
  readonly attrs?: { readonly [name: string]: Json };
  /** The module with the code of its activities, relative to the file of the composite. */
  readonly activities?: string;
  /** Whether `ovid box` runs its activities in the box, and not in a process of their own. */
  readonly activitiesInBox?: boolean;
  /** The full names of the agents behind each destination. Routes of the composite's own entry are added. */
  readonly routes?: { readonly [virtual: string]: readonly string[] };
}

/** The agents of a composite, by the last part of their names. */
export type ServiceAgents = Readonly<Record<string, ServiceAgent>>;

/** A type of entry that stands for several agents. Only {@linkcode defineService} makes one. */
export interface Service extends AgentDefinition {
  /** The agents that an entry stands for; none if its attrs are not valid. */
  expand(entry: ServiceEntry<unknown>): ServiceAgents;
}

/** What {@linkcode defineService} needs. */
export interface ServiceOptions<A> {
  /** The name of the type. */
  readonly type: string;
  /** What the composite is for. */
  readonly doc: string;
  /** The schema of the attributes that a grid file can set; default: none can be set. */
  readonly attrs?: Schema<A>;
  /** The agents that an entry stands for. An error that it throws is shown as one of the grid file. */
  readonly expand: (entry: ServiceEntry<A>) => ServiceAgents;
}

const serviceOptions: OptionTable<ServiceOptions<unknown>> = {
  type: true,
  doc: true,
  attrs: true,
  expand: true,
};

/**
 * Makes a type of entry that stands for several agents. As the default export of a plugin, it can be used in a grid
 * file like an agent: `"thumbnails": { "type": "./pool.ts", "boxes": [...] }`.
 *
 * @example A worker on each box, and a desk that survives the loss of a box.
 * ```ts
 * import { defineService } from "ovid/grid";
 *
 * export default defineService({
 *   type: "pool",
 *   doc: "Workers that share the jobs of one desk.",
 *   expand: ({ name, boxes }) => ({
 *     desk: { type: "./desk.ts", boxes },
 *     ...Object.fromEntries(boxes.map((box, index) => [
 *       `worker${index + 1}`,
 *       { type: "./worker.ts", box, routes: { desk: [`${name}/desk`] } },
 *     ])),
 *   }),
 * });
 * ```
 */
export function defineService<A = Readonly<Record<never, never>>>(
  options: ServiceOptions<A>,
): Service {
  requireOptions("define a service", options, serviceOptions);
  const { type, doc, attrs: schema, expand } = options;
  const attrs = (schema ?? noFields) as Schema<A>;
  return Object.freeze({
    ...defineAgent({ type, doc, attrs, protocol: {}, on: {} }),
    expand(entry: ServiceEntry<unknown>) {
      const checked = validate(attrs, entry.attrs);
      if (!checked.ok) return {};
      const agents: unknown = expand({ ...entry, attrs: checked.value });
      if (isFields(agents) && Object.keys(agents).length > 0) return agents as ServiceAgents;
      const kind = Object.prototype.toString.call(agents).slice("[object ".length, -1);
      throw new TypeError(
        `expand() has returned a value of type ${kind}, expected an object with at least one agent`,
      );
    },
  });
}

export function isComposite(definition: object | undefined): definition is Service {
  return definition !== undefined && "expand" in definition;
}

/** The attrs of Gobby. Written by hand, so that a box need not load a library for it. */
const gobbyAttrs = plainSchema<{ readonly replicas?: number; readonly leaseMs?: number }>(
  (value) => {
    const { replicas = 1, leaseMs = 1000, ...others } = fieldsOf(value);
    const unknown = validate(noFields, others);
    if (!unknown.ok) return { issues: unknown.issues };
    const issues = Object.entries({ replicas, leaseMs }).filter(([, number]) =>
      !Number.isSafeInteger(number) || Number(number) < 1
    ).map(([key]) => ({ message: "expected a whole number from 1", path: [key] }));
    return issues.length > 0 ? { issues } : { value: fieldsOf(value) };
  },
  {
    type: "object",
    properties: {
      replicas: {
        description: "How many of the boxes keep the data, from the first on; default: all",
        type: "integer",
        minimum: 1,
      },
      leaseMs: {
        description: "How long the master's lease lasts, and so an outage after its loss",
        type: "integer",
        minimum: 1,
        default: 1000,
      },
    },
    additionalProperties: false,
  },
);

/** Gobby: on each box a server, a replica of its data, and the client by which the server asks the replicas. */
const gobby: Service = defineService({
  type: "gobby",
  doc: "Gobby, a lock service on several boxes: as long as a majority of them runs, it works.",
  attrs: gobbyAttrs,
  expand({ name, boxes, attrs: { replicas: count = boxes.length, leaseMs = 1000 } }) {
    if (count > boxes.length) {
      throw new RangeError(`attrs.replicas is ${count}, but it has ${boxes.length} boxes`);
    }
    const called = (letter: string) => boxes.map((_, index) => `${name}/${letter}${index + 1}`);
    const servers = called("s");
    const replicas = called("r");
    const founders = replicas.slice(0, count);
    return Object.fromEntries(boxes.flatMap((box, index): [string, ServiceAgent][] => {
      const number = index + 1;
      const replica = `${name}/r${number}`;
      const server = { servers, group: `${name}/g${number}`, replica };
      return [
        [`s${number}`, {
          type: "gobby_server",
          box,
          attrs: { ...server, leaseMs, maxLeaseMs: leaseMs },
        }],
        [`g${number}`, { type: "vr_client", box, attrs: { replicas, replica } }],
        [`r${number}`, {
          type: "paxos_member",
          box,
          // A leader on the master's box is still missed before the master's lease is over.
          attrs: { replicas: founders, machine: "gobby_service", idleMs: Math.floor(leaseMs / 4) },
        }],
      ];
    }));
  },
});

/** The composites that a grid file can name, by these names. */
export type Services = ReadonlyMap<string, Service>;

/** The composites that come with Ovid. */
export const builtInComposites: Services = new Map([[gobby.type, gobby]]);
