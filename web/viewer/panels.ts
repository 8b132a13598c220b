// The text panels of the page: the state of an agent, the actions on its box, and the list of
// events.

import { type ComponentChild, h } from "preact";
import { countBefore } from "../../core/data/binary_search.ts";
import type { Json } from "../../core/data/data.ts";
import { count } from "../../core/text/wording.ts";
import { type AgentAtMoment, entityIn, runningAt, shardCountOf } from "./own.ts";
import { isObject } from "../../sim/checker/history.ts";
import { isLost, named, nameOf, timeOf, unsyncedOf } from "./run.ts";
import { bandAt, chosenBoxOf } from "./stage.ts";
import type { TraceEvent } from "./trace.ts";
import { type ActKind, button, select, type SelectOption, type ViewerState } from "./view.ts";
import { typeOf } from "./words.ts";

/** The most entries shown of a map or list. It is more than a running box sends. */
const partsMax = 60;

/** A state as a nested list; parts on a path that has just changed are marked. */
function tree(value: Json, paths: readonly (readonly (string | number)[])[]): ComponentChild {
  if (typeof value !== "object" || value === null) return h("code", null, JSON.stringify(value));
  const entries = Object.entries(value);
  if (entries.length === 0) return h("code", null, Array.isArray(value) ? "[]" : "{}");
  const hidden = Math.max(0, entries.length - partsMax);
  return h(
    "ul",
    null,
    hidden > 0 && h("li", null, `${hidden} more before`),
    entries.slice(hidden).map(([key, part = null]) => {
      const inner = paths.filter(([first]) => String(first) === key).map(([, ...rest]) => rest);
      const isNew = inner.some((path) => path.length === 0 || isSmall(part));
      return h(
        "li",
        { class: isNew ? "new" : "" },
        h("b", null, key),
        " ",
        isSmall(part) ? h("code", null, inLine(part)) : tree(part, inner),
      );
    }),
  );
}

