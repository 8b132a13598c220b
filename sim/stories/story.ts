// The commands of a golden transcript, carried out in a simulated world. Only the waits that agents
// draw are random: every message takes the same time, every sync too, and a power cut loses what
// was not synced.

import { setHanging } from "../faults/injector.ts";
import { damageNamedRow } from "../faults/store_damage.ts";
import { oneOf, quote } from "../../core/text/wording.ts";
import { parseSeed } from "../../core/random.ts";
import { type Cast, type CastOptions, formatFields } from "./cast.ts";
import type { Teller } from "./golden.ts";
import { Narrator } from "./narrator.ts";
import { toUs } from "../world/timeline.ts";
import { World } from "../world/world.ts";

/**
 * `stabilize` ends when nothing new happens for this long, which exceeds the timeouts of most
 * agents.
 */
const quietMsDefault = 60;
/** How long `stabilize` and `until` wait at most. */
const timeoutMs = 5000;

/**
 * The options of `grid` that every cast has: the seed, and the duration of a message and of a sync
 * in ms.
 */
const commonOptions = { seed: "1", latency: 0.5, sync: 0.1 };

/** What a quiet block shows: lines that agents printed, and states that were asked for. */
const quietSigns: ReadonlySet<string> = new Set([">", "="]);

/** A command: its usage, and what it does. */
type Command = readonly [usage: string, run: (story: Story, words: readonly string[]) => void];

/** A grid that is being played. */
interface Play {
  readonly cast: Cast;
  readonly options: CastOptions;
  readonly world: World;
  readonly narrator: Narrator;
}

/** Creates the teller of a golden transcript; see {@linkcode defineCast}. */
export function storyOf(casts: Iterable<Cast>): Story {
  return new Story(casts);
}

/** Carries out the commands of a golden transcript; {@linkcode storyOf} makes it. */
export class Story implements Teller {
  readonly #casts: ReadonlyMap<string, Cast>;
  #playing: Play | undefined;
  #quiet = false;
  /** The remaining lines of grids that were replaced by others. */
  #lines: string[] = [];
  #commands = 0;

  /** Use {@linkcode storyOf}, which reads better. */
  constructor(casts: Iterable<Cast>) {
    this.#casts = new Map([...casts].map((cast) => [cast.name, cast]));
  }

  /** Carries out one command, such as `grid vr replicas=3`. */
  tell(text: string): void {
    const [name = "", ...words] = text.trim().split(/\s+/);
    if (name === "quietly" && this.#commands > 0) {
      throw new SyntaxError("quietly stands before the other commands of its block");
    }
    this.#commands++;
    const command = commands.get(name) ?? this.#view(name);
    if (command === undefined) {
      const views = Object.keys(this.#playing?.cast.views ?? {});
      const known = new Set([...commands.keys(), "state", ...views]);
      throw new SyntaxError(`Cannot do ${quote(name)}, expected ${oneOf([...known])}`);
    }
    const [usage, run] = command;
    if (!allows(usage, words.filter((word) => word !== "->").length)) {
      throw new SyntaxError(`Cannot do ${quote(text)}, expected ${`${name} ${usage}`.trim()}`);
    }
    run(this, words);
  }

  /** The events since the last call, in words, one line each. */
  take(): readonly string[] {
    this.#collectLines();
    const lines = this.#lines;
    this.#lines = [];
    this.#quiet = false;
    this.#commands = 0;
    return lines.length > 0 ? lines : ["ok"];
  }

  /** The present grid. */
  get #play(): Play {
    if (this.#playing === undefined) {
      throw new SyntaxError(
        `There is no grid yet, expected grid ${[...this.#casts.keys()].join("|")}`,
      );
    }
    return this.#playing;
  }

  /** The world of the latest `grid` command. */
  get world(): World {
    return this.#play.world;
  }

  /**
   * Shows only what agents print, and the states that were asked for, until the next
   * {@linkcode take}: the command `quietly`.
   */
  hush(): void {
    this.#quiet = true;
  }

