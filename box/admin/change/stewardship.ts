// Takes a real box through the changes of its grid. The steward decides which stage is next, and says so once that is on
// the disk. This file loads the stage, lets the box run it, and answers. All of it may be done twice.

import { dirname, join } from "@std/path";
import type { Steward, StewardAttrs, Stored } from "../../../agents/steward/protocol.ts";
import type { AnyMessage } from "../../../core/agent.ts";
import {
  boxesOfChange,
  boxItself,
  type Change,
  type GridVersion,
  isFinished,
  type Progress,
  standingBy,
  stewardOn,
} from "../../../core/change.ts";
import { readBox } from "../../../core/config/address.ts";
import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { messageOf } from "../../../core/error.ts";
import { agentsOf, diskNameOf } from "../../../core/grid.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import type {
  BoxLog,
  Deployment,
  Guest,
  Replacement,
  StewardedBox,
  Stewardship,
} from "../../box_options.ts";
import type { ActivitiesByAgent } from "../../devices/activities.ts";
import { earlyMsMax } from "../../post.ts";
import { dismiss, enrolMore, readManifest } from "../../journal/manifest.ts";
import { readEntered, writeEntered } from "../../journal/version.ts";
import { activitiesFor, deploy, stewarded } from "../deploy.ts";
import { hasOnly, shareFolder } from "../shared_folder.ts";
import { Lookout } from "./lookout.ts";
import type { Preparing } from "./prepare_for.ts";
import type { BoxStage } from "./stages.ts";
import { mayHaveGoOvid, newsIn, type Starting, type StartingPoint } from "./starting_point.ts";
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
  readonly startingPoint: StartingPoint;
  /** What the box starts with, without stewards. */
  readonly first: Deployment;
  readonly founded: BoxStage["founded"];
  /** Whether its disk was empty then. */
  readonly hasNoData: boolean;
  readonly ask: Starting["ask"];
  /** Whether the box may dial an address that its grid lacks. */
  readonly mayAsk: (box: BoxId) => boolean;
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
  #lookout: Lookout | undefined;
  #founded: ReadonlySet<AgentId>;
  /** The activities of the version that it was last asked to prepare for. */
  #prepared: { readonly fingerprint: string; readonly activities: ActivitiesByAgent } | undefined;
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
    const { box, version, first, startingPoint: { runs, stored: { progress } } } = options;
    const edited = runs === "edited file" && { edited: version };
    this.#options = options;
    this.#attrs = { box, fingerprint: version.fingerprint, ...edited };
    this.#waits = runs === "nothing";
    this.#running = first;
    this.#founded = options.founded;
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
    return state?.durable ?? this.#options.startingPoint.stored;
  }

  start(box: StewardedBox): void {
    this.#box = box;
    this.#lookout = this.#lookOut(box);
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
    this.#queue(async () => answer(await this.#prepareFor({ from, to } as Change)));
  }

  asked(by: string): void {
    const { box } = readBox(by);
    const { mayAsk } = this.#options;
    if (box === undefined || this.standsBy || !mayAsk(box)) return;
    if (!this.#running.grid.boxes.includes(box)) this.#lookout?.ask([box]);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([this.#work, this.#lookout?.close()]);
  }

  #lookOut(box: StewardedBox): Lookout {
    const { ask, log } = this.#options;
    return new Lookout({
      ask: (boxes) => {
        // Two boxes that lack each other must not ask back for ever.
        const areOwn = boxes.every((each) => this.#running.grid.boxes.includes(each));
        return ask(boxes, areOwn && this.progress !== undefined && !this.standsBy);
      },
      missing: () => {
        const { grid } = this.#running;
        const { alive } = box;
        if (this.progress === undefined && mayHaveGoOvid(grid) && !this.#waits) return [];
        return grid.boxes.filter((each) => !alive.includes(each));
      },
      newsIn: (heard) => newsIn(heard, { ...this.#options, progress: this.#stored.progress }),
      found: (progress) => this.#tell({ type: "ovid.progress", progress }),
      failed: (error) =>
        log.warn(`cannot ask other boxes for the version of the grid: ${messageOf(error)}`),
    });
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
    const { box, folder, version, log } = this.#options;
    const before = this.progress;
    // The box may have started in this stage.
    if (before === undefined || keyOf(before) !== keyOf(progress)) {
      await this.#run(progress);
      const hasMissed = before?.change.id !== progress.change.id && isFinished(progress);
      log.info(describeStage(progress, box, hasMissed ? version : undefined));
    }
    writeEntered(folder, { box, progress, founded: [...this.#founded] });
    this.#shareFolder(progress.change);
    this.#entered = keyOf(progress);
    this.#enteredAt = performance.now();
    this.#problem = undefined;
    this.#announce(progress);
  }

  /** Lets the box run a stage in place of its present grid. */
  async #run(progress: Progress): Promise<void> {
    const { box, folder, stages } = this.#options;
    const { founding, markReplicas } = await import("./stage_data.ts");
    const stage = await stages.stage(progress, box, readEntered(folder));
    const { grid } = stage.loaded;
    const before = this.#running.grid;
    const activities = activitiesFor(grid, this.#activitiesFor(progress.change.to));
    const { deployment: next, beginning } = founding(
      await deploy(stage.loaded, box, { ...this.#options, activities }),
      stage,
      { box, stored: this.#stored, hasTakenPart: ({ id }) => before.agents.get(id)?.box === box },
    );
    const { discarded, ended } = await this.#endingIn(stage, progress);
    await enrolMore(folder, { ...next, box });
    // A file that was edited is history now.
    const attrs = { box, fingerprint: this.#attrs.fingerprint };
    await this.#box?.regrid({ ...stewarded(next, attrs, progress), discarded }, () => {
      [this.#running, this.#attrs, this.progress, this.#waits] = [next, attrs, progress, false];
      this.#founded = stage.founded;
      stages.run(stage.loaded);
      markReplicas(this.#options, [before, ...stage.earlier], grid, beginning);
    });
    await dismiss(folder, { grid, box }, discarded, ended);
  }

  /** The code of activities that need not be loaded again. */
  #activitiesFor({ fingerprint }: GridVersion): ActivitiesByAgent {
    const prepared = this.#prepared?.fingerprint === fingerprint ? this.#prepared.activities : {};
    return { ...this.#options.activities, ...prepared, ...this.#running.activities };
  }

  /** The agents that end on this box in a stage, and those whose data go. */
  async #endingIn(stage: BoxStage, progress: Progress) {
    const { box, folder, journal, version } = this.#options;
    const { discardedOf, endedIn, hasOwnData, leadsOn } = await import("./stage_data.ts");
    const { grid, definitions } = this.#running;
    const agents = agentsOf(grid, box).map(diskNameOf);
    const ended = endedIn(stage.loaded.grid, box, agents);
    const stored = Object.keys(await readManifest(folder, stage.loaded.grid, box));
    if (progress.stage !== standingBy) {
      const isSuperseded = leadsOn(progress, this.progress ?? version);
      return { ended, discarded: discardedOf(stage, box, stored, { agents, isSuperseded }) };
    }
    // A new box that could ask no other one has run its file until now.
    const discarded: AgentId[] = [];
    for (const entry of agentsOf(grid, box).filter(({ id }) => stored.includes(id))) {
      if (!await hasOwnData(journal, entry, definitions)) discarded.push(entry.id);
    }
    return { ended, discarded };
  }

  async #prepareFor(versions: Pick<Change, "from" | "to">): Promise<AnyMessage> {
    const { prepareFor } = await import("./prepare_for.ts");
    try {
      this.#prepared = undefined;
      this.#options.stages.forget(agentsOf(this.#running.grid, this.#options.box).length === 0);
      const given = this.#activitiesFor(versions.to);
      const { code, activities } = await prepareFor(versions, {
        ...this.#options,
        activities: given,
      });
      this.#prepared = { fingerprint: versions.to.fingerprint, activities };
      return { type: "ovid.preparedFor", code };
    } catch (error) {
      return { type: "ovid.preparedFor", problem: messageOf(error) };
    }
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
  #shareFolder(change: Change): void {
    const { file, version, isAtHome, log } = this.#options;
    const isNext = version.file === change.to.file;
    const other = join(dirname(file), isNext ? change.from.file : change.to.file);
    // On this machine, another grid may have a file of that name.
    if (!isAtHome || !hasOnly(other, boxesOfChange(change))) return;
    try {
      const [from, to] = isNext ? [other, file] : [file, other];
      shareFolder({ from, to, boxes: change.from.boxes });
    } catch (error) {
      log.warn(`${messageOf(error)}. Until then, start this box only from ${version.file}`);
    }
  }

  #announce(progress: Progress): void {
    const { box, startingPoint: { waits, stored } } = this.#options;
    const { id, number, from, to } = progress.change;
    // It was removed before, and has been started to come back.
    if (waits && id === stored.progress?.change.id && !to.boxes.includes(box)) return;
    const boxes = to.boxes.filter((each) => !from.boxes.includes(each));
    this.#options.onNews?.(
      isFinished(progress)
        ? { type: "runs", number, boxes: to.boxes }
        : { type: "needs", boxes, isAsked: false },
    );
  }
}
