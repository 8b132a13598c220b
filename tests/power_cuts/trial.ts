// One trial: records a scene with its faults, and cuts the power at many moments of the recording.
//
//   notes -> compaction -> restart -> the scene, with any restarts -> one more note -> compaction
//
// The last compaction deletes the journal, so that the store alone has the notes.

import { assertEquals } from "@std/assert";
import { readdirSync } from "node:fs";
import { messageOf } from "../../core/error.ts";
import { deriveSeed, type Random, seededRandom } from "../../core/random.ts";
import { freeBoxes } from "../e2e/shared/real_boxes.ts";
import { eventually } from "../eventually.ts";
import { testSeed } from "../rigs/seed.ts";
import { allCuts, type Cut, imagesOf, likelyCuts } from "./cuts.ts";
import { cacheAfter } from "./disk.ts";
import { describeFault, type Fault, nameOf } from "./faults.ts";
import { allowedBy, Judge } from "./judge.ts";
import type { Neighbour } from "./neighbour.ts";
import { owners, type Past, projectFiles, RecordedBoxes } from "./recorded_boxes.ts";
import { buildRecorder, type Call } from "./recording.ts";
import { keys, type Scene, type SceneName, scenes } from "./scenes.ts";

export interface Trial {
  readonly boxes: 1 | 3;
  readonly scene: SceneName;
  /** Each box has them all, since the other replicas would hide what one of them has lost. */
  readonly faults: readonly Fault[];
  readonly neighbour?: Neighbour | undefined;
  /** How many cuts to draw beside the likely ones, or `all` of those in the scene; default 2. */
  readonly cuts?: number | "all" | undefined;
  /** For a canary: a shell pattern of the files on which Ovid's own writes do nothing. */
  readonly unwritten?: string;
  /** For a canary: the name of the files whose syncs are left out of the recording. */
  readonly unsynced?: string;
}

export interface Outcome {
  /** Whether all faults have struck one process. The calls of a scene vary between runs. */
  readonly hasStruck: boolean;
  /** The calls of one process at which a further fault could strike. */
  readonly laterCalls: readonly Call[];
  /** How many distinct disks were read after a cut. */
  readonly cuts: number;
  /** The first cut that has lost an acknowledged write, and how. */
  readonly loss: string | undefined;
}

/** The moments at which the plans were written, and the scene has ended. */
interface Span {
  readonly from: number;
  readonly to: number;
}

export function describeTrial({ boxes, scene, faults, neighbour }: Trial): string {
  const where = `${scene} on ${boxes === 1 ? "one box" : "three boxes"}`;
  const beside = neighbour === undefined ? [] : [`neighbour: ${neighbour}`];
  return [where, ...beside, ...faults.map(describeFault)].join(", ");
}

export const randomFor = (trial: Trial): Random =>
  seededRandom(deriveSeed(BigInt(testSeed), describeTrial(trial)));

/** The pasts that no trial is using. Recording one costs as much as the rest of a trial. */
const sparePasts = { 1: [] as Past[], 3: [] as Past[] };

export async function runTrial(trial: Trial): Promise<Outcome> {
  const past = sparePasts[trial.boxes].pop() ?? await recordPast(trial.boxes);
  const outcome = await runAfter(past, trial);
  sparePasts[trial.boxes].push(past);
  return outcome;
}

async function recordPast(count: number): Promise<Past> {
  const blank = { addresses: freeBoxes(count), calls: [], writes: [] };
  await using boxes = new RecordedBoxes(blank, { recorder: await buildRecorder() });
  await boxes.up();
  await boxes.write(keys);
  await boxes.compact();
  await boxes.end("SIGTERM");
  assertComplete(boxes);
  return { ...blank, calls: boxes.recording.calls, writes: boxes.writes };
}

async function runAfter(past: Past, trial: Trial): Promise<Outcome> {
  await using boxes = new RecordedBoxes(past, { ...trial, recorder: await buildRecorder() });
  const span = await record(boxes, trial).catch((cause) => {
    throw new Error(`${messageOf(cause)}\n${boxes.lastLines()}`, { cause });
  });
  const { calls } = boxes.recording;
  const { lead = [], strikesBackup }: Scene = scenes[trial.scene];
  const planned = lead.length + trial.faults.length;
  const victims = strikesBackup ? [owners.backup] : [...boxes.addresses.keys()];
  const victim = victims.find((owner) => strikesOf(calls, owner).length === planned);
  const from = (strikesOf(calls, victim).at(-1) ?? span.from - 1) + 1;
  // After a fault, the recovery lasts until a snapshot has replaced the journal.
  const snapshotAt = calls.findIndex((call, at) =>
    at >= from && call.owner === victim && isSnapshot(call)
  );
  const to = trial.faults.length === 0 ? span.to : Math.max(span.to, snapshotAt);
  return {
    hasStruck: victim !== undefined,
    laterCalls: calls.slice(from, to).filter(({ owner }) => owner === victim),
    ...await cutPower(boxes, trial, span),
  };
}