  /** Starts a grid: the command `grid NAME OPTION=VALUE...`. */
  grid([name = "", ...settings]: readonly string[]): void {
    const cast = this.#casts.get(name);
    if (cast === undefined) {
      throw new SyntaxError(
        `There is no grid ${quote(name)}, expected ${oneOf([...this.#casts.keys()])}`,
      );
    }
    this.#collectLines();
    const { seed, latency, sync, ...options } = parseOptions(
      { ...commonOptions, ...cast.options },
      settings,
    );
    const latencyUs = toUs(Number(latency));
    const syncUs = toUs(Number(sync));
    const world = new World({
      grid: cast.grid(options, true),
      laterGrid: cast.grid(options, false),
      definitions: cast.definitions,
      seed: parseSeed(String(seed)),
      network: { latency: { minUs: latencyUs, maxUs: latencyUs } },
      disk: { sync: { minUs: syncUs, maxUs: syncUs }, tornTails: false },
      // An agent's fault is printed like any other event, so that the transcript shows its
      // consequences.
      allowFaults: true,
      sendBeforeSync: cast.sendBeforeSync ?? false,
    });
    const narrator = new Narrator(cast);
    world.observe((event) => narrator.see(event));
    this.#playing = { cast, options, world, narrator };
  }

  /** Types a client's request. */
  client([name = "", ...words]: readonly string[]): void {
    const { cast, world } = this.#play;
    const { agent, line } = cast.ask?.(name, words) ?? { agent: name, line: words.join(" ") };
    world.line(agent, line);
  }

  /** Lets time pass until no event has happened for this long: the command `stabilize`. */
  stabilize(quietMs: number): void {
    const { world, narrator } = this.#play;
    const endMs = world.now + timeoutMs;
    for (let before = -1; narrator.count > before;) {
      if (world.now >= endMs) {
        throw new Error(
          `It is not stable after ${timeoutMs} ms, expected run MS or until AGENT ...`,
        );
      }
      before = narrator.count;
      world.runFor(quietMs);
    }
  }

  /** Lets time pass until the view `state` of an agent contains all of these words. */
  until([agent = "", ...wanted]: readonly string[]): void {
    const { world } = this.#play;
    const endMs = world.now + timeoutMs;
    const reached = () => {
      const words = this.#formatView("state", agent).split(" ");
      return wanted.every((word) => words.includes(word));
    };
    while (!reached()) {
      if (world.now < endMs && world.step()) continue;
      const state = this.#formatView("state", agent);
      throw new Error(`Waited ${timeoutMs} ms for ${agent} ${wanted.join(" ")}, it is ${state}`);
    }
  }

  #view(name: string): Command | undefined {
    const views = this.#playing?.cast.views ?? {};
    if (name !== "state" && !Object.hasOwn(views, name)) return undefined;
    return ["[AGENT...]", (_story, words) => {
      const { cast, options, world, narrator } = this.#play;
      const all = cast.shown?.(options) ?? [...world.grid.agents.keys()];
      for (const agent of words.length > 0 ? words : all) {
        narrator.add(world.nowUs, agent, "=", this.#formatView(name, agent));
      }
    }];
  }

  #formatView(view: string, agent: string): string {
    const { cast, world } = this.#play;
    const inspected = world.inspect(agent);
    if (inspected === undefined) return "down";
    if (inspected.status !== "running") return "ended";
    return cast.views?.[view]?.(inspected.state, agent) ?? formatFields(inspected.state);
  }

  /** Collects the lines about the present grid. */
  #collectLines(): void {
    if (this.#playing === undefined) return;
    const { world, narrator } = this.#playing;
    this.#lines.push(...narrator.takeLines(world.nowUs, this.#quiet ? quietSigns : undefined));
  }
}

/** Parses `name=value` words; the defaults define the names and their types. */
function parseOptions<O extends CastOptions>(defaults: O, settings: readonly string[]): O {
  const options = new Map<string, number | string>(Object.entries(defaults));
  for (const setting of settings) {
    const [, name = "", value = ""] = /^([^=]+)=(.+)$/.exec(setting) ?? [];
    const known = options.get(name);
    if (known === undefined) {
      const names = Object.keys(defaults).map((name) => `${name}=...`);
      throw new SyntaxError(`Cannot use ${quote(setting)}, expected ${oneOf(names)}`);
    }
    options.set(name, typeof known === "number" ? parseNumber(setting, value) : value);
  }
  return Object.assign({ ...defaults }, Object.fromEntries(options));
}

