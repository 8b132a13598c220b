// GoOvid's paxos_replica: a member of a Multi-Paxos group that replicates the commands of its clients. Members send
// each other the messages of agents/paxos; clients and the controller send text.
//
// Each replica keeps the commands of clients until they are executed, as in section 2.1 of "Paxos Made Moderately
// Complex". So a new leader proposes them without being asked again.

import { z } from "zod";
import { fieldsOf } from "../../../../core/data/record.ts";
import type { Context, Done, Received } from "../../../../core/contract/agent.ts";
import type { Json } from "../../../../core/data/data.ts";
import { assert } from "../../../../core/error.ts";
import { virtualId } from "../../../../core/id.ts";
import { text } from "../../../../core/contract/text.ts";
import { virtualIdAttr } from "../../../ids.ts";
import { enqueue } from "../../../group/requests.ts";
import { applicationOf } from "../../../group/step.ts";
import type { Machines } from "../../../machine/machine.ts";
import { pathAttr } from "../paths.ts";
import { paxosAttrs, paxosProtocol } from "../../../paxos/protocol.ts";
import { makeRoles, settle } from "../../../paxos/member.ts";
import type { PaxosRules } from "../../../paxos/rules.ts";
import {
  checkMember,
  newVolatile,
  type PaxosRecord,
  type PaxosState,
  recordSchema,
} from "../../../paxos/state.ts";
import {
  isLeading,
  type PaxosStep,
  type PaxosTimer,
  paxosTimers,
} from "../../../paxos/leadership.ts";
import { lengths } from "../../../../core/data/lengths.ts";
import { splitWord } from "../../../words.ts";
import { type CommandLog, commandLog } from "./command_log.ts";
import { chatroomRules, clientsMax } from "./rules.ts";
import { type ChatCommand, committedText, dumpLine, parseCommand, parseCount } from "./texts.ts";
import { defineSystemAgent, type SystemContext } from "../../../../core/host/system_agent.ts";

/** How many slots a replica may be told to leave empty. */
export const skippedMax = 1000;

const machines: Machines = new Map([[commandLog.name, commandLog]]);
const memberAttrs = paxosAttrs(machines).shape;

const attrsSchema = z.strictObject({
  myid: virtualIdAttr
    .describe("Its own id"),
  replicas: memberAttrs.replicas,
  clients: z.array(virtualIdAttr).max(clientsMax)
    .describe("The paxos_clients that it answers"),
  output: pathAttr
    .describe("The file for dumps, below the box's data folder"),
  skip: z.array(z.int().positive()).max(skippedMax).default([])
    .describe("Slots for which this replica proposes no command"),
  bootstrap: z.boolean().default(true)
    .describe("Whether it may begin with an empty disk, unless another box has heard from it"),
  viewChangeMs: memberAttrs.viewChangeMs,
  heartbeatMs: memberAttrs.heartbeatMs,
  resendMs: memberAttrs.resendMs,
  checkpointOperations: memberAttrs.checkpointOperations,
  keepOperations: memberAttrs.keepOperations,
}).transform((attrs) => ({
  ...attrs,
  machine: commandLog.name,
  // One command per slot, as in the paper, so that a slot can be skipped. Many slots may be in progress at once.
  batch: { operations: 1, prepares: 100 },
  window: 100,
  partLength: lengths.part,
  leaseMs: 0,
  clockDriftPpm: 0,
}));

const protocol = { ...paxosProtocol, text };

interface Chatroom {
  /** The latest command of each client that is not executed yet, as far as this replica knows. */
  readonly asked: Map<string, ChatCommand>;
  /** How many commands of the log this replica has handled, telling their clients if it leads. */
  told: number;
}

type Replica = PaxosState & Chatroom;

type ReplicaContext = SystemContext<
  Context<
    z.infer<typeof attrsSchema>,
    typeof protocol,
    never,
    PaxosTimer,
    PaxosRecord,
    "file"
  >
>;

/**
 * Makes the type `paxos_replica`.
 *
 * @param rules A test replaces one to see whether a check notices.
 */
