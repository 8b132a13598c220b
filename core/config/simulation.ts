// The "simulation" of a grid file: the workload of simulated runs, what must be true of the grid, and which faults it
// does not promise to survive. A real box ignores it.

import { z } from "zod";
import { idLengthMax, isToken } from "../id.ts";
import type { Infer } from "../schema/schema.ts";
import { faultNames } from "./fault_kinds.ts";
import { gridLimits } from "./form.ts";

export const simulationLimits = {
  /** Lines or messages to draw from. */
  choicesMax: 1000,
  clientsMax: 20,
  requestsMax: 200,
  keysMax: 100,
  regionsMax: 100,
  /** The longest delay of a link, and its greatest jitter. */
  delayMsMax: 60_000,
} as const;

/** The placeholders in a request that are drawn anew each time. */
export const drawnHoles = {
  key: "one of a few keys: key1, key2",
  otherKey: "another key than {key}",
  value: "a value that no other request has: value7",
  amount: "a number from 1 to 9",
} as const;

/** The models that come with Ovid. */
export const modelNames = ["kv", "counter"] as const;

/** A placeholder to fill in: `{key}`, `{reply.total}`. Other braces are plain text. */
export const holePattern = /\{([a-z][A-Za-z]*(?:\.[\w$.-]+)?)\}/g;

const agent = z.string().max(idLengthMax).refine(isToken, "expected the id of an agent");
const modulePath = z.string().min(1).max(gridLimits.nameLengthMax)
  // This check aborts, since only then does a union with this schema report its other options.
  .regex(/\.[jt]s$/, { error: "expected the path of a .ts or .js file", abort: true });
// The part of zod that the executable loads at its start has no `z.iso`.
const isoDate = z.union([z.string().date(), z.string().datetime({ offset: true })]);
const millis = z.int().min(1).max(60_000);

function range(most: number, what: string, least = 1) {
  const part = z.int().min(least).max(most);
  return z.tuple([part, part], { error: "expected two numbers, the least and the most" })
    .refine(([least, most]) => least <= most, "expected the least before the most")
    .describe(`${what}; the seed picks from this range`);
}

const operation = z.unknown()
  .describe("The request in the form that the model expects; default: as it is written");

function answers(what: string, result: string) {
  return z.union([
    z.array(z.string().min(1)).max(simulationLimits.choicesMax),
    z.record(z.string().min(1), z.unknown()),
  ]).describe(
    `${what}. With a list, the model's result is ${result}. An object maps each answer to its result.`,
  );
}

const requests = range(simulationLimits.requestsMax, "How many requests each client makes")
  .default([1, 20]);
const keys = range(simulationLimits.keysMax, "How many keys {key} is drawn from").default([1, 3]);

const line = z.string().min(1).max(gridLimits.nameLengthMax);

const terminal = z.strictObject({
  type: z.literal("terminal"),
  agents: z.array(agent).min(1).max(simulationLimits.clientsMax)
    .describe("The agents at whose terminals the lines are typed"),
  lines: z.array(z.union([
    line,
    z.strictObject({
      line: line.describe("The text that is typed"),
      operation: operation.optional(),
      answers: answers(
        "The lines that answer it, in which {text} and {number} match any text and any number; [] if it has no answer",
        "the line that was printed",
      ).optional(),
    }),
  ])).min(1).max(simulationLimits.choicesMax)
    .describe(
      "The lines to draw from, in which {key}, {otherKey}, {value} and {amount} are filled in",
    ),
  requests,
  keys,
}).describe("Lines typed at terminals, each once the one before is answered");

const message = z.looseObject({ type: z.string().min(1) });

const clients = range(simulationLimits.clientsMax, "How many clients ask at once").default([1, 4]);
const receivers = z.union([agent, z.array(agent).min(1).max(simulationLimits.clientsMax)]);
const types = z.array(z.string().min(1)).max(simulationLimits.choicesMax).optional();
const mayWait = types.describe("The types of declared requests and queries that may go unanswered");

