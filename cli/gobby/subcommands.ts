// The commands of `ovid gobby`, given on the command line or at its prompt.

import type { GobbyClient } from "../../client/gobby.ts";
import { count } from "../../core/text/wording.ts";
import type { Transport } from "../../transport/transport.ts";
import { exitCodes, unknownWord, UsageError } from "../shell/command.ts";
import { printOn } from "../shell/terminal.ts";
import { runUnder } from "./hold.ts";
import { changeMembers, showMembers } from "./members.ts";
import type { PromptLocks } from "./prompt_locks.ts";
import { restore, snapshot } from "./snapshot.ts";
import type { GobbyEvent, KeyEntry } from "../../agents/gobby/machine/event.ts";
import type { GobbyOutcome } from "../../agents/gobby/machine/result.ts";

export interface SubcommandContext {
  readonly gobby: GobbyClient;
  /** The locks held at the prompt; undefined for a command given on the command line. */
  readonly prompt: PromptLocks | undefined;
  readonly transport: Transport;
  /** The addresses of the boxes, by the ids of Gobby's agents. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly operands: readonly string[];
  /** Interrupts a long-running command. */
  readonly signal: AbortSignal;
  readonly json: boolean;
  readonly graceMs: number;
  readonly force: boolean;
  readonly foreground: boolean;
  readonly waitMs: number | undefined;
  readonly from: number | undefined;
  readonly count: number | undefined;
  /** Whether get and range may return stale data. */
  readonly stale: boolean;
}

export interface Subcommand {
  readonly doc: string;
  readonly operands: readonly [least: number, most: number];
  run(context: SubcommandContext): Promise<number>;
}