export function makePaxosReplica(rules: PaxosRules = chatroomRules) {
  const { handlers: { stepOf }, onMember, ...roles } = makeRoles({ rules, machines });

  /** A member's handler, after which this replica tells clients what was executed, and proposes their new commands. */
  function thenServe<M>(handle: (state: PaxosState, message: M, ctx: ReplicaContext) => Done) {
    return (state: Replica, message: M, ctx: ReplicaContext): Done => {
      handle(state, message, ctx);
      serve(stepOf(state, ctx), state, ctx);
    };
  }

  return defineSystemAgent({
    type: "paxos_replica",
    replica: "paxos",
    doc:
      "GoOvid's replica: puts the commands of paxos_clients into one order by Multi-Paxos, and dumps them to a file.",
    attrs: attrsSchema,
    protocol,
    ports: {
      1: "of GoOvid's replicas; these here send each other typed messages",
      2: "CLIENT REQ M, from a client; committed CLIENT REQ goes to destination CLIENT",
      9: "dump or skip SLOT, from the controller",
    },
    timers: paxosTimers,
    devices: ["file"],
    record: recordSchema,
    durable: roles.durable,
    apply: roles.apply,
    init: () => ({ ...newVolatile(), asked: new Map<string, ChatCommand>(), told: 0 }),
    start(state, ctx) {
      const problem = validateGrid(ctx);
      if (problem !== undefined) ctx.fail(problem);
      for (const slot of ctx.attrs.skip) state.skipped.add(slot);
      roles.start(state, ctx);
      // Clients that still wait for commands on disk will ask again.
      state.told = logOf(stepOf(state, ctx)).commands.length;
    },
    on: {
      p1a: thenServe(onMember.p1a),
      p1b: thenServe(onMember.p1b),
      p2a: thenServe(onMember.p2a),
      p2b: thenServe(onMember.p2b),
      ping: thenServe(onMember.ping),
      pong: thenServe(onMember.pong),
      preVote: thenServe(onMember.preVote),
      preVoted: thenServe(onMember.preVoted),
      learn: thenServe(onMember.learn),
      decisions: thenServe(onMember.decisions),
      handOver: thenServe(onMember.handOver),
      takenOver: thenServe(onMember.takenOver),
      text(state, message, ctx) {
        const step = stepOf(state, ctx);
        if (message.port === 2) takeCommand(step, state, message, ctx);
        else if (message.port === 9) takeOrder(step, message, ctx);
        else ctx.note("paxos.port", { from: ctx.from, port: message.port });
        serve(step, state, ctx);
      },
    },
    onTimer: {
      heartbeat: afterTimer(roles.onTimer.heartbeat),
      patience: afterTimer(roles.onTimer.patience),
      resend: afterTimer(roles.onTimer.resend),
      fetch: afterTimer(roles.onTimer.fetch),
      store: afterTimer(roles.onTimer.store),
      round: afterTimer(roles.onTimer.round),
    },
    onDevice: {
      file(_state, { path, reason }, ctx) {
        ctx.note("paxos.dump_failed", { path, reason });
      },
    },
    check(state) {
      checkMember(state);
      assert(state.asked.size <= clientsMax, "a client awaits one answer at a time");
      assert(state.skipped.size <= skippedMax, "not too many slots are skipped");
    },
  }, {});

  function afterTimer(handle: (state: PaxosState, ctx: ReplicaContext) => Done) {
    const serveAfter = thenServe<undefined>((state, _message, ctx) => handle(state, ctx));
    return (state: Replica, ctx: ReplicaContext): Done => serveAfter(state, undefined, ctx);
  }
}

/** The built-in `paxos_replica`. */
export const paxosReplica = makePaxosReplica();

/**
 * Why the grid does not fit a paxos_chatroom. Members agree on agents, so each replica must have the same id
 * everywhere.
 */
function validateGrid(ctx: ReplicaContext): string | undefined {
  const { myid, replicas } = ctx.attrs;
  if (String(myid) !== String(ctx.self)) return `attrs.myid is ${myid}, expected ${ctx.self}`;
  for (const replica of replicas) {
    const [target = replica, ...more] = ctx.targets(virtualId(replica));
    if (target === replica && more.length === 0) continue;
    const found = [target, ...more].join(", ");
    return `the route ${replica} leads to ${found}, expected ${replica} itself`;
  }
}

