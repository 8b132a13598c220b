// Every fault of the simulator, in the order of the manual's table, which `deno task docs` writes
// from this one. fault.ts explains the parts of an entry.

import type { FaultKind } from "../../core/config/fault_kinds.ts";
import { type Random, randomInteger } from "../../core/random.ts";
import { formatOffset } from "../../core/text/span.ts";
import { drawDelay } from "../world/chance.ts";
import { formatMs } from "../world/event.ts";
import { describeAmbush, describeBusyCrash, describeChurn } from "./act_words.ts";
import type { FaultConditions, FaultDefinition, GridTraits, ScenarioTraits } from "./fault.ts";
import {
  aimedAtWork,
  atRandomTimes,
  drawAimedAct,
  drawAmbushes,
  drawBusyCrashes,
  drawChurnSteps,
  drawClog,
  drawFreeze,
  drawLostDisks,
  drawWrongClock,
  onVictims,
  pickSome,
} from "./step_draws.ts";

const isNoChange = ({ isChange }: ScenarioTraits): boolean => !isChange;
const hasActivities = ({ agents }: GridTraits): boolean =>
  agents.some(({ activities }) => activities);
const hasWork = ({ agents }: GridTraits): boolean =>
  agents.some(({ activities, requests }) => activities ?? requests);
const asksQuestions = (grid: GridTraits): boolean =>
  hasWork(grid) && grid.agents.some(({ asks }) => asks);
/** Whether a grid may have work that an operator can act on: activities or durable questions. */
const hasOperableWork = ({ agents }: GridTraits): boolean =>
  agents.some(({ activities, asks, requests }) => activities ?? (asks && requests));

const always: FaultConditions = {};
const withStandIns: FaultConditions = { scenario: ({ hasStandIns }) => hasStandIns };
const inChanges: FaultConditions = { scenario: ({ isChange }) => isChange };
// In a rehearsal, the only undamaged replicas may be those that cannot run the agent.
const withStores: FaultConditions = {
  scenario: ({ hasStores, isUpgrade, isChange }) => hasStores && !isUpgrade && !isChange,
};
const onRequest = (kind: "cancelWork" | "resolveWork"): FaultConditions => ({
  grid: (grid) => hasOperableWork(grid) && grid.settings.adds?.includes(kind) === true,
});

/** Draws a probability, in whole percent. */
const percent = (min: number, max: number) => (random: Random): number =>
  randomInteger(random, min, max) / 100;

// The parts that the faults of one family share.
const onAttempts = { share: 1 / 2, besideChurn: true, isCalm: true, severity: percent(5, 40) };
const byOperator = { share: 1 / 2, besideChurn: true, isCalm: true, rank: 4 };
const fromWrongFile = { share: 1 / 2, besideChurn: true, isCalm: false, rank: 0, lasts: false };

