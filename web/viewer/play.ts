// The program of `ovid play`. It simulates runs in the browser, and lets the user inject faults.
// Each action starts a new run from the same seed, which is identical up to that moment.

/// <reference lib="dom" />

import { type ComponentChild, h, render } from "preact";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { count } from "../../core/text/wording.ts";
import { messageOf } from "../../core/error.ts";
import { parseSeed } from "../../core/random.ts";
import type { FaultAct } from "../../sim/faults/schedule.ts";
import { describeAct } from "../../sim/faults/step_words.ts";
import { formatScript, parseScript, type ScriptStep } from "../../sim/faults/script.ts";
import { type Changes, makePlan, requireScript } from "../../sim/search/plan.ts";
import { repeatCommand } from "../../sim/report/repeat_command.ts";
import { findInevitable, type Inevitable } from "../../sim/search/inevitable.ts";
import { runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import { inevitableButton, oddsChart } from "./odds.ts";
import {
  eventAt,
  failureOf,
  momentsUntilFailure,
  ms,
  named,
  readRun,
  type ViewedRun,
} from "./run.ts";
import { failureText } from "./failure.ts";
import { hasInternals, ownTrace } from "./own.ts";
import { rolesOf } from "./stage.ts";
import { type Trace, traceRun } from "./trace.ts";
import {
  type ActKind,
  actKinds,
  button,
  checkbox,
  formatInternals,
  type Hands,
  type Internals,
  onValue,
  readInternals,
  type ViewerState,
} from "./view.ts";
import { Viewer } from "./viewer.ts";

export interface Exhibit {
  /** The scenario's name for `ovid sim`, or the path of a grid file. */
  readonly name: string;
  readonly title: string;
  /** What to try, in a sentence. */
  readonly hint: string;
  /** The script that does what the hint says. */
  readonly answer?: string;
  /** The heading under which the list of scenarios shows this one. */
  readonly group?: string;
  readonly scenario: Scenario;
  /** The sizes to use unless the faults and sizes are drawn from the seed. */
  readonly sizes?: { readonly [size: string]: number };
  /** The initial address, in the form of `readAddress`; default: seed 1, without random faults. */
  readonly start?: string;
  /**
   * Whether the parts of agents with `boxes` are shown at first, for a scenario about them; default
   * false.
   */
  readonly showsInternals?: boolean;
}

/** A run as the URL's fragment describes it: `#vr/1&faults&script=kill@12.000=b1&event=30`. */
interface Address {
  readonly show: Exhibit;
  readonly seed: string;
  /** Whether the faults and sizes are those that the seed draws, as in `ovid sim`. */
  readonly hasFaults: boolean;
  readonly script: readonly ScriptStep[];
  readonly showsInternals: boolean;
}

/** Shows the scenario that the URL names, or a list of all. */
export function play(shows: readonly Exhibit[]): void {
  if (isWorker) {
    return serveTasks((name) => shows.find((show) => show.name === name)?.scenario);
  }
  // A handle for experiments in the browser's console: ovid.run("vr", 1)
  Reflect.set(globalThis, "ovid", {
    shows: shows.map(({ name }) => name),
    run(name: string, seed: number) {
      const show = shows.find((each) => each.name === name);
      return show && runScenario(show.scenario, BigInt(seed));
    },
  });
  let closing = new AbortController();
  const open = () => {
    closing.abort();
    closing = new AbortController();
    try {
      const address = readAddress(shows, location.hash);
      if (address === undefined) render(list(shows), document.body);
      else new Player(shows, address, closing.signal);
    } catch (error) {
      const notice = [h("h1", null, "Cannot show this run"), h("p", null, messageOf(error))];
      render(
        h("main", { class: "list" }, notice, h("a", { href: "#" }, "Begin anew")),
        document.body,
      );
    }
  };
  // `popstate` fires for links and the browser's buttons, but not when the page rewrites its own
  // URL. `hashchange` comes too late: by then the old run may have overwritten the new URL.
  addEventListener("popstate", open);
  open();
}

/** @throws {RangeError} if the seed or the script cannot be read. */
function readAddress(shows: readonly Exhibit[], hash: string): Address | undefined {
  const [place = "", ...rest] = decodeURIComponent(hash.slice(1)).split("&");
  const [, name, seed] = /^(.*?)(?:\/(\d+))?$/.exec(place) ?? [];
  const show = shows.find((each) => each.name === name) ??
    (shows.length === 1 ? shows[0] : undefined);
  if (show === undefined) return undefined;
  if (place === "" && show.start !== undefined) return readAddress(shows, `#${show.start}`);
  const script = rest.find((part) => part.startsWith("script="))?.slice("script=".length) ?? "";
  return {
    show,
    seed: String(parseSeed(seed ?? "1")),
    hasFaults: rest.includes("faults"),
    script: parseScript(script),
    showsInternals: readInternals(hash) ?? show.showsInternals ?? false,
  };
}

function formatAddress(address: Address, event?: number): string {
  const { show, seed, hasFaults, script, showsInternals } = address;
  const parts = [
    `${show.name}/${seed}`,
    ...hasFaults ? ["faults"] : [],
    ...script.length === 0 ? [] : [`script=${formatScript(script)}`],
    ...formatInternals(showsInternals, show.showsInternals),
    ...event === undefined ? [] : [`event=${event}`],
  ];
  return `#${encodeURI(parts.join("&"))}`;
}

/** How many events are played before the first action of "Show me". */
const eventsBefore = 12;

/** How long a message is delayed, and how far a clock jumps. */
const delayUs = 50_000;
const jumpUs = 200_000;

class Player implements Hands {
  readonly kinds = actKinds;
  untilUs = 0;
  #address: Address;
  /** The run with all its internals. */
  #whole: ViewedRun;
  /** Whether another run is being simulated. */
  #isSimulating = false;
  /** Whether the search for the moment at which the failure became inevitable is running. */
  #isSearching = false;
  readonly #shows: readonly Exhibit[];
  readonly #signal: AbortSignal;
  readonly #viewer: Viewer;

  constructor(shows: readonly Exhibit[], address: Address, signal: AbortSignal) {
    this.#shows = shows;
    this.#signal = signal;
    this.#address = address;
    this.#whole = this.#simulate();
    this.#viewer = new Viewer(this.#shown(), {
      hands: this,
      internals: () => this.#internals(),
      signal,
      header: (view) => this.#header(view),
      address: (event) => formatAddress(this.#address, event),
    });
    document.title = address.show.title;
    const { run } = this.#viewer;
    const served = run.boxes.filter((box) => !run.people.has(box));
    const leading = served.find((box) => rolesOf(run, box, this.#viewer.cursor)[0]?.leads);
    this.#viewer.agent = run.head.boxes[leading ?? served[0] ?? ""]?.[0];
    this.#viewer.open();
    const isCalm = matchMedia("(prefers-reduced-motion: reduce)").matches;
    if (!location.hash.includes("event=") && !isCalm) this.#viewer.play();
  }

  get script(): readonly ScriptStep[] {
    return this.#address.script;
  }

  get #simulated(): Task {
    const { show: { name, sizes = {} }, seed, hasFaults, script } = this.#address;
    return { name, seed, changes: hasFaults ? { script } : { sizes, without: faultNames, script } };
  }

  /** The run with or without its internals, as the user has chosen. */
  #shown(): ViewedRun {
    const whole = this.#whole;
    const isAsItIs = this.#address.showsInternals || !hasInternals(whole);
    return isAsItIs ? whole : readRun(ownTrace(whole), whole.command);
  }

  #internals(): Internals | undefined {
    const areShown = this.#address.showsInternals;
    const toggle = () => {
      this.#address = { ...this.#address, showsInternals: !areShown };
      this.#viewer.exchange(this.#shown());
    };
    return hasInternals(this.#whole) ? { areShown, toggle } : undefined;
  }

  /**
   * Simulates the first run on this thread, which is fine since nothing else is on the page yet.
   */
  #simulate(): ViewedRun {
    const { show: { scenario } } = this.#address;
    const { name, seed, changes } = this.#simulated;
    const plan = makePlan(scenario, BigInt(seed), changes);
    requireScript(scenario, plan, changes);
    this.untilUs = 1000 * plan.safetyMs;
    const trace = traceRun(scenario, BigInt(seed), changes);
    return readRun(trace, repeatCommand(name, seed, changes));
  }

  /**
   * Runs the seed again with another script, and resumes at the time `atUs`, or `before` events
   * earlier.
   */
  async #rerun(script: readonly ScriptStep[], atUs: number, before = 0): Promise<void> {
    const viewer = this.#viewer;
    if (atUs >= this.untilUs || this.#isSimulating) return;
    // Save this moment in the history first, so that Back returns to it even before the new run is
    // ready.
    history.replaceState(null, "", formatAddress(this.#address, viewer.cursor));
    this.#address = { ...this.#address, script };
    history.pushState(null, "", formatAddress(this.#address, viewer.cursor));
    const wasPlaying = viewer.isPlaying;
    if (wasPlaying) viewer.play();
    this.#isSimulating = true;
    viewer.show();
    const { name, seed, changes } = this.#simulated;
    const trace = await askWorker<Trace>({ name, seed, changes })
      .finally(() => this.#isSimulating = false);
    // The page may show something else by now.
    if (this.#signal.aborted) return;
    this.#whole = readRun(trace, repeatCommand(name, seed, changes));
    const run = this.#shown();
    viewer.replace(run, eventAt(run, atUs + 1) - 1 - before);
    if (wasPlaying || before > 0) viewer.play();
  }

  isOn(kind: ActKind, box: string, from?: string): boolean {
    return this.#find(this.#nowUs, kind, box, from) !== undefined;
  }

  get #nowUs(): number {
    return this.#viewer.run.events[this.#viewer.cursor]?.atUs ?? 0;
  }

  #find(nowUs: number, kind: ActKind, box: string, from?: string): ScriptStep | undefined {
    const wanted = JSON.stringify(actOf(kind, box, from));
    return this.script.find(({ atUs, forUs, act }) =>
      kind !== "call" && kind !== "jump" && atUs <= nowUs && nowUs < atUs + forUs &&
      JSON.stringify(act) === wanted
    );
  }

  toggle(kind: ActKind, box: string, from?: string): void {
    // Act just after everything that has happened at this moment.
    const atUs = this.#nowUs + 1;
    const ending = this.#find(this.#nowUs, kind, box, from);
    const past = this.#scriptUntil(atUs, ending);
    if (ending === undefined) past.push({ atUs, forUs: Infinity, act: actOf(kind, box, from) });
    this.#rerun(past, atUs);
  }

  lose(): void {
    const { atUs = 0, from = "", to } = this.#viewer.run.events[this.#viewer.cursor] ?? {};
    // A message is lost by cutting its link for the one microsecond in which it arrives.
    const loss = { atUs, forUs: 1, act: actOf("partition", from, to) };
    this.#rerun([...this.#scriptUntil(atUs), loss], atUs);
  }

  delay(): void {
    const { from = "", to = "", sentUs: atUs = 0 } = this.#viewer.run.events[this.#viewer.cursor] ??
      {};
    const delays = ({ atUs: beganUs, act }: ScriptStep) =>
      beganUs === atUs && act.kind === "clog" && act.from === from && act.to === to;
    const before = this.script.find(delays)?.act;
    const intervalUs = delayUs + (before?.kind === "clog" ? before.intervalUs : 0);
    const past = this.#scriptUntil(atUs + 1).filter((step) => !delays(step));
    // A message is delayed by slowing its link for the one microsecond in which it is sent.
    const delay = { atUs, forUs: 1, act: { kind: "clog", from, to, intervalUs } } as const;
    this.#rerun([...past, delay], atUs);
  }

  /**
   * The script's steps that began before `untilUs`. `ending` ends at that time, and steps that
   * would end later become open-ended.
   */
  #scriptUntil(untilUs: number, ending?: ScriptStep): ScriptStep[] {
    return this.script.filter(({ atUs }) => atUs < untilUs).map((step) => {
      if (step === ending) return { ...step, forUs: untilUs - step.atUs };
      return step.atUs + step.forUs > untilUs ? { ...step, forUs: Infinity } : step;
    });
  }

  undo(step: ScriptStep): void {
    this.#rerun(this.script.filter((each) => each !== step), step.atUs);
  }

  /**
   * Runs the script that a hint gives as its answer, and plays from shortly before its first
   * action.
   */
  #showAnswer(answer: string): void {
    const script = parseScript(answer);
    const atUs = Math.min(...script.map((step) => step.atUs));
    this.#rerun(script, atUs, eventsBefore);
  }

  async #findInevitable(): Promise<void> {
    const run = this.#whole;
    this.#isSearching = true;
    this.#viewer.show();
    const task = { ...this.#simulated, moments: momentsUntilFailure(run) };
    const { atUs: inevitableUs, odds } = await askWorker<Inevitable>(task);
    this.#isSearching = false;
    // The page may show something else by now.
    if (this.#signal.aborted) return;
    if (this.#whole !== run) return this.#viewer.show();
    this.#whole = { ...run, head: { ...run.head, inevitableUs, odds } };
    this.#viewer.replace(this.#shown(), this.#viewer.cursor);
  }

  #header(view: ViewerState): ComponentChild {
    const { show, hasFaults } = this.#address;
    const { run, cursor } = view;
    const { verdict } = run.head;
    const isWrong = verdict !== "fine" && cursor >= failureOf(run);
    const nowUs = run.events[cursor]?.atUs ?? 0;
    const answered = run.calls.filter(({ returnUs = Infinity }) => returnUs <= nowUs).length;
    return h(
      "header",
      { class: isWrong ? "failed" : "fine" },
      this.#shows.length > 1 && h("a", { href: "#" }, "← More to break"),
      isWrong ? failureText(view) : [h("h1", null, show.title), h("p", null, show.hint)],
      h(
        "p",
        { class: "did" },
        !isWrong && cursor === run.events.length - 1 && "The run is over, and nothing was wrong. ",
        this.#isSimulating
          ? h("span", { role: "status" }, "Simulating …")
          : run.calls.length > 0 && `${count(answered, "call")} answered. `,
        show.answer !== undefined && this.script.length === 0 && !hasFaults &&
          button("Show me", () => this.#showAnswer(show.answer ?? ""), { class: "answer" }),
        isWrong && (inevitableButton(view) ?? button(
          this.#isSearching ? "Trying other futures …" : "Since when was it inevitable?",
          () => this.#findInevitable(),
          { disabled: this.#isSearching },
        )),
        this.script.map((step) =>
          button(`${ms(step.atUs)} ms: ${named(run, stepText(step))} ×`, () => this.undo(step), {
            title: "Undo",
          })
        ),
      ),
      isWrong && oddsChart(view),
      this.#aboutRun(view),
    );
  }

  /**
   * The section with the command that repeats the run, and the controls for its seed and faults.
   */
  #aboutRun({ run }: ViewerState): ComponentChild {
    const { seed, hasFaults } = this.#address;
    const begin = (address: Partial<Address>) => {
      location.hash = formatAddress({ ...this.#address, script: [], ...address });
    };
    const onChange = onValue((text) => begin({ seed: text.replace(/\D/g, "") || "1" }));
    const toggleFaults = () => begin({ hasFaults: !hasFaults });
    return h(
      "details",
      null,
      h("summary", null, "This run"),
      h("p", null, "Again with ", h("code", null, run.command), `, hash ${run.head.hash}`),
      h("label", null, "Seed ", h("input", { value: seed, inputMode: "numeric", onChange })),
      checkbox(" with the faults and sizes that the seed draws", hasFaults, toggleFaults),
    );
  }
}

function stepText({ forUs, act }: ScriptStep): string {
  if (act.kind === "clog") {
    return `a message from ${act.from} to ${act.to} takes ${ms(act.intervalUs)} ms longer`;
  }
  const isLoss = act.kind === "partition" && forUs === 1;
  return isLoss ? `a message from ${act.boxes[0]} to ${act.from?.[0]} is lost` : describeAct(act);
}

function actOf(kind: ActKind, box: string, from: string | undefined): FaultAct {
  if (kind === "jump") return { kind, box, byUs: jumpUs };
  if (kind !== "partition") return { kind, box };
  return { kind, boxes: [box], ...from === undefined ? {} : { from: [from] } };
}

/** The list of scenarios. */
function list(shows: readonly Exhibit[]): ComponentChild {
  const groups = Map.groupBy(shows, ({ group = "" }) => group);
  const item = ({ name, start = name, title, hint }: Exhibit) => {
    const href = `#${encodeURI(start)}`;
    return h("li", null, h("a", { href }, h("b", null, title), h("span", null, hint)));
  };
  return h(
    "main",
    { class: "list" },
    h("h1", null, "Break a distributed system"),
    h(
      "p",
      null,
      "Each of these runs in your browser, on simulated machines. Kill them, cut their links, take their disks, and see whether they keep their promises.",
    ),
    Array.from(groups, ([group, some]) => [h("h2", null, group), h("ul", null, some.map(item))]),
  );
}

/** A run of one of the page's scenarios. */
interface Task {
  readonly name: string;
  readonly seed: string;
  readonly changes: Changes;
  /**
   * The times of the events before the failure. If given, the worker searches for when it became
   * inevitable.
   */
  readonly moments?: readonly number[];
}

const isWorker = typeof document === "undefined";

/** The worker's main function, which runs the tasks that the page sends. */
function serveTasks(scenarioOf: (name: string) => Scenario | undefined): void {
  addEventListener("message", async ({ data, ports: [port] }: MessageEvent<Task>) => {
    const { name, seed, changes, moments } = data;
    try {
      const scenario = scenarioOf(name);
      if (scenario === undefined) throw new Error(`There is no scenario ${name}`);
      // Yield between the runs of a search, so that other tasks can run.
      const pause = () => new Promise<void>((resolve) => setTimeout(resolve));
      const done = moments === undefined
        ? traceRun(scenario, BigInt(seed), changes)
        : await findInevitable(scenario, BigInt(seed), changes, moments, pause);
      port?.postMessage({ done });
    } catch (error) {
      port?.postMessage({ problem: messageOf(error) });
    }
  });
}

let worker: Worker | undefined;

/** Sends a task to the worker, and returns its result. */
function askWorker<Found>(task: Task): Promise<Found> {
  // The page sets `ovidProgram` to this program's URL. The worker is a classic one, since Chromium
  // runs no module workers in a page from a file.
  worker ??= new Worker(Reflect.get(globalThis, "ovidProgram"));
  const { port1, port2 } = new MessageChannel();
  const { promise, resolve, reject } = Promise.withResolvers<Found>();
  port1.onmessage = ({ data: { done, problem } }) => {
    port1.close();
    if (problem === undefined) resolve(done);
    else reject(new Error(problem));
  };
  worker.postMessage(task, [port2]);
  return promise;
}
