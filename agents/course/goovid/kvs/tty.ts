// The key-value store's terminal: a person, or a pipe, types commands and gets an answer to each, in order.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../../../core/contract/agent.ts";
import { defineAgent } from "../../../../core/definitions/define.ts";
import { printableLines } from "../../../../core/text/escape.ts";
import { call, type Callee, finishRequest, newCaller, takeText, tryAgain } from "./call.ts";
import {
  commandText,
  type KvsCommand,
  outcomeText,
  parseCommand,
  validateCommand,
} from "./command.ts";
import { isSameRequest, kvsProtocol, nextSession } from "./protocol.ts";

/** How many characters of commands may wait. Further commands are dropped with an error message. */
export const waitingLengthMax = 16 * 1024 * 1024;

/** What a waiting line costs besides its characters. */
const lineOverhead = 16;

const client: Callee = { route: "1", wording: commandText };

const parts = {
  protocol: kvsProtocol,
  routes: ["1"],
  timers: ["retry"],
  devices: ["terminal"],
  record: z.object({ session: z.int().positive() }),
  durable: () => ({ session: 0 }),
  init: () => ({
    ...newCaller(),
    /** Lines that wait for their turn. */
    waiting: new Array<string>(),
    waitingLength: 0,
    /** How many requests this session has had. */
    requests: 0,
    ended: false,
  }),
} as const;

type Terminal = StateOf<typeof parts>;
type TtyContext = ContextOf<typeof parts>;

export const kvsTty = defineAgent({
  ...parts,
  type: "kvs_tty",
  doc: "Takes put KEY VALUE and get KEY from the terminal, asks a kvs_client, prints the answers.",
  ports: { 1: "the answer of a kvs_client that takes text only" },
  apply(durable, record) {
    durable.session = record.session;
  },
  start(state, ctx) {
    ctx.append({ session: nextSession(state.durable.session, () => ctx.random()) });
    ctx.output("terminal", { type: "prompt", text: "> " });
  },
  on: {
    answer(state, { outcome, ...mark }, ctx) {
      if (state.current === undefined || !isSameRequest(mark, state.current)) return;
      if (outcome.kind === "outlived") {
        // The store knows a later session than this agent's disk does, so begin one above that.
        ctx.append({ session: nextSession(outcome.session, () => ctx.random()) });
        return askStore(state, state.current, ctx);
      }
      showAnswer(state, outcomeText(outcome), ctx);
    },
    text(state, message, ctx) {
      if (takeText(state, ctx.from, client, ctx)) showAnswer(state, message.text, ctx);
    },
  },
  onTimer: {
    retry(state, ctx) {
      tryAgain(state, client, ctx);
    },
  },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type === "eof") state.ended = true;
      else {
        const length = event.text.length + lineOverhead;
        if (state.waitingLength + length > waitingLengthMax) {
          const start = JSON.stringify(event.text.slice(0, 40));
          return print(`error: too many commands are waiting, dropped ${start}`, ctx);
        }
        state.waiting.push(event.text);
        state.waitingLength += length;
      }
      takeNext(state, ctx);
    },
  },
  check(state) {
    const length = state.waiting.reduce((sum, line) => sum + line.length + lineOverhead, 0);
    if (length !== state.waitingLength || length > waitingLengthMax) {
      throw new Error(`${length} characters wait, and ${state.waitingLength} are counted`);
    }
  },
});

function print(text: string, ctx: TtyContext): void {
  ctx.output("terminal", { type: "print", text: printableLines(text) });
}

function showAnswer(state: Terminal, text: string, ctx: TtyContext): void {
  finishRequest(state, ctx);
  print(text, ctx);
  takeNext(state, ctx);
}

/** Takes lines up to the next request; without one, shows the prompt, or stops at the end of input. */
function takeNext(state: Terminal, ctx: TtyContext): void {
  while (state.current === undefined) {
    const line = state.waiting.shift();
    if (line === undefined) {
      if (state.ended) ctx.stop();
      else ctx.output("terminal", { type: "prompt", text: "> " });
      return;
    }
    state.waitingLength -= line.length + lineOverhead;
    const command = parseCommand(line);
    const problem = command && validateCommand(command);
    if (line.trim() === "help") print("put KEY VALUE or get KEY; Ctrl-D quits", ctx);
    else if (command === undefined) print("Invalid command", ctx);
    else if (problem !== undefined) print(`error: ${problem}`, ctx);
    else askStore(state, command, ctx);
  }
}

function askStore(state: Terminal, command: KvsCommand, ctx: TtyContext): void {
  const mark = { origin: ctx.self, session: state.durable.session, request: ++state.requests };
  call(state, { ...mark, ...commandOf(command) }, client, ctx);
}

function commandOf(command: KvsCommand): KvsCommand {
  return command.type === "put"
    ? { type: "put", key: command.key, value: command.value }
    : { type: "get", key: command.key };
}