const generated = z.strictObject({
  type: z.literal("generated"),
  to: receivers.optional().describe("The agent that receives requests, or a list; default: all"),
  except: types.describe(
    "The requests and queries that generated clients do not send, each as TYPE or AGENT.TYPE",
  ),
  mayThrow: types.describe("The types of requests and queries whose handlers may throw"),
  mayWait,
  clients: range(
    simulationLimits.clientsMax,
    "How many generated clients ask at once, from 0 beside scripted ones",
    0,
  ).default([1, 4]),
  requests: requests.unwrap().default([1, 60]),
  keys: range(simulationLimits.keysMax, "How many keys are in use at a time").default([1, 3]),
}).describe("Requests and queries that are generated from their schemas");

const mail = z.strictObject({
  type: z.literal("mail"),
  to: receivers
    .describe("The agent that receives the requests, or a list; each request goes to one of them"),
  messages: z.array(z.strictObject({
    message: message.describe("The message that is sent, with its type"),
    operation: operation.optional(),
    answers: answers(
      "The types of the messages that answer it; default: the one that its agent declares",
      "the message",
    ).default([]),
    judged: z.boolean().optional().describe(
      "false for a request that the model does not know, and that changes nothing that it knows: it must be answered, and is left out of the history; default: true",
    ),
  })).min(1).max(simulationLimits.choicesMax)
    .describe(
      "The requests to draw from, in which {key}, {otherKey}, {value}, {amount} and {id} are filled in",
    ),
  mayWait,
  clients,
  requests,
  keys,
  patienceMs: millis.optional()
    .describe(
      "How long a client waits for an answer; the request may still take effect after that. Default: 1000, and longer in runs that follow a slow timer",
    ),
  retryMs: millis.optional()
    .describe(
      "How long a client waits before it sends a request again, perhaps to another agent; default: 250 for what its agent declares as a request or a query, else for ever",
    ),
}).describe("Messages sent to agents by clients that are put into the grid for it");

const region = z.string().max(idLengthMax).refine(isToken, "expected a name without white space");

function between(most: number, what: string) {
  const error = `expected ${what}`;
  return z.number({ error }).min(0, { error }).max(most, { error }).optional();
}

const { delayMsMax, regionsMax } = simulationLimits;
const loss = between(1, "a share from 0 to 1, such as 0.1 for 10 %");
const delay = between(delayMsMax, `a number of milliseconds from 0 to ${delayMsMax}`);

const network = z.strictObject({
  loss: loss.describe("The share of messages between boxes that are lost; default 0"),
  delayMs: delay.describe(
    "How long a message takes, one way; default: 0.1 to 1 ms, or 0 beside jitterMs",
  ),
  jitterMs: delay.describe("How much longer a message may take; default 0"),
  regions: z.union([
    z.array(region).min(1, { error: "expected the name of at least one region" }).max(regionsMax),
    z.record(region, z.array(agent)),
  ]).optional().describe(
    "A list of names, to which the boxes are dealt in turn, or an object with the agents or boxes of each region",
  ),
  links: z.array(z.strictObject({
    between: z.tuple([region, region], { error: 'expected two regions, such as ["us", "eu"]' })
      .describe("Two regions, or one region twice"),
    loss: loss.describe("Replaces loss"),
    delayMs: delay.describe("Replaces delayMs"),
    jitterMs: delay.describe("Replaces jitterMs"),
  })).max(regionsMax * (regionsMax + 1) / 2).optional()
    .describe("Other values for some pairs of regions, in both directions"),
  clients: region.optional()
    .describe("The region of all clients; default: a client is beside whichever box it talks to"),
}).describe("The loss and delay between boxes in every run; faults come on top");