/** All commands, as the help shows them. */
export const subcommands: Readonly<Record<string, Subcommand>> = {
  "put KEY VALUE": {
    doc: "Set a key to a value",
    operands: [2, 2],
    async run({ gobby, operands: [key = "", value = ""], signal, ...context }) {
      const { revision, version } = await gobby.put(key, value, { signal });
      return printResult(context, { revision, version }, "stored");
    },
  },
  "get KEY [--stale]": {
    doc: "Print the value of a key",
    operands: [1, 1],
    async run({ gobby, operands: [key = ""], signal, stale, ...context }) {
      if (stale) {
        const { entry = null, revision, ageMs } = await gobby.get(key, { stale, signal });
        const code = entry === null ? exitCodes.failure : exitCodes.fine;
        const text = `${entry?.value ?? "no such key"}${ageText(ageMs)}`;
        return printResult(context, { entry, revision, ageMs }, text, code);
      }
      const entry = await gobby.get(key, { signal });
      if (entry !== undefined) return printResult(context, entry, entry.value);
      return printResult(context, null, "no such key", exitCodes.failure);
    },
  },
  "delete KEY": {
    doc: "Delete a key",
    operands: [1, 1],
    async run({ gobby, operands: [key = ""], signal, ...context }) {
      const existed = await gobby.delete(key, { signal });
      if (existed) return printResult(context, { existed }, "deleted");
      return printResult(context, { existed }, "no such key", exitCodes.failure);
    },
  },
  "range PREFIX [--stale]": {
    doc: "List the keys with this prefix, in order; '' for all",
    operands: [1, 1],
    async run({ gobby, operands: [prefix = ""], signal, json, stale }) {
      if (stale) {
        for (let after: string | undefined, more = true; more;) {
          const options = after === undefined ? { stale, signal } : { stale, signal, after };
          const page = await gobby.range({ prefix }, options);
          for (const entry of page.entries) {
            const { ageMs } = page;
            printResult({ json }, { ...entry, ageMs }, showEntry(entry) + ageText(ageMs));
          }
          after = page.entries.at(-1)?.key;
          more = page.more && after !== undefined;
        }
        return exitCodes.fine;
      }
      for await (const entry of gobby.prefix(prefix, { signal })) {
        printResult({ json }, entry, showEntry(entry));
      }
      return exitCodes.fine;
    },
  },
  "cas KEY REVISION VALUE": {
    doc: "Put the value if the key's modify revision is this; 0 for a key that does not exist",
    operands: [3, 3],
    async run({ gobby, operands: [key = "", text = "", value = ""], signal, ...context }) {
      if (!/^\d{1,15}$/.test(text)) {
        throw new UsageError(`Cannot use ${JSON.stringify(text)} as a revision, expected a number`);
      }
      const stored = await gobby.cas(key, Number(text), value, { signal });
      if (stored !== undefined) return printResult(context, stored, "stored");
      return printResult(context, null, "the key has another revision", exitCodes.failure);
    },
  },
  "watch PREFIX [--from REVISION] [--count N]": {
    doc: "Print changes of keys and locks with this prefix",
    operands: [1, 1],
    async run({ gobby, operands: [prefix = ""], signal, json, from, count = Infinity }) {
      const target = { kind: "prefix", prefix } as const;
      using watch = gobby.watch(target, from === undefined ? {} : { from });
      signal.addEventListener("abort", () => watch.close());
      const start = await watch.started().catch((error) => {
        if (!signal.aborted) throw error;
      });
      if (start === undefined) return exitCodes.fine;
      if (!json) printOn(`watching from revision ${start} on`);
      let seen = 0;
      for await (const event of watch) {
        printResult({ json }, event, `${event.revision}  ${describe(event)}`);
        // Finish the revision, since --from cannot continue inside one.
        if (++seen >= count && watch.position?.yielded === 0) break;
      }
      return exitCodes.fine;
    },
  },
  "lock KEY -- COMMAND...": {
    doc: "Run a command while holding the lock",
    operands: [2, Infinity],
    run: (context) => runUnder(context, (key, options) => context.gobby.lock(key, options)),
  },
  "elect NAME -- COMMAND...": {
    doc: "Run a command as the leader; the key NAME then holds HOST:PID",
    operands: [2, Infinity],
    run(context) {
      const value = `${Deno.hostname()}:${Deno.pid}`;
      return runUnder(context, (name, options) => context.gobby.elect(name, { ...options, value }));
    },
  },
  "acquire KEY [--wait MS]": {
    doc: "At the prompt: take a free lock, and print its token",
    operands: [1, 1],
    async run({ gobby, operands: [key = ""], signal, waitMs = 0, ...context }) {
      const token = await requirePrompt(context).acquire(gobby, key, { waitMs, signal });
      return printResult(context, { token }, `acquired, token ${token}`);
    },
  },
  "release KEY [TOKEN]": {
    doc: "At the prompt: release a lock that acquire has taken",
    operands: [1, 2],
    async run({ operands: [key = "", token], signal, ...context }) {
      await requirePrompt(context).release(key, token, signal);
      return printResult(context, { released: true }, "released");
    },
  },
  "status": {
    doc: "Print the revision, the master and the size of the store",
    operands: [0, 0],
    async run({ gobby, addresses, signal, ...context }) {
      const status = await gobby.status({ signal });
      // Ignore a failure to list the members: the status is worth printing even if a user's plugin
      // keeps the data, or the group has just lost its majority.
      const { replicas } = await gobby.members({ signal })
        .catch(() => ({ replicas: [] }));
      const inState = (wanted: string) =>
        replicas.filter(({ isMember, state }) => isMember && state === wanted).map(({ id }) => id);
      const unhealthy = { silent: inState("silent"), lost: inState("lost") };
      return printResult(
        context,
        { ...status, ...unhealthy },
        showStatus(status, addresses, unhealthy),
      );
    },
  },
  "members [add R|remove R|replace OLD NEW]": {
    doc: "Print or change the replicas that keep the data",
    operands: [0, 3],
    async run({ gobby, transport, addresses, operands: [change, ...replicas], ...context }) {
      const options = { signal: context.signal };
      const members = change === undefined
        ? await gobby.members(options)
        : await changeMembers(gobby, change, replicas, { ...options, transport, addresses });
      return printResult(context, members, showMembers(members));
    },
  },
  "snapshot FILE": {
    doc: "Write all keys, as of one revision, to a file",
    operands: [1, 1],
    async run({ gobby, operands: [file = ""], signal, ...context }) {
      const { revision, keys } = await snapshot(gobby, file, { signal });
      return printResult(context, { revision, keys }, `${keys} keys as of revision ${revision}`);
    },
  },
  "restore FILE [--force]": {
    doc: "Put the keys of a backup, except those that belonged to sessions",
    operands: [1, 1],
    async run({ gobby, operands: [file = ""], signal, force, ...context }) {
      const { put, left } = await restore(gobby, file, { signal, force });
      return printResult(context, { put, left }, `${put} keys put, ${left} of sessions left out`);
    },
  },
};

/**
 * Finds the command in the given words. Returns it with its operands.
 *
 * @throws {UsageError} if there is no such command.
 */
