// What `strict: true` means for a definition and for the calls of its handlers.
// ../host/work/abandoned.ts has its rule about answers.

import type { AskOptions } from "../contract/agent.ts";
import type { AgentDefinition } from "../contract/definition.ts";

/** The defaults that the key changes. As in tsconfig.json, an explicit option wins. */
export function strictParts(
  { strict, unknownFields = "drop" }: Pick<AgentDefinition, "strict" | "unknownFields">,
): Pick<AgentDefinition, "unknownFields"> {
  return strict ? { unknownFields } : {};
}

/** Describes how a definition contradicts the key; undefined if it does not. */
export function validateStrict(
  { strict = false, on, requests, queries, asks = {} }: AgentDefinition,
): string | undefined {
  if (typeof strict !== "boolean") {
    return `strict is ${JSON.stringify(strict)}, expected true or false`;
  }
  if (!strict) return undefined;
  const declared = [...Object.keys({ ...requests, ...queries }), ...Object.values(asks)];
  const plain = Object.keys(on).find((type) => !declared.includes(type));
  return plain &&
    `on.${plain} is neither a request nor a query, which strict requires. ` +
      "Add it to requests or queries, with the type of its answer";
}

const replacements = {
  send: "ask",
  sendTo: "askTo",
  reply: "answer",
  setTimer: "setAlarm",
  clearTimer: "clearAlarm",
};

/** @throws {TypeError} that names the durable replacement of a method of the context. */
export function refuseVolatile(method: keyof typeof replacements): never {
  const lost = method.endsWith("Timer") ? "a timer" : "a plain message";
  const advice = `Use ctx.${replacements[method]}`;
  throw new TypeError(
    `Cannot call ctx.${method} in a strict agent: ${lost} does not survive a crash. ${advice}`,
  );
}

/**
 * The options of a question, which `strict` makes durable. A query stores nothing, and its caller
 * repeats it after a crash, so its questions stay plain.
 *
 * @throws {TypeError} if another handler of a strict agent wants a plain question.
 */
export function askOptionsOf(
  { strict }: AgentDefinition,
  options: AskOptions = {},
  isQuery = false,
): AskOptions {
  if (!strict || isQuery) return options;
  if (options.durable !== false) return { ...options, durable: true };
  throw new TypeError(
    "Cannot ask with durable: false in a strict agent: a plain question does not survive a crash. Leave the option out",
  );
}
