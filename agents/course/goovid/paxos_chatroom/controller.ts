// GoOvid's paxos_controller: a terminal that starts and kills boxes, lets clients issue commands, and has replicas dump
// their decisions to files.

import { z } from "zod";
import type { ContextOf } from "../../../../core/contract/agent.ts";
import { defineAgent } from "../../../../core/definitions/define.ts";
import { printableLines } from "../../../../core/text/escape.ts";
import { type VirtualId, virtualId } from "../../../../core/id.ts";
import { text } from "../../../../core/contract/text.ts";
import { virtualIdAttr } from "../../../ids.ts";
import { replicasMax } from "../../../group/protocol.ts";
import { splitWord } from "../../../words.ts";
import { clientsMax } from "./rules.ts";
import { messageLengthMax, parseCount } from "./texts.ts";

const parts = {
  attrs: z.strictObject({
    replicas: z.array(virtualIdAttr).max(replicasMax)
      .describe("The paxos_replicas that it controls"),
    clients: z.array(virtualIdAttr).max(clientsMax)
      .describe("The paxos_clients that it controls"),
  }),
  protocol: { text },
  devices: ["terminal", "process"],
} as const;

type ControllerContext = ContextOf<typeof parts>;

export const paxosController = defineAgent({
  ...parts,
  type: "paxos_controller",
  doc:
    "GoOvid's controller of paxos_replicas and paxos_clients, with a terminal: start, kill, req, dump, skip and exit.",
  start(_state, ctx) {
    prompt(ctx);
  },
  on: {},
  onDevice: {
    terminal(_state, event, ctx) {
      if (event.type === "eof") return ctx.stop();
      const problem = obey(event.text, ctx);
      if (problem !== undefined) print(problem, ctx);
      prompt(ctx);
    },
    process(_state, event, ctx) {
      if (event.type === "started") print(`Started ${event.box}`, ctx);
      else if (event.type === "exited") print(`${event.box} has ended`, ctx);
      else print(`Nothing done about ${event.box}: ${event.reason}`, ctx);
      prompt(ctx);
    },
  },
});

function print(text: string, ctx: ControllerContext): void {
  ctx.output("terminal", { type: "print", text: printableLines(text) });
}

function prompt(ctx: ControllerContext): void {
  ctx.output("terminal", { type: "prompt", text: "> " });
}

/** Executes a line. Returns what is wrong with it, if anything is. */
function obey(line: string, ctx: ControllerContext): string | undefined {
  const [command, rest] = splitWord(line);
  const [first, second] = splitWord(rest);
  switch (command) {
    case "":
      return undefined;
    case "start":
      return start(first, second, ctx);
    case "kill":
      return kill(first, second, ctx);
    case "req":
      return request(first, second, ctx);
    case "dump":
      if (rest !== "") return "Invalid command, expected dump";
      for (const replica of ctx.attrs.replicas) {
        ctx.send(replica, { type: "text", text: "dump" });
      }
      return undefined;
    case "skip":
      return skip(first, second, ctx);
    case "exit":
      ctx.output("process", { type: "end" });
      return undefined;
    default:
      return "Invalid command, expected start, kill, req, dump, skip or exit";
  }
}

function start(port: string, lossText: string, ctx: ControllerContext): string | undefined {
  const box = boxAt(port);
  const loss = Number(lossText);
  if (box === undefined || lossText === "" || !(loss >= 0 && loss <= 1)) {
    return "Invalid command, expected start BOXPORT LOSS, a loss from 0 to 1";
  }
  ctx.output("process", { type: "start", box, loss });
}

function kill(port: string, rest: string, ctx: ControllerContext): string | undefined {
  const box = boxAt(port);
  if (box === undefined || rest !== "") return "Invalid command, expected kill BOXPORT";
  ctx.output("process", { type: "kill", box });
}

/** The box at a port of this machine. The device checks whether the grid has it. */
function boxAt(port: string): string | undefined {
  const number = parseCount(port);
  return number === undefined || number < 1 || number > 65535 ? undefined : `127.0.0.1:${number}`;
}

function request(name: string, message: string, ctx: ControllerContext): string | undefined {
  const { clients } = ctx.attrs;
  const client = find(clients, name);
  if (name === "" || message === "") return "Invalid command, expected req CLIENT M";
  if (client === undefined) {
    return `There is no client ${name}, expected one of ${clients.join(", ")}`;
  }
  if (message.length > messageLengthMax) {
    return `The message has ${message.length} characters, expected at most ${messageLengthMax}`;
  }
  ctx.send(client, { type: "text", text: `issue ${message}` });
}

function skip(name: string, number: string, ctx: ControllerContext): string | undefined {
  const { replicas } = ctx.attrs;
  const replica = find(replicas, name);
  const slot = parseCount(number);
  if (slot === undefined || slot < 1) return "Invalid command, expected skip REPLICA SLOT";
  if (replica === undefined) {
    return `There is no replica ${name}, expected one of ${replicas.join(", ")}`;
  }
  ctx.send(replica, { type: "text", text: `skip ${slot}` });
}

function find(ids: readonly VirtualId[], name: string): VirtualId | undefined {
  return name === "" ? undefined : ids.find((id) => id === virtualId(name));
}