function parseNumber(given: string, text: string): number {
  if (/^\d{1,9}(\.\d{1,3})?$/.test(text)) return Number(text);
  throw new SyntaxError(
    `Cannot use ${quote(given)}, expected a number from 0, in ms to the microsecond`,
  );
}

function parseCount(text: string): number {
  if (/^[1-9]\d{0,5}$/.test(text)) return Number(text);
  throw new SyntaxError(`Cannot use ${quote(text)}, expected a whole number from 1`);
}

/**
 * Whether a usage such as `FROM TO TYPE [COUNT]` allows `count` words, not counting `->`. The words
 * in brackets are given all together or not at all.
 */
function allows(usage: string, count: number): boolean {
  const sizeOf = (words = "") => words === "" ? 0 : words.split(" ").length;
  const plain = usage.replace("[->] ", "");
  const optional = sizeOf(/\[(.*)\]/.exec(plain)?.[1]);
  const more = count + optional - sizeOf(plain);
  return more === 0 || (more >= optional && (usage.includes("...") || more === optional));
}

/** A command that takes boxes, and handles one after the other. */
function ofBoxes(act: (world: World, box: string) => void): Command {
  return ["BOX...", ({ world }, boxes) => boxes.forEach((box) => act(world, box))];
}

/** A command for the links between a box and others; with `->` only for those from it. */
function ofLinks(
  act: (world: World, a: string, b: string, oneWay: { readonly oneWay: boolean }) => void,
): Command {
  return ["BOX [->] BOX...", ({ world }, [from = "", ...others]) => {
    const oneWay = others[0] === "->";
    for (const to of oneWay ? others.slice(1) : others) act(world, from, to, { oneWay });
  }];
}

const [linksUsage, healLinks] = ofLinks((world, a, b, oneWay) => world.heal(a, b, oneWay));

const commands: ReadonlyMap<string, Command> = new Map(Object.entries<Command>({
  grid: ["NAME [OPTION=VALUE...]", (story, words) => story.grid(words)],
  quietly: ["", (story) => story.hush()],
  client: ["NAME WORDS...", (story, words) => story.client(words)],
  run: ["MS", ({ world }, [ms = ""]) => world.runFor(parseNumber(ms, ms))],
  stabilize: [
    "[MS]",
    (story, [ms = String(quietMsDefault)]) => story.stabilize(parseNumber(ms, ms)),
  ],
  until: ["AGENT WORD...", (story, words) => story.until(words)],
  start: ["[BOX...]", ({ world }, boxes) => world.start(...boxes)],
  crash: ofBoxes((world, box) => world.crash(box, "written")),
  stop: ofBoxes((world, box) => world.stop(box)),
  "power-cut": ["[BOX...]", ({ world }, boxes) => {
    const up = world.grid.boxes.filter((box) => world.isUp(box));
    for (const box of boxes.length > 0 ? boxes : up) world.crash(box, "synced");
  }],
  restart: ofBoxes((world, box) => {
    if (world.isUp(box)) world.crash(box, "written");
    world.start(box);
  }),
  "lose-disk": ofBoxes((world, box) => world.loseDisk(box)),
  damage: ["BOX HOW TABLE [KEY]", ({ world }, words) => damageNamedRow(world, words)],
  "hang-disk": ofBoxes((world, box) => setHanging(world, box, true)),
  "resume-disk": ofBoxes((world, box) => setHanging(world, box, false)),
  pause: ofBoxes((world, box) => world.pause(box)),
  resume: ofBoxes((world, box) => world.resume(box)),
  cut: ofLinks((world, a, b, oneWay) => world.cut(a, b, oneWay)),
  heal: [
    `[${linksUsage}]`,
    (story, words) => words.length === 0 ? story.world.heal() : healLinks(story, words),
  ],
  clog: [
    "FROM TO MS",
    ({ world }, [from = "", to = "", ms = ""]) => world.clog(from, to, parseNumber(ms, ms)),
  ],
  drop: [
    "FROM TO TYPE [COUNT]",
    ({ world }, [from = "", to = "", type = "", count = "1"]) =>
      world.drop(from, to, type, parseCount(count)),
  ],
}));