export const faultTable: { readonly [Kind in FaultKind]: FaultDefinition<Kind> } = {
  loss: {
    does: "drops 1 to 20 % of messages between boxes",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    severity: (random, { loss }) => loss ?? percent(1, 20)(random),
  },
  duplicate: {
    does: "delivers 1 to 30 % of messages twice",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: true,
    isCalm: false,
    severity: percent(1, 30),
  },
  reorder: {
    does: "lets 1 to 50 % of messages overtake others",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: true,
    isCalm: false,
    severity: percent(1, 50),
  },
  delay: {
    does: "delays messages by up to 40 ms",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    // The severity is the longest latency, in microseconds.
    severity: (random) => randomInteger(random, 1_000, 40_000),
  },
  heavyTail: {
    does: "delays a few messages up to 100 times longer",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    // The severity multiplies the longest latency. In a measurement, a deliberately broken lease
    // was never caught with uniform delays alone, but in 1 of 200 seeds once half had heavy tails.
    severity: (random) => randomInteger(random, 10, 100),
  },
  clog: {
    does: "slows one direction of a link",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: atRandomTimes(drawClog),
    rank: 0,
    lasts: true,
    describe: ({ from, to, intervalUs }) =>
      `the link ${from} -> ${to} takes ${intervalUs} us a message`,
  },
  partition: {
    does: "cuts some boxes off",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: atRandomTimes((random, scene) => {
      const boxes = pickSome(random, scene.boxes);
      return boxes && { kind: "partition", boxes };
    }),
    rank: 0,
    lasts: true,
    describe: ({ boxes, from }) =>
      `${boxes.join(", ")} cut off from ${from?.join(", ") ?? "the others"}`,
  },
  oneWay: {
    does: "cuts one direction only",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: atRandomTimes((random, scene) => {
      const boxes = pickSome(random, scene.boxes);
      return boxes && { kind: "oneWay", boxes, way: random() < 0.5 ? "in" : "out" };
    }),
    rank: 0,
    lasts: true,
    describe: ({ boxes, way }) =>
      way === "in"
        ? `${boxes.join(", ")} not reached by the others`
        : `the others not reached by ${boxes.join(", ")}`,
  },
  churn: {
    does: "gives a quorum many leaders in a row",
    needs: ["partition"],
    applies: { scenario: ({ hasServers }) => hasServers },
    share: "churnShare",
    besideChurn: true,
    isCalm: false,
    steps: drawChurnSteps,
    rank: 0,
    lasts: true,
    describe: describeChurn,
  },
  straggler: {
    does: "delivers messages several leaders late",
    needs: ["churn", "delay", "heavyTail", "reorder"],
    applies: { scenario: ({ hasServers }) => hasServers },
    share: "churnShare",
    besideChurn: true,
    isCalm: false,
  },
  pause: {
    does: "suspends a box",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: onVictims((box, _random, { suspends }) => ({
      kind: "pause",
      box,
      ...suspends && { isSuspended: true },
    })),
    rank: 0,
    lasts: true,
    describe: ({ box, isSuspended }) => `${box} ${isSuspended ? "is suspended" : "stands still"}`,
  },
  slow: {
    does: "slows a box and its disk",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: onVictims((box, random) => ({
      kind: "slow",
      box,
      stepUs: drawDelay(random, { minUs: 100, maxUs: 20_000, heavyTail: true }),
      diskSlowness: randomInteger(random, 1, 50),
    })),
    rank: 0,
    lasts: true,
    describe: ({ box, stepUs }) => `${box} takes ${stepUs} us a step`,
  },
  slowDisk: {
    does: "makes all syncs take up to 50 ms",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    // The severity is the longest sync, in microseconds.
    severity: (random) => randomInteger(random, 2_000, 50_000),
  },
  kill: {
    does: "kills and restarts a box",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: onVictims((box) => ({ kind: "kill", box })),
    rank: 0,
    lasts: true,
    describe: ({ box }) => `${box} is killed`,
  },
  stop: {
    does: "restarts a box gracefully, if an agent has `onStop`",
    needs: [],
    // Without `onStop`, stopping a box is the same as killing it.
    applies: { scenario: ({ hasOnStop }) => hasOnStop },
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: onVictims((box) => ({ kind: "stop", box })),
    rank: 0,
    lasts: true,
    describe: ({ box }) => `${box} stops gracefully`,
  },
  powerCut: {
    does: "kills a box, and loses unsynced writes",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: onVictims((box) => ({ kind: "powerCut", box })),
    rank: 0,
    lasts: true,
    describe: ({ box }) => `${box} loses its power`,
  },
  tornTail: {
    does: "lets a power cut leave part of a write",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
  },
  ambush: {
    does: "cuts a box's power or links just as it writes",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: drawAmbushes,
    rank: 0,
    lasts: true,
    describe: describeAmbush,
  },
  fullDisk: {
    does: "fills a disk for a while",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: onVictims((box, random) => ({
      kind: "fullDisk",
      box,
      roomBytes: random() < 0.5 ? 0 : randomInteger(random, 1, 1000),
    })),
    rank: 0,
    lasts: true,
    describe: ({ box, roomBytes }) => `the disk of ${box} has room for ${roomBytes} bytes`,
  },
  lostDisk: {
    does: "empties a disk that its group, or `faults.disks`, can spare",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: drawLostDisks,
    rank: 0,
    lasts: true,
    describe: ({ box }) => `${box} loses its disk`,
  },
  damagedStore: {
    does: "loses, garbles or reverts a row of a replica's store",
    needs: ["lostDisk"],
    applies: withStores,
    share: 1 / 4,
    besideChurn: false,
    isCalm: false,
    steps: onVictims(
      (box, random) => ({ kind: "damagedStore", box, seed: randomInteger(random, 0, 1e9) }),
      { isFrequent: true },
    ),
    rank: 6,
    lasts: false,
    describe: ({ box }) => `a row of a store on ${box} is damaged`,
  },
  hungDisk: {
    does: "lets a disk finish no write for a while",
    needs: ["slowDisk", "pause"],
    applies: withStores,
    share: 1 / 8,
    besideChurn: false,
    isCalm: false,
    steps: onVictims((box) => ({ kind: "hungDisk", box })),
    rank: 7,
    lasts: true,
    describe: ({ box }) => `the disk of ${box} hangs`,
  },
  snapshot: {
    does: "writes a state and reads it back; notes `snapshot.differs` if it changed",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: true,
    isCalm: true,
    steps: onVictims((box) => ({ kind: "snapshot", box }), { isFrequent: true }),
    rank: 1,
    lasts: false,
    describe: ({ box }) => `the states on ${box} are replaced by their snapshots`,
  },
  coldStart: {
    does: "restarts all replicas, which must serve within three elections",
    needs: ["kill", "slow"],
    applies: { scenario: ({ hasGroups }) => hasGroups },
    share: 1 / 4,
    besideChurn: true,
    isCalm: false,
  },
  drift: {
    does: "changes clock rates by up to 1 %",
    needs: [],
    applies: always,
    share: 1 / 2,
    besideChurn: true,
    isCalm: false,
    severity: (random, { driftPpmMax = 10_000 }) => randomInteger(random, 1, driftPpmMax),
  },
  jump: {
    does: "moves a clock forward by up to 10 s, unless the grid has replicas or a `leaseMs`",
    needs: [],
    // No lease survives a clock that jumps forward. The scenarios `vr` and `paxos` try it on replicas.
    applies: { grid: ({ hasLeases, hasReplicas }) => !hasLeases && !hasReplicas },
    share: 1 / 2,
    besideChurn: false,
    isCalm: false,
    steps: onVictims((box, random) => ({
      kind: "jump",
      box,
      byUs: drawDelay(random, { minUs: 1_000, maxUs: 10_000_000, heavyTail: true }),
    })),
    rank: 0,
    lasts: false,
    describe: ({ box, byUs }) => `the clock of ${box} jumps by ${formatMs(byUs)} ms`,
  },
  wrongClock: {
    does: "sets the time of day wrong by 2 hours to 30 days; by default not if `jump` is spared",
    needs: [],
    applies: {
      scenario: ({ wrongClocks, isUpgrade, isChange }) =>
        wrongClocks === "all" || (wrongClocks === "host" && !isUpgrade && !isChange),
      // By default only the host's own checks must hold, and they are about activities.
      grid: ({ settings: { survivesWrongClocks = false, spares }, hasStandIns }) =>
        survivesWrongClocks || (hasStandIns && !spares.includes("jump")),
    },
    share: 1 / 4,
    besideChurn: true,
    isCalm: true,
    steps: atRandomTimes(drawWrongClock),
    rank: 3,
    lasts: true,
    describe: ({ boxes, aheadMs }) =>
      `the time on ${boxes.join(", ")} is set ${formatOffset(aheadMs)}`,
  },
  idle: {
    does: "skips to the next alarm",
    needs: [],
    applies: { scenario: ({ hasAlarms }) => hasAlarms },
    share: 1 / 2,
    besideChurn: true,
    isCalm: true,
    steps: atRandomTimes((random) => ({
      kind: "idle",
      beforeUs: randomInteger(random, 0, 100_000),
    })),
    rank: 2,
    lasts: false,
    describe: ({ beforeUs }) => `time passes until ${formatMs(beforeUs)} ms before the next alarm`,
  },
  failBefore: {
    does: "fails 5 to 40 % of an activity's attempts before they act",
    needs: [],
    applies: withStandIns,
    ...onAttempts,
  },
  failAfter: {
    does: "fails attempts after they act",
    needs: [],
    applies: withStandIns,
    ...onAttempts,
  },
  runTwice: {
    does: "lets attempts act again up to 3 s later, or interrupts them, as a crash would",
    needs: [],
    applies: withStandIns,
    ...onAttempts,
  },
  lateAnswer: {
    does: "delays attempts, even past their timeout",
    needs: [],
    applies: withStandIns,
    ...onAttempts,
  },
  outage: {
    does: "fails all attempts, mostly after one has acted",
    needs: [],
    applies: {
      scenario: isNoChange,
      grid: hasActivities,
      unlessGridSpares: ["idle", "lateAnswer", "failBefore", "failAfter"],
    },
    share: 3 / 4,
    besideChurn: true,
    isCalm: true,
    steps: aimedAtWork("outage"),
    rank: 5,
    lasts: true,
    describe: () => "the system behind an activity is down or slow until the attempts run out",
  },
  slowReceiver: {
    does: "holds a question or answer until a timeout",
    needs: ["pause"],
    applies: {
      scenario: isNoChange,
      grid: asksQuestions,
      unlessGridSpares: ["idle", "delay", "reorder"],
    },
    share: 1 / 2,
    besideChurn: true,
    isCalm: false,
    steps: aimedAtWork("slowReceiver"),
    rank: 5,
    lasts: true,
    describe: () => "a question or its answer arrives after the asker's timeout",
  },
  busyCrash: {
    does: "kills a box that has pending work",
    needs: ["kill"],
    applies: { scenario: isNoChange, grid: hasWork },
    share: 3 / 4,
    besideChurn: true,
    isCalm: false,
    steps: drawBusyCrashes,
    rank: 5,
    lasts: true,
    describe: describeBusyCrash,
  },
  alarmRace: {
    does: "fires an alarm during an activity, or just after",
    needs: ["idle"],
    applies: {
      scenario: ({ hasAlarms, isChange }) => hasAlarms && !isChange,
      grid: hasActivities,
      unlessGridSpares: ["lateAnswer"],
    },
    share: 1 / 2,
    besideChurn: true,
    isCalm: true,
    steps: aimedAtWork("alarmRace"),
    rank: 5,
    lasts: true,
    describe: () => "an alarm comes due while an activity runs, or just after it",
  },
  longIdle: {
    does: "lets [an hour to a year pass](#missing-alarms) once all is answered",
    needs: ["idle"],
    applies: { scenario: ({ isUpgrade, isChange }) => !isUpgrade && !isChange, grid: hasWork },
    share: 1 / 2,
    besideChurn: true,
    isCalm: false,
    steps: (random) => [{ act: drawAimedAct(random, "longIdle"), atUs: 0, forUs: Infinity }],
    rank: 5,
    lasts: true,
    describe: () => "hours to months pass once all is answered",
  },
  retryWork: {
    does: "retries work, as an operator would",
    needs: [],
    applies: { grid: hasOperableWork },
    ...byOperator,
    steps: atRandomTimes(() => ({ kind: "retryWork" })),
    lasts: false,
    describe: () => "an operator retries an activity or a durable question at once",
  },
  holdWork: {
    does: "holds work, and retries it later",
    needs: [],
    // To an agent, held work looks like a slow system or like lost messages.
    applies: { grid: hasOperableWork, unlessGridSpares: ["lateAnswer", "loss", "delay"] },
    ...byOperator,
    steps: atRandomTimes(() => ({ kind: "holdWork" })),
    lasts: true,
    describe: () => "an operator holds an activity or a durable question, and retries it later",
  },
  cancelWork: {
    does: "cancels an activity; only if listed in `faults.adds`",
    needs: [],
    applies: onRequest("cancelWork"),
    ...byOperator,
    steps: atRandomTimes(() => ({ kind: "cancelWork" })),
    lasts: false,
    describe: () => "an operator cancels an activity",
  },
  resolveWork: {
    does: "enters the stand-in's result by hand; only if listed in `faults.adds`",
    needs: [],
    applies: onRequest("resolveWork"),
    ...byOperator,
    steps: atRandomTimes(() => ({ kind: "resolveWork" })),
    lasts: false,
    describe: () => "an operator does an activity by hand, and enters its result",
  },
  editedFile: {
    does: "restarts a box from [the new grid file](#rehearse-a-change) too early",
    needs: ["kill"],
    applies: inChanges,
    ...fromWrongFile,
    steps: onVictims((box) => ({ kind: "editedFile", box })),
    describe: ({ box }) => `${box} restarts from the new grid file`,
  },
  editedFileNoDisk: {
    does: "does as `editedFile`, with an empty disk",
    needs: ["kill", "lostDisk"],
    applies: inChanges,
    ...fromWrongFile,
    steps: onVictims((box) => ({ kind: "editedFileNoDisk", box })),
    describe: ({ box }) => `${box} restarts from the new grid file, with an empty disk`,
  },
  olderFile: {
    does: "restarts a box from an older grid file",
    needs: ["kill"],
    applies: inChanges,
    ...fromWrongFile,
    steps: onVictims((box) => ({ kind: "olderFile", box })),
    describe: ({ box }) => `${box} restarts from an older grid file`,
  },
  olderFileNoDisk: {
    does: "does as `olderFile`, with an empty disk",
    needs: ["kill", "lostDisk"],
    applies: inChanges,
    ...fromWrongFile,
    steps: onVictims((box) => ({ kind: "olderFileNoDisk", box })),
    describe: ({ box }) => `${box} restarts from an older grid file, with an empty disk`,
  },
  freeze: {
    does: "suspends a leader and stops all its clocks, unless an agent has `leaseMs`",
    needs: ["pause", "partition"],
    applies: {
      scenario: ({ hasLeaders, isUpgrade, isChange }) => hasLeaders && !isUpgrade && !isChange,
      grid: ({ hasLeases }) => !hasLeases,
      unlessGridSpares: ["jump"],
    },
    share: 1 / 4,
    besideChurn: false,
    isCalm: false,
    steps: atRandomTimes(drawFreeze),
    rank: 8,
    lasts: true,
    describe: () => "the leader is suspended, and all its clocks stop",
  },
  questionRace: {
    does: "holds a question or answer until an alarm of the receiver or the asker",
    needs: ["idle", "pause"],
    applies: {
      scenario: ({ hasAlarms, isChange }) => hasAlarms && !isChange,
      grid: asksQuestions,
      unlessGridSpares: ["slowReceiver", "delay", "reorder"],
    },
    share: 1 / 2,
    besideChurn: true,
    isCalm: false,
    steps: aimedAtWork("questionRace"),
    rank: 9,
    lasts: true,
    describe: () => "an alarm comes due while a question or its answer is on its way",
  },
};