export function findSubcommand(
  [name = "", ...operands]: readonly string[],
): [Subcommand, string[]] {
  const names = Object.keys(subcommands).map((usage) => usage.replace(/ .*/, ""));
  const [usage, subcommand] = Object.entries(subcommands)[names.indexOf(name)] ?? [];
  if (subcommand === undefined) throw new UsageError(unknownWord(`command ${name}`, name, names));
  const [least, most] = subcommand.operands;
  if (operands.length < least || operands.length > most) {
    throw new UsageError(
      `Cannot run ${name} with ${count(operands.length, "operand")}, expected ${usage}`,
    );
  }
  return [subcommand, operands];
}

/**
 * The words of a line, separated by white space; quotes, single or double, keep white space inside
 * a word.
 */
export function splitWords(line: string): string[] {
  return Array.from(
    line.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g),
    ([word]) => word.replace(/"([^"]*)"|'([^']*)'/g, (_, a, b) => a ?? b),
  );
}

function requirePrompt({ prompt }: Pick<SubcommandContext, "prompt">): PromptLocks {
  if (prompt !== undefined) return prompt;
  throw new UsageError(
    "Cannot use acquire or release as a single command, since a lock ends with its program. " +
      "Type them at the prompt of ovid gobby GRID, or use lock KEY -- COMMAND",
  );
}

function ageText(ageMs: number): string {
  return `  (${ageMs} ms old at most)`;
}

function printResult(
  { json }: Pick<SubcommandContext, "json">,
  result: unknown,
  text: string,
  code: number = exitCodes.fine,
): number {
  printOn(json ? JSON.stringify(result) : text);
  return code;
}

/** An entry as a line: its key, its value, and its special properties. */
export function showEntry({ key, value, modifyRevision, session, ttlMs }: KeyEntry): string {
  const more = [
    `revision ${modifyRevision}`,
    ...session === null ? [] : [`session ${session}`],
    ...ttlMs === null ? [] : [`for ${ttlMs} ms`],
  ];
  return `${word(key)} ${word(value)}  (${more.join(", ")})`;
}

/**
 * The state of the whole service, in a few lines.
 *
 * @param addresses The addresses of the boxes, by the ids of their agents.
 * @param unhealthy The replicas that do not answer, and those that have lost their disks and were
 * not added again.
 */
export function showStatus(
  status: GobbyOutcome<"status">,
  addresses: Readonly<Record<string, string>>,
  { silent, lost }: { readonly silent: readonly string[]; readonly lost: readonly string[] },
): string {
  const place = (id: string) => addresses[id] === undefined ? id : `${id} at ${addresses[id]}`;
  const { revision, oldest, term, master, keys, length, sessions, locks, events } = status;
  const { store = "without a name" } = status;
  return [
    `store     ${store}`,
    `master    ${place(master)}, term ${term}`,
    ...silent.map((id) => `silent    ${place(id)}`),
    ...lost.map((id) => `lost disk ${place(id)}: members add ${id} takes it in again`),
    `revision  ${revision}, events from ${oldest} on (${events})`,
    `keys      ${keys} (${length} characters)`,
    `sessions  ${sessions}`,
    `locks     ${locks}`,
  ].join("\n");
}

function describe(event: GobbyEvent): string {
  switch (event.kind) {
    case "keyStored":
      return `put ${word(event.entry.key)} ${word(event.entry.value)}`;
    case "keyDeleted":
      return `deleted ${word(event.key)}${event.how === "deleted" ? "" : ` (${event.how})`}`;
    case "lockGranted":
      return `lock ${word(event.key)} granted to session ${event.session}, ` +
        `${event.mode}, token ${event.token}`;
    case "lockReleased":
      return `lock ${word(event.key)} released by session ${event.session} (${event.how})`;
    case "lockDelayBegun":
      return `lock ${word(event.key)} closed for ${event.delayMs} ms`;
    case "lockDelayEnded":
      return `lock ${word(event.key)} open again`;
    case "waitBegun":
      return `session ${event.session} waits for lock ${word(event.key)}`;
    case "waitEnded":
      return `session ${event.session} waits for lock ${word(event.key)} no more (${event.how})`;
    default:
      return JSON.stringify(event);
  }
}

/** Quotes a text if it is empty, or has white space, quotes or control characters. */
function word(text: string): string {
  return /^[^\s"'\p{C}]+$/u.test(text) ? text : JSON.stringify(text);
}