/** The moments at which faults have struck a process. */
function strikesOf(calls: readonly Call[], owner: number | undefined): number[] {
  return calls.flatMap((call, moment) => call.owner === owner && call.error !== 0 ? moment : []);
}

const isSnapshot = ({ operation, path, error }: Call): boolean =>
  operation === "remove" && nameOf(path) === "journal-#" && error === 0;

async function record(boxes: RecordedBoxes, { scene, faults, neighbour }: Trial): Promise<Span> {
  const { recording } = boxes;
  const { lead = [], strikesBackup, play }: Scene = scenes[scene];
  const planned = [...lead, ...faults];
  await boxes.up();
  if (neighbour !== undefined) await boxes.addNeighbours(neighbour);
  let from = Infinity;
  await play({
    boxes,
    neighbour,
    arm() {
      from = recording.now;
      for (const owner of strikesBackup ? [owners.backup] : boxes.addresses.keys()) {
        boxes.plan(owner, planned);
      }
    },
    hasStruck: (owner) =>
      faults.length > 0 && strikesOf(recording.calls, owner).length === planned.length,
  });
  const to = recording.now;
  await boxes.write(["last"]);
  // A neighbour keeps its store from being replaced, so it leaves after the first snapshot.
  const hasSnapshot = (): boolean => recording.calls.slice(to).some(isSnapshot);
  const leaving = eventually("a snapshot", hasSnapshot, 120_000).then(() =>
    boxes.removeNeighbours()
  );
  await Promise.all([boxes.compact(), leaving]);
  // A kill might come between a call and its record, so the check for gaps needs a graceful stop.
  await boxes.end(planned.length === 0 ? "SIGTERM" : "SIGKILL");
  if (planned.length === 0) assertComplete(boxes);
  return { from, to };
}

/** Checks that the recorder has missed no call: the model's cache must equal the real files. */
function assertComplete({ recording: { calls }, workspace }: RecordedBoxes): void {
  const image = cacheAfter(calls);
  const paths = readdirSync(workspace.path, { recursive: true, encoding: "utf8" })
    .filter((path) => !path.endsWith("-shm") && !projectFiles.includes(path));
  assertEquals(new Set(image.keys()), new Set(paths));
  for (const [path, bytes] of image) {
    if (bytes === null) continue;
    assertEquals(bytes.toBase64(), Deno.readFileSync(workspace.file(path)).toBase64(), path);
  }
}

async function cutPower(
  { recording, writes, backup, addresses }: RecordedBoxes,
  trial: Trial,
  { from, to }: Span,
): Promise<Pick<Outcome, "cuts" | "loss">> {
  const random = randomFor(trial);
  // An empty write takes the place of a sync that is left out, so that the moments stay the same.
  const calls = recording.calls.map((call, moment): Call =>
    moment >= from && call.operation === "sync" && nameOf(call.path) === trial.unsynced
      ? { ...call, operation: "write" }
      : call
  );
  const { cuts: drawn = 2 } = trial;
  const chosen = drawn === "all"
    ? [...allCuts(calls, from, to), ...likelyCuts(calls, from, 0, random)]
    : likelyCuts(calls, from, drawn, random);
  const checks = imagesOf(calls, chosen, random).map(([cut, image]) => (
    { cut, image, isRestored: false, allowed: allowedBy(writes, cut.moment, cut.moment) }
  ));
  if (backup !== undefined) {
    const allowed = allowedBy(writes, backup.begunAt, backup.endedAt);
    const atEnd: Cut = { moment: backup.endedAt, unsynced: "nothing" };
    for (const [cut, image] of imagesOf(calls, [atEnd], random)) {
      checks.push({ cut, image, isRestored: true, allowed });
    }
  }
  using judge = new Judge(addresses);
  for (const [index, { cut, image, ...expectation }] of checks.entries()) {
    const loss = await judge.findLoss(image, expectation);
    if (loss === undefined) continue;
    const last = calls[cut.moment - 1];
    const when = `a cut after the ${last?.operation} of ${last?.path}, unsynced: ${cut.unsynced}`;
    return { cuts: index + 1, loss: `${describeTrial(trial)}; ${when}: ${loss}` };
  }
  return { cuts: checks.length, loss: undefined };
}