/** The log of the commands that this replica has executed. */
function logOf(step: PaxosStep): CommandLog {
  return applicationOf(step).state as unknown as CommandLog;
}

/** A client sends a command. */
function takeCommand(
  step: PaxosStep,
  state: Replica,
  { text }: Received<typeof protocol, "text">,
  ctx: ReplicaContext,
): void {
  const command = parseCommand(text);
  const client = ctx.attrs.clients.find((each) => each === command?.client);
  if (command === undefined || client === undefined) {
    return ctx.note("paxos.malformed", { from: ctx.from, text: text.slice(0, 80) });
  }
  const { sessions } = applicationOf(step);
  const verdict = step.rules.judge(sessions, { ...command, session: 0 });
  if (verdict.kind === "repeated" && isKept(verdict.result)) {
    ctx.send(client, { type: "text", text: committedText(command) });
  } else if (verdict.kind === "fresh") {
    const before = state.asked.get(command.client);
    // A delayed command does not replace a later one.
    if (before === undefined || before.request < command.request) {
      state.asked.set(command.client, command);
    }
  }
}

/** Whether the outcome of a command says that it is in the log. */
function isKept(outcome: Json): boolean {
  const { result } = fieldsOf(outcome);
  return fieldsOf(result)["kind"] === "kept";
}

/** The controller sends an order. */
function takeOrder(
  step: PaxosStep,
  { text }: Received<typeof protocol, "text">,
  ctx: ReplicaContext,
): void {
  const [order, rest] = splitWord(text);
  const slot = parseCount(rest);
  const { skipped, decided } = step.state;
  if (text === "dump") {
    const { commands } = logOf(step);
    ctx.output("file", { type: "write", path: ctx.attrs.output, lines: commands.map(dumpLine) });
    ctx.note("paxos.dumped", { commands: commands.length });
  } else if (order === "skip" && slot !== undefined && slot > decided) {
    if (skipped.size < skippedMax) skipped.add(slot);
  } else ctx.note("paxos.malformed", { from: ctx.from, text: text.slice(0, 80) });
}

/** Tells clients what was executed. If this replica leads, it also proposes their new commands. */
function serve(step: PaxosStep, state: Replica, ctx: ReplicaContext): void {
  tellClients(step, state, ctx);
  if (!propose(step, state)) return;
  settle(step);
  tellClients(step, state, ctx);
}

/** Only the leader tells a client, since all others would say the same. A client that hears nothing asks them all. */
function tellClients(step: PaxosStep, state: Replica, ctx: ReplicaContext): void {
  const { commands } = logOf(step);
  for (; state.told < commands.length; state.told++) {
    const command = commands[state.told];
    if (command === undefined) break;
    const asked = state.asked.get(command.client);
    if (asked !== undefined && asked.request <= command.request) state.asked.delete(command.client);
    if (!isLeading(step)) continue;
    ctx.send(virtualId(command.client), { type: "text", text: committedText(command) });
  }
  for (const slot of state.skipped) if (slot <= state.decided) state.skipped.delete(slot);
}

/** Queues new commands for a slot. Returns whether there were any. */
function propose(step: PaxosStep, { asked }: Replica): boolean {
  if (!isLeading(step)) return false;
  const { pending } = step.state;
  const { sessions } = applicationOf(step);
  let proposed = false;
  for (const [client, command] of asked) {
    const { request, message } = command;
    if (step.rules.judge(sessions, { client, session: 0, request }).kind !== "fresh") {
      // It was executed already, or the log is full.
      asked.delete(client);
      continue;
    }
    if (pending.has(client)) continue;
    const operation = { client, request, message };
    const entry = { client, session: 0, request, command: { kind: "apply", operation } } as const;
    enqueue(step, entry, JSON.stringify(entry.command).length);
    proposed = true;
  }
  return proposed;
}
