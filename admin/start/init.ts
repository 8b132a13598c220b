// Tells the empty boxes of a grid that it is new, by sending them its roster (agents/birth.ts).

import { type EmptyDisk, gridIdOf, type Roster } from "../../agents/birth.ts";
import { messageOf } from "../../core/error.ts";
import type { BoxId } from "../../core/id.ts";
import { pause } from "../../transport/pause.ts";
import type { BackupAccess } from "../backup/boxes.ts";
import { readAnswer } from "../change/box_answer.ts";
import { gridError } from "../error.ts";
import { greet, LinkError } from "../operator_link.ts";

const answerMsMax = 3000;
const roundMs = 200;

/** What a box has answered: that it is empty, that it runs, or why it has not. */
type State = { readonly empty: EmptyDisk } | { readonly runs: true } | { readonly fault: string };

export interface InitOptions {
  readonly reach: Pick<BackupAccess, "transport" | "addresses">;
  readonly timeoutMs: number;
  /** Called with what the command waits for, whenever that changes. */
  readonly onProgress: (text: string) => void;
}

/**
 * Waits until all `boxes` answer, lets them begin, and waits until they run.
 *
 * @param boxes The boxes of the grid that keep data.
 * @throws {OvidError} `start.failed` if one runs already or refuses, or if the time is over.
 */
export async function initGrid(boxes: readonly BoxId[], options: InitOptions): Promise<void> {
  const { reach, timeoutMs, onProgress } = options;
  const endsAt = performance.now() + timeoutMs;
  let roster: Roster | undefined;
  for (let round = 0, said = "";; round++) {
    const states = await Promise.all(boxes.map((box) => askState(reach, box, roster)));
    const having = (field: string) => boxes.filter((_, at) => field in (states[at] ?? {}));
    const running = having("runs");
    const silent = having("fault");
    if (roster === undefined && running.length > 0) {
      throw refusal(`it has begun already, and runs on ${running.join(", ")}`);
    }
    if (running.length === boxes.length) return;
    if (roster === undefined && silent.length === 0) {
      roster = rosterOf(boxes, states.flatMap((state) => "empty" in state ? state.empty : []));
      continue;
    }
    const awaited = roster === undefined ? silent : boxes.filter((box) => !running.includes(box));
    const text = `${awaited.join(", ")} to ${roster === undefined ? "answer" : "begin"}`;
    if (performance.now() > endsAt) {
      const [fault = "see the log of each"] = states.flatMap((each) =>
        "fault" in each ? each.fault : []
      );
      throw refusal(`it has waited ${timeoutMs} ms for ${text}: ${fault}`);
    }
    if (round > 5 && text !== said) onProgress(`waits for ${said = text}`);
    await pause(roundMs);
  }
}

const refusal = (why: string): Error =>
  gridError("start.failed", `Cannot initialize the grid: ${why}`);

function rosterOf(boxes: readonly BoxId[], disks: readonly EmptyDisk[]): Roster {
  // An earlier command may have been interrupted.
  const stored = disks.map(({ roster }) => roster).filter((each) => each !== undefined);
  if (new Set(stored.map(gridIdOf)).size > 1) {
    throw refusal("a disk was replaced during its first start; see the logs of its boxes");
  }
  return stored[0] ?? Object.fromEntries(disks.map(({ disk }, at) => [boxes[at], disk]));
}

async function askState(
  { transport, addresses }: InitOptions["reach"],
  box: BoxId,
  roster: Roster | undefined,
): Promise<State> {
  const address = addresses.get(box) ?? box;
  const question = { transport, address, hello: { init: { ...roster && { roster } } } };
  try {
    const hello = await greet(answerMsMax, question);
    if (hello.box !== box) return { fault: `${address} is the address of box ${hello.box}` };
    const { empty } = readAnswer(box, hello);
    return empty === undefined ? { runs: true } : { empty };
  } catch (error) {
    const isRefused = error instanceof LinkError && error.kind === "refused";
    if (isRefused) throw refusal(`${box} refuses: ${messageOf(error)}`);
    return { fault: messageOf(error) };
  }
}
