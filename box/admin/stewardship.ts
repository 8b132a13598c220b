// Takes a real box through the changes of its grid. The steward decides which stage is next, and says so once that is on
// the disk. This file loads the stage, lets the box run it, and answers. All of it may be done twice.

import { dirname, join } from "@std/path";
import type { Steward, StewardAttrs, Stored } from "../../agents/steward/protocol.ts";
import type { AnyMessage } from "../../core/agent.ts";
import {
  boxItself,
  type Change,
  type GridVersion,
  isFinished,
  type Progress,
  standingBy,
  stewardOn,
} from "../../core/change.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { messageOf } from "../../core/error.ts";
import { agentsOf, byPresentNames, diskNameOf, type Grid } from "../../core/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { formerOf } from "../../core/parts.ts";
import type {
  BoxLog,
  Deployment,
  Guest,
  Replacement,
  StewardedBox,
  Stewardship,
} from "../box_options.ts";
import { earlyMsMax } from "../post.ts";
import { dismiss, enrolMore, keepsData, readManifest } from "../journal/manifest.ts";
import { readEntered, writeEntered } from "../journal/version.ts";
import { activitiesFor, deploy, stewarded } from "./deploy.ts";
import { shareFolder } from "./folders.ts";
import type { Preparing } from "./prepare_for.ts";
import type { BoxStage } from "./stages.ts";
import type { Standing } from "./standing.ts";
import { describeStage } from "./version_news.ts";

/** What a box tells the program that has started it, if that can start and stop other boxes. */
export type GridNews =
  /** A change needs these boxes. `isAsked` if somebody waits for them now. */
  | { readonly type: "needs"; readonly boxes: readonly string[]; readonly isAsked: boolean }
  /** The box runs the version with this number, which has these boxes. */
  | { readonly type: "runs"; readonly number: number; readonly boxes: readonly string[] };

export interface StewardshipOptions extends Preparing {
  /** The path of the box's own grid file, and what it has. */
  readonly file: string;
  readonly version: GridVersion;
  readonly standing: Standing;
  /** What the box starts with, without stewards. */
  readonly first: Deployment;
  /** What a box that stands by runs if the other boxes get its grid file by hand. Undefined if it must not. */
  readonly release: (() => Promise<Deployment>) | undefined;
  readonly log: BoxLog;
  readonly onNews: ((news: GridNews) => void) | undefined;
}

const keyOf = ({ change, stage }: Progress) => `${change.id} ${stage} ${change.to.fingerprint}`;

/** See the top of this file. */
export class BoxStewardship implements Stewardship {
  /** What the box starts with. */
  readonly first: Deployment;
  progress: Progress | undefined;
  readonly #options: StewardshipOptions;
  #attrs: StewardAttrs;
  #running: Deployment;
  #box: StewardedBox | undefined;
  #guest: Guest | undefined;
  /** The stage that the steward has asked for last. */
  #wanted: Progress | undefined;
  /** The key of the stage whose work is all done. */
  #entered: string | undefined;
  #enteredAt = -Infinity;
  /** Whether it runs no agents, and has heard of no change. */
  #waits: boolean;
  /** Why the last attempt to enter a stage has failed. */
  #problem: string | undefined;
  /** Does one thing at a time. */
  #work: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(options: StewardshipOptions) {
    const { box, version, first, standing: { runs, stored: { progress } } } = options;
    const edited = runs === "edited file" && { edited: version };
    this.#options = options;
    this.#attrs = { box, fingerprint: version.fingerprint, ...edited };
    this.#waits = runs === "nothing";
    this.#running = first;
    this.progress = progress && edited
      ? { ...progress, change: { ...progress.change, from: version, to: version } }
      : progress;
    this.first = stewarded(first, this.#attrs, this.progress);
  }

  get standsBy(): boolean {
    return this.#waits || this.progress?.stage === standingBy;
  }

  get isChanging(): boolean {
    const progress = this.#stored.progress;
    if (progress === undefined) return false;
    return !isFinished(progress) || keyOf(progress) !== this.#entered;
  }