/** A small value, with fewer quotation marks than JSON has: `{ value: 5 }`. */
function inLine(value: Json | undefined): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(inLine).join(", ")}]`;
  const fields = Object.entries(value).map(([key, part]) => `${key}: ${inLine(part)}`);
  return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
}

const isSmall = (value: Json): boolean => JSON.stringify(value).length < 60;

/**
 * The agent whose state is shown: the chosen one, or else the one that the current event is about.
 * For an event at a client, it is the agent that sent the message.
 */
function agentOf({ run, cursor, agent }: ViewerState): string {
  if (agent !== undefined) return agent;
  const boxOf = (event?: TraceEvent) => event?.box ?? event?.to ?? "";
  const serving = (box = "") => run.people.has(box) ? [] : run.head.boxes[box] ?? [];
  const event = run.events[cursor];
  const cause = run.events[event?.cause ?? -1];
  const near = [boxOf(event), event?.from, cause?.from, ...run.boxes].flatMap(serving);
  const namedIn = ({ text = "" }: Partial<TraceEvent> = {}) => text.split(/ +/, 3).reverse();
  return [event, cause].flatMap(namedIn).find((word) => near.includes(word)) ?? near[0] ?? "";
}

/** The box that the buttons and keys act on. */
export const homeOf = (view: ViewerState): string | undefined =>
  chosenBoxOf({ ...view, agent: agentOf(view) });

/** The panel with the state of an agent, and the records that a crash would lose. */
export function statePanel(view: ViewerState): ComponentChild {
  const { run, cursor } = view;
  const agent = agentOf(view);
  const home = homeOf(view);
  const waiting = unsyncedOf(run, home, cursor);
  const names = new Set(Object.values(run.head.boxes).flat());
  const choices = Array.from(names, (name): SelectOption => [name, name]);
  choices.unshift(["", `${view.agent === undefined ? agent : "the agent"}, at this event`]);
  const choose = (name: string) => view.choose(name || undefined);
  return h(
    "section",
    { "aria-label": "State" },
    view.hands !== undefined && home !== undefined && actButtons(view, home),
    h("label", null, "State of ", select(view.agent ?? "", choices, choose)),
    view.key !== undefined || view.step !== undefined ? stateInStory(view, agent) : [
      waiting.length > 0 && h(
        "div",
        { class: "unsynced" },
        "A crash now would take back:",
        h("ul", null, waiting.map((text) => h("li", null, text))),
      ),
      stateOf(view, agent),
    ],
  );
}

/** The state of the entity that a story follows: after the chosen step, or else at the event. */
function stateInStory(
  { run, cursor, key, step, choose }: ViewerState,
  agent: string,
): ComponentChild {
  const name = key ?? agent;
  const running = runningAt(run, agent, cursor);
  const durable = key === undefined ? undefined : entityIn(running, key);
  const { state, changed } = step ??
    { state: durable === undefined ? null : { durable }, changed: [] };
  const absent = step !== undefined
    ? `This step deletes ${name}.`
    : running.length === 0
    ? "It is not running."
    : `Nothing is stored for ${name} at this event.`;
  return [
    h(
      "p",
      { class: "where" },
      state === null ? absent : `${name}, ${step ? "after this step" : "at this event"}`,
    ),
    state !== null && ownTree(state, changed),
    button(key === undefined ? "Show pending work" : "Show all entities", () => choose(agent), {
      class: "all",
    }),
  ];
}

/** A state without the level `durable` if that is its only field, as in most services. */
function ownTree(state: Json, changed: AgentAtMoment["changed"]): ComponentChild {
  return isObject(state) && Object.keys(state).join() === "durable"
    ? tree(state.durable ?? null, changed.map((path) => path.slice(1)))
    : tree(state, changed);
}

const dateOf = (ms: number) => new Date(ms).toJSON()?.replace(/T(.*)\..*/, " $1 UTC") ?? "never";

/** The state of an agent, or of each of its shards. */
function stateOf({ run, cursor }: ViewerState, agent: string): ComponentChild {
  const running = runningAt(run, agent, cursor);
  const shards = run.head.hidesInternals ? shardCountOf(run.head, agent) : 0;
  const missing = Math.max(1, shards) - running.length;
  const absent = shards === 0
    ? "It is not running."
    : `No box runs ${running.length === 0 ? "it" : count(missing, "shard")} at this moment.`;
  return [
    missing > 0 && h("p", null, absent),
    running.map(({ group, box, state, changed, pending }) => [
      box !== undefined && h(
        "p",
        { class: "where" },
        shards === 1 ? "Runs" : `Shard ${group.replace(/.*\/(\d+)of/, "$1 of ")},`,
        ` on ${nameOf(run, box)}`,
      ),
      shards > 0 ? ownTree(state, changed) : tree(state, changed),
      pending.length > 0 && h(
        "ul",
        { class: "pending", "aria-label": "Pending" },
        pending.map(({ text, dueAt }) => h("li", null, text, dueAt && `, due ${dateOf(dueAt)}`)),
      ),
    ]),
  ];
}

/** The actions on a box, each with its name, its tooltip and its key. */
const acts: Readonly<Record<ActKind, readonly [name: string, title: string, key: string]>> = {
  kill: ["Kill", "Its process ends; what it wrote stays", "k"],
  powerCut: ["Cut the power", "It loses everything that is not on its disk", "u"],
  lostDisk: ["Lose its disk", "It comes back with an empty disk", "l"],
  partition: ["Cut it off", "No message reaches it or leaves it", "x"],
  pause: ["Pause", "It stands still while time goes on", "p"],
  jump: ["Fire its timers", "Its clock jumps ahead by 200 ms", "t"],
  call: ["Call now", "Its client asks something", "c"],
};

const crashes = ["kill", "powerCut", "lostDisk"] as const;

const endings: Partial<Record<ActKind, string>> = { pause: "Let it go on", partition: "Reconnect" };

/** The actions that are possible on a box at the current moment, with their keys. */
export function actsFor(view: ViewerState, box: string) {
  const { run, cursor, hands } = view;
  if (hands === undefined || (run.events[cursor]?.atUs ?? 0) >= hands.untilUs) return [];
  if (hands.whyNot?.(box) !== undefined) return [];
  const cause = crashes.find((kind) => hands.isOn(kind, box));
  // An action on a running grid happens now, whatever moment is shown.
  const state = view.isLive ? undefined : bandAt(run, box, cursor);
  const kinds: readonly ActKind[] = cause !== undefined
    ? [cause]
    : state === "down"
    ? []
    : [...run.people.has(box) ? ["call"] as const : [], ...crashes, "pause", "jump"];
  return [...kinds, "partition" as const].filter((kind) => hands.kinds.includes(kind))
    .map((kind) => {
      const [name, title, key] = kind === cause
        ? ["Restart", "It starts with what its disk holds", "k"]
        : acts[kind];
      const isOn = kind !== cause && hands.isOn(kind, box);
      const act = () => {
        // Keep the box selected, since an agent with `boxes` moves away from a box that fails.
        view.choose(agentOf(view), box);
        hands.toggle(kind, box);
      };
      return { name: isOn ? endings[kind] ?? name : name, title, key, isOn, act };
    });
}

function actButtons(view: ViewerState, box: string): ComponentChild {
  const { run, hands } = view;
  const possible = actsFor(view, box);
  if (possible.length === 0) {
    return h(
      "p",
      { class: "acts" },
      hands?.whyNot?.(box) ?? "The faults are over: all is repaired.",
    );
  }
  const links = run.links.filter((link) => link.includes(box));
  const event = run.events[view.cursor];
  return h(
    "div",
    { class: "acts" },
    h("b", null, `Box ${nameOf(run, box)}`),
    possible.map(({ name, title, key, isOn, act }) =>
      button(name, act, {
        title: `${title} (${key})`,
        "aria-pressed": isOn,
      })
    ),
    !view.isPlaying && event?.kind === "mail" && event.fate === undefined && [
      hands?.lose && button(`Lose "${typeOf(event)}"`, () => hands.lose?.(), {
        title: "As if it had never arrived (m)",
      }),
      hands?.delay && button(`Delay "${typeOf(event)}"`, () => hands.delay?.(), {
        title: "It takes 50 ms longer, and what was sent after it waits behind it (d)",
      }),
    ],
    links.length > 0 && hands?.kinds.includes("partition") && h(
      "span",
      null,
      "Cut the link to ",
      links.map(([a, b]) =>
        button(nameOf(run, a === box ? b : a), () => hands?.toggle("partition", a, b), {
          "aria-pressed": hands?.isOn("partition", a, b),
        })
      ),
    ),
  );
}

/** The list of events around the cursor: those in `chosen`, or all if it is undefined. */
export function eventList(
  view: ViewerState,
  chosen: ReadonlySet<number> | undefined,
): ComponentChild {
  const { run, cursor, traced, other, goTo } = view;
  const sorted = chosen ? [...chosen].sort((a, b) => a - b) : [...run.events.keys()];
  const [before, most] = chosen ? [30, 60] : [view.isLive ? 29 : 5, 30];
  const at = countBefore(sorted.length, (index) => (sorted[index] ?? 0) < cursor);
  const first = Math.max(0, Math.min(at - before, sorted.length - most));
  const indexes = sorted.slice(first, first + most);
  if (view.isLive && !chosen) indexes.reverse();
  return h(
    "section",
    { "aria-label": "Events" },
    h("p", null, headingOf(view, sorted.length)),
    h(
      "ol",
      null,
      indexes.map((index) => {
        const event = run.events[index];
        const isNew = index === other?.difference;
        return h(
          "li",
          { key: index, class: isNew ? "new" : event && isLost(event) ? "lost" : "" },
          button(
            [
              h("time", null, timeOf(run, index).replace(" ms", "")),
              ` ${event?.kind === "mail" ? event.text : named(run, event?.text ?? "")}`,
            ],
            () => goTo(index, traced),
            { "aria-current": index === cursor ? "true" : undefined },
          ),
        );
      }),
    ),
  );
}

function headingOf({ run, traced, query, other, isLive }: ViewerState, found: number): string {
  if (traced.length > 0) return "How this came about";
  if (query !== "") {
    return found === 0
      ? `No events with "${query}"`
      : `Events with "${query}", and what did not arrive`;
  }
  if (other === undefined) return isLive ? "Events, latest first" : "Events";
  return run === other.run ? "The other run" : "This run";
}