/** The schema of {@linkcode Simulation}. */
export const simulationSchema = z.strictObject({
  doc: z.string().min(1).max(gridLimits.nameLengthMax).optional()
    .describe("The purpose of the simulation, in a sentence"),
  workload: z.union([modulePath, z.discriminatedUnion("type", [terminal, mail, generated])])
    .prefault({ type: "generated" })
    .describe(
      "The clients' requests: the workload generated, mail or terminal, or a module with defineWorkload",
    ),
  scriptedClients: z.array(modulePath).max(simulationLimits.clientsMax).optional()
    .describe("Modules with defineScriptedClient: clients that run beside the generated ones"),
  model: z.union([z.enum(modelNames), modulePath]).optional()
    .describe(
      "The model that the answers must match: a built-in one, or a module whose default export is a Model",
    ),
  invariants: z.array(modulePath).max(simulationLimits.choicesMax).default([])
    .describe("Modules with defineInvariant: what must be true after every event"),
  activities: z.record(agent, modulePath).optional()
    .describe(
      "For each agent with activities, a module with defineStandIn that plays them; default: random results",
    ),
  date: z.string().refine(
    (text) => text === "any" || (isoDate.safeParse(text).success && /^2[01]/.test(text)),
    'expected "any", or a date in the years 2000 to 2199, such as "2028-02-29" or "2028-02-29T23:59:00Z"',
  ).optional().describe(
    'When each run begins: a date in ISO 8601, or "any" to let the seed pick; default 2025-06-02T09:00:00Z',
  ),
  livenessMs: z.int().min(1).max(3_600_000).optional()
    .describe(
      "How long all may take after the faults, without the time that is skipped; default 60000, or more for slow timers",
    ),
  network: network.optional(),
  faults: z.strictObject({
    spares: z.array(z.enum([...faultNames])).default([])
      .describe("Kinds of faults to leave out, because the agents do not promise to survive them"),
    adds: z.array(z.enum(["cancelWork", "resolveWork"])).optional()
      .describe("Kinds of faults that runs have only on request: cancelWork, resolveWork"),
    survivesWrongClocks: z.boolean().optional()
      .describe(
        "Whether all checks must hold under the fault wrongClock; default: only Ovid's own",
      ),
    victims: z.array(agent).optional()
      .describe("Agents whose boxes may crash, pause and so on; default: all"),
    disks: z.strictObject({
      agents: z.array(agent).min(1).describe("The agents whose boxes may lose their disks"),
      max: z.int().min(1).describe("How many disks may be lost in one run"),
    }).optional()
      .describe("Which disks may be lost; default: those of agents with boxes"),
    quorum: z.strictObject({
      agents: z.array(agent).min(1).describe("The agents that form a group"),
      size: z.int().min(1).describe("How many of them are healed, at least"),
    }).optional()
      .describe(
        "The voters of a protocol: they get more churn, and only a quorum is healed at the end",
      ),
  }).default({ spares: [] }).describe("Where faults may strike"),
  sometimes: z.array(z.string().min(1)).default([])
    .describe(
      "Events that a large batch must reach, by their names in its summary, such as fault.kill",
    ),
});

/** @internal */
interface Schemas {
  readonly simulation: typeof simulationSchema;
  readonly terminal: typeof terminal;
  readonly mail: typeof mail;
  readonly generated: typeof generated;
  readonly network: typeof network;
}

/** The "simulation" of a grid file, with defaults filled in. */
export type Simulation = Infer<Schemas["simulation"]>;

/** Lines typed at terminals. */
export type TerminalSettings = Infer<Schemas["terminal"]>;

/** Messages sent to agents. */
export type MailSettings = Infer<Schemas["mail"]>;

/** Requests that are generated from their schemas. */
export type GeneratedSettings = Infer<Schemas["generated"]>;

/** The loss and delay between boxes. */
export type NetworkSettings = Infer<Schemas["network"]>;

/** The placeholders in a template, with duplicates. */
export function holesIn(template: unknown): string[] {
  if (typeof template === "string") {
    return Array.from(template.matchAll(holePattern), ([, hole = ""]) => hole);
  }
  if (typeof template !== "object" || template === null) return [];
  return Object.values(template).flatMap(holesIn);
}

/** The field that contains {id}, if a message has one. The answer must have the same value in this field. */
export function idFieldOf(
  message: MailSettings["messages"][number]["message"],
): string | undefined {
  return Object.keys(message).find((field) => holesIn(message[field]).includes("id"));
}