  get isUnsettled(): boolean {
    return this.isChanging || this.#stored.vote !== undefined ||
      performance.now() < this.#enteredAt + earlyMsMax;
  }

  get problem(): string | undefined {
    return this.#problem;
  }

  get greeting(): { readonly [key: string]: Json } {
    return this.progress || this.#waits ? { changes: this.progress?.change.number ?? 0 } : {};
  }

  get #stored(): Readonly<Stored> {
    const state = this.#box?.host.stateOf(stewardOn(this.#options.box)) as Steward | undefined;
    return state?.durable ?? this.#options.standing.stored;
  }

  start(box: StewardedBox): void {
    this.#box = box;
    this.#guest = box.addGuest(boxItself, (from, message) => {
      if (from !== stewardOn(this.#options.box) || message.type !== "ovid.enter") return;
      this.#wanted = message["progress"] as Progress;
      this.#queue(() => this.#catchUp());
    });
  }

  linked(peer: BoxId, hello: Json | undefined): void {
    if (this.#stored.progress !== undefined) return this.#tell({ type: "ovid.linked", box: peer });
    // That box knows of no change, and links all the same. So its grid file has this box.
    if (this.#waits && fieldsOf(hello).changes === undefined) {
      this.#queue(() => this.#release(peer));
    }
  }

  replaced(type: string, by: Replacement): void {
    this.#options.stages.replaced(type, by);
  }

  hear(message: AnyMessage, answer: (message: AnyMessage) => void): void {
    const { from, to, boxes } = fieldsOf(message);
    if (message.type === "ovid.summon" && Array.isArray(boxes)) {
      this.#options.onNews?.({ type: "needs", boxes: boxes.map(String), isAsked: true });
    }
    if (message.type !== "ovid.prepareFor") return;
    this.#queue(async () => {
      const { prepareFor } = await import("./prepare_for.ts");
      const outcome = await prepareFor({ from, to } as Pick<Change, "from" | "to">, this.#options)
        .then((code) => ({ code }), (error) => ({ problem: messageOf(error) }));
      answer({ type: "ovid.preparedFor", ...outcome });
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#work;
  }

  #tell(message: AnyMessage): void {
    this.#guest?.send(stewardOn(this.#options.box), message);
  }

  #queue(work: () => Promise<void>): void {
    this.#work = this.#work.then(() => this.#isClosed ? undefined : work()).catch((error) => {
      const problem = `cannot follow the change of the grid: ${messageOf(error)}`;
      // The steward asks again and again.
      if (!this.#isClosed && problem !== this.#problem) this.#options.log.error(problem);
      this.#problem = problem;
    });
  }

  async #catchUp(): Promise<void> {
    const wanted = this.#wanted;
    if (wanted === undefined) return;
    if (keyOf(wanted) !== this.#entered) await this.#enter(wanted);
    this.#tell({ type: "ovid.entered", id: wanted.change.id, stage: wanted.stage });
  }

  async #enter(progress: Progress): Promise<void> {
    const { box, folder, stages, version, log } = this.#options;
    const before = this.progress;
    const isRunning = before !== undefined && keyOf(before) === keyOf(progress);
    const stage = await stages.stage(progress, readEntered(folder));
    if (!isRunning) await this.#run(stage, progress);
    (await import("./stage_data.ts")).forgetReplicas(
      this.#options,
      stage.earlier,
      stage.loaded.grid,
    );
    writeEntered(folder, { box, progress, founded: [...stage.founded] });
    this.#shareFolder(progress.change);
    this.#entered = keyOf(progress);
    this.#enteredAt = performance.now();
    this.#problem = undefined;
    const hasMissed = before?.change.id !== progress.change.id && isFinished(progress);
    if (!isRunning) log.info(describeStage(progress, box, hasMissed ? version : undefined));
    this.#announce(progress);
  }

  /** Lets the box run a stage in place of its present grid. */
  async #run(stage: BoxStage, progress: Progress): Promise<void> {
    const { box, folder, stages, activities } = this.#options;
    const { founding } = await import("./stage_data.ts");
    const { grid } = stage.loaded;
    // Modules that run are not loaded again.
    const given = activitiesFor(grid, { ...activities, ...this.#running.activities });
    const plain = await deploy(stage.loaded, box, { ...this.#options, activities: given });
    const runs = ({ id }: { id: AgentId }) => this.#running.grid.agents.get(id)?.box === box;
    const next = founding(plain, stage, this.#options, this.#stored, runs);
    const earlier = [this.#running.grid, ...stage.earlier];
    const discarded = await this.#discardedIn(stage, progress);
    await enrolMore(folder, { ...next, box });
    // The file that was edited is history now.
    const attrs = { box, fingerprint: this.#attrs.fingerprint };
    await this.#box?.regrid({ ...stewarded(next, attrs, progress), discarded }, () => {
      [this.#running, this.#attrs, this.progress, this.#waits] = [next, attrs, progress, false];
      stages.run(stage.loaded);
    });
    await dismiss(folder, { grid, box }, discarded);
    (await import("./stage_data.ts")).forgetReplicas(this.#options, earlier, grid);
  }

  /** Those that the plan names, and those of versions that the box has skipped. */
  async #discardedIn({ loaded, discarded }: BoxStage, progress: Progress): Promise<AgentId[]> {
    const { box, folder, journal } = this.#options;
    const { grid, definitions } = this.#running;
    const ending = endingOn(box, grid, loaded.grid)
      .filter(({ type }) => keepsData(definitions.get(type)));
    if (progress.stage !== standingBy) {
      const manifest = await readManifest(folder, loaded.grid, box);
      // The manifest and the journal may each have either name of a former part.
      const names = Object.keys(manifest).flatMap((id) => [id, formerOf(id as AgentId)]);
      const stored = discarded.filter((id) => names.includes(id) || names.includes(formerOf(id)));
      // A box that was started from a later file has data that a later stage needs.
      return [...new Set([...stored, ...isFinished(progress) ? ending.map(({ id }) => id) : []])];
    }
    const { hasOwnData } = await import("./stage_data.ts");
    const blank: AgentId[] = [];
    for (const entry of ending) {
      if (!await hasOwnData(journal, entry, definitions)) blank.push(entry.id);
    }
    return blank;
  }

  async #release(peer: BoxId): Promise<void> {
    const { box, folder, release, log } = this.#options;
    if (!this.#waits || release === undefined || this.#stored.progress !== undefined) return;
    const next = await release();
    await enrolMore(folder, { ...next, box });
    await this.#box?.regrid({ ...stewarded(next, this.#attrs), discarded: [] }, () => {
      [this.#running, this.#waits] = [next, false];
    });
    log.info(`runs its grid file, since ${peer} has this box in its own now`);
  }

  /** Lets the box find its data from either file of a change. */
  #shareFolder({ from, to }: Change): void {
    const { file, version, isAtHome, log } = this.#options;
    if (!isAtHome) return;
    const beside = (name: string) => join(dirname(file), name);
    try {
      if (version.file === to.file) shareFolder(beside(from.file), file);
      else shareFolder(file, beside(to.file));
    } catch (error) {
      log.warn(`${messageOf(error)}. Until then, start this box only from ${version.file}`);
    }
  }

  #announce(progress: Progress): void {
    const { number, from, to } = progress.change;
    const boxes = to.boxes.filter((box) => !from.boxes.includes(box));
    this.#options.onNews?.(
      isFinished(progress)
        ? { type: "runs", number, boxes: to.boxes }
        : { type: "needs", boxes, isAsked: false },
    );
  }
}

/** The agents of a box that the next grid lacks there, under any name. */
function endingOn(box: BoxId, grid: Grid, next: Grid) {
  const named = byPresentNames(
    agentsOf(grid, box).map((entry) => [diskNameOf(entry), entry] as const),
    next,
    box,
  );
  return [...named].filter(([id]) => next.agents.get(id)?.box !== box).map(([, entry]) => entry);
}
