// The labs whose scripts Ovid can grade, each as data: how its scripts start and command servers,
// and what the servers' answers mean. lab_master.ts runs them, as the original masters of these
// labs did.

import { quote } from "../core/text/wording.ts";
import { strip } from "./script.ts";

/** The shortest and the longest pause that a lab's masters have used over the years. */
export type PauseRange = readonly [quickMs: number, slowMs: number];

export interface Lab {
  /** The name for `ovid lab`. */
  readonly name: string;
  /** The name in messages. */
  readonly title: string;
  /** Matches lines that only scripts of this lab have. */
  readonly sign: RegExp;
  /**
   * Whether a line begins with the number of a server. If not, servers are numbered in the order of
   * their starts.
   */
  readonly isAddressed: boolean;
  /**
   * The commands of scripts by their verbs. Other verbs that begin with `crash` are like `crash`,
   * but name a crash point, which the server reaches later. `form` lists the words after the verb:
   * IDS stands for any number of servers, and a quoted word is a literal.
   */
  readonly commands: Readonly<Record<string, LabCommand & { readonly form: string }>>;
  /**
   * A later year's version of this lab, whose scripts look the same, and a pattern for the lines
   * that its servers may answer differently.
   */
  readonly later?: { readonly lab: Lab; readonly differs: RegExp };
  /** The meaning of a server's answer, keyed by its first word; `*` matches any other. */
  readonly answers: Readonly<Record<string, LabAnswer>>;
  /** The fewest words that an answer must have. Shorter ones are ignored. */
  readonly answerWordsMin: number;
  readonly pauses: {
    /** The pause between starting a server and connecting to it. */
    readonly start: PauseRange;
    /** The pause before a server is restarted. */
    readonly restartMs?: number;
    /** The pause after each line of the script. */
    readonly line: PauseRange;
  };
}

/** What a command of a script does. */
export type LabCommand =
  /**
   * Runs `program` in the servers' folder, by default `process`: PROGRAM FIRST... ID WORDS... PORT.
   */
  | { readonly does: "start"; readonly program?: string; readonly first?: readonly string[] }
  | SentCommand
  /**
   * All later lines except for starts wait until the message is acknowledged. After 2 s it is sent
   * again, to ID.
   */
  | { readonly does: "awaitAcknowledgement" }
  /** Holds back a routed message, or releases it. The arguments are PUTID SERVER. */
  | { readonly does: "block" | "unblock" }
  /** Sleeps for a number of seconds. */
  | { readonly does: "sleep" };

/** A command that is sent to a server. */
export interface SentCommand {
  /** After an `ask`, later commands wait for the answer. */
  readonly does: "tell" | "ask" | "crash";
  /** Whether the command changes data, which makes servers reach their crash points. */
  readonly isChange?: true;
  /**
   * Chooses the server from the live ones, in ascending order. Default: the one that the line
   * names.
   */
  readonly to?: (live: readonly string[], words: readonly string[]) => string | undefined;
  /** The pause before this command, unless an answer is still awaited. */
  readonly beforeMs?: number;
}

export interface LabAnswer {
  /**
   * What the master does with the line. `answer` lets the script continue. `coordinator` does too,
   * and names the server that gets commands addressed to -1. `acknowledgement` confirms the message
   * that it names. `route` forwards FROM TO PUTID TEXT to another server.
   */
  readonly means: "answer" | "coordinator" | "acknowledgement" | "route";
  /**
   * Which part of the line is printed: its second word, everything after the first word, or all of
   * it. Default: nothing.
   */
  readonly prints?: "word" | "rest" | "line";
}

/**
 * Bayou (CS 5414, 2016): servers that are connected only now and then, and clients with session
 * guarantees.
 */
const bayou: Lab = {
  name: "bayou",
  title: "Bayou",
  sign: /^\d+ +start(Server|Client) +\d+$/,
  isAddressed: true,
  commands: {
    startServer: { form: "PORT", does: "start", program: "server" },
    startClient: { form: "PORT", does: "start", program: "client" },
    createConn: { form: "IDS", does: "tell" },
    breakConn: { form: "IDS", does: "tell" },
    retire: { form: "", does: "tell" },
    printLog: { form: "", does: "ask" },
    add: { form: "SONG URL SERVER", does: "tell" },
    delete: { form: "SONG SERVER", does: "tell" },
    get: { form: "SONG SERVER", does: "ask" },
  },
  answers: { "*": { means: "answer", prints: "line" } },
  answerWordsMin: 1,
  pauses: { start: [1000, 1000], line: [500, 500] },
};

/**
 * COPS (CS 5414, 2018): clusters with copies of a key-value store, which reach each other through
 * the master.
 */
const cops: Lab = {
  name: "cops",
  title: "COPS",
  sign: /^\d+ +start(Server|Client)( +\d+){2,3}$/,
  isAddressed: true,
  commands: {
    startServer: { form: "CLUSTERS PARTITIONS PORT", does: "start", first: ["server"] },
    startClient: { form: "CLUSTER PARTITIONS PORT", does: "start", first: ["client"] },
    put: { form: "KEY VALUE NUMBER", does: "ask" },
    get: { form: "KEY", does: "ask" },
    sleep: { form: "SECONDS", does: "sleep" },
    block: { form: "NUMBER SERVER", does: "block" },
    unblock: { form: "NUMBER SERVER", does: "unblock" },
  },
  answers: {
    putResult: { means: "answer" },
    getResult: { means: "answer", prints: "rest" },
    route: { means: "route" },
  },
  answerWordsMin: 1,
  pauses: { start: [3000, 3000], line: [0, 0] },
};

const toHead = (live: readonly string[]) => live.at(-1);
const toTail = (live: readonly string[]) => live[0];
const toKth = (live: readonly string[], [k]: readonly string[]) => live.at(-1 - Number(k));

/** Chain replication (CS 5414, 2017): replicas of a playlist in a row, the newest at its head. */
const chain: Lab = {
  name: "chain",
  title: "chain replication",
  sign: /^addReplica /,
  isAddressed: false,
  commands: {
    addReplica: { form: "PORT", does: "start" },
    add: { form: "SONG URL", does: "tell", isChange: true, to: toHead },
    delete: { form: "SONG", does: "tell", isChange: true, to: toHead },
    get: { form: "SONG", does: "tell", to: toTail },
    snapshot: { form: "", does: "tell", isChange: true, to: toHead },
    // `crash K` crashes a server at once; `crashAfterReceiving K` and `crashAfterSending K` do so
    // at the next change. K counts from the head.
    crash: { form: "K", does: "crash", to: toKth },
    crashAfterReceiving: { form: "K", does: "crash", to: toKth },
    crashAfterSending: { form: "K", does: "crash", to: toKth },
  },
  answers: {
    ack: { means: "answer" },
    resp: { means: "answer", prints: "word" },
    snapshot: { means: "answer", prints: "word" },
  },
  answerWordsMin: 2,
  pauses: { start: [2000, 2000], line: [2000, 2000] },
};

/**
 * Three labs that share one script language: the Paxos chat of CS 5414 (2016 to 2018), and the Raft
 * and peer-to-peer chats of CS 5450. Their servers replicate a chat log.
 */
const chat: Lab = {
  name: "chat",
  title: "Paxos or Raft chat",
  sign: /^-?\d+ +(msg|waitForAck|get chatLog|crash(P[12]a|AfterP[12]b|Decision))( |$)/,
  isAddressed: true,
  commands: {
    start: { form: "N PORT", does: "start" },
    msg: { form: "NUMBER WORD", does: "tell" },
    waitForAck: { form: "NUMBER", does: "awaitAcknowledgement" },
    get: { form: "'chatLog'", does: "ask", beforeMs: 1000 },
    // `crash` takes effect at once, and the other crash commands after the next message of their
    // type. With IDS, only those servers get that message.
    crash: { form: "", does: "crash" },
    crashAfterP1b: { form: "", does: "crash" },
    crashAfterP2b: { form: "", does: "crash" },
    crashP1a: { form: "IDS", does: "crash" },
    crashP2a: { form: "IDS", does: "crash" },
    crashDecision: { form: "IDS", does: "crash" },
  },
  answers: {
    ack: { means: "acknowledgement" },
    chatLog: { means: "answer", prints: "word" },
  },
  answerWordsMin: 2,
  pauses: { start: [1000, 3000], restartMs: 2000, line: [0, 0] },
};

/**
 * Three-phase commit, a playlist (CS 5414, 2016 to 2018): replicas accept each change together or
 * not at all.
 */
const commit2016: Lab = {
  name: "commit",
  title: "three-phase commit",
  sign:
    /^-?\d+ +(add|delete|vote|crash(BeforeVote|AfterVote|AfterAck|VoteR(EQ|eq)|Partial(PreC|C)ommit))( |$)/,
  isAddressed: true,
  commands: {
    start: { form: "N PORT", does: "start" },
    add: { form: "SONG URL", does: "ask", isChange: true },
    delete: { form: "SONG", does: "ask", isChange: true },
    get: { form: "SONG", does: "ask" },
    vote: { form: "'NO'", does: "tell" },
    // `crash` takes effect at once, and the other crash commands at the next change. Those without
    // IDS are for participants. Those with IDS are for the coordinator, whose message then reaches
    // only these servers.
    crash: { form: "", does: "crash" },
    crashBeforeVote: { form: "", does: "crash" },
    crashAfterVote: { form: "", does: "crash" },
    crashAfterAck: { form: "", does: "crash" },
    // Existing servers use either spelling.
    crashVoteREQ: { form: "IDS", does: "crash" },
    crashVoteReq: { form: "IDS", does: "crash" },
    crashPartialPreCommit: { form: "IDS", does: "crash" },
    crashPartialCommit: { form: "IDS", does: "crash" },
  },
  answers: {
    ack: { means: "answer" },
    resp: { means: "answer", prints: "word" },
    coordinator: { means: "coordinator" },
  },
  answerWordsMin: 2,
  pauses: { start: [1000, 3000], line: [1000, 2000] },
};

/**
 * From 2017 on, a server votes against a URL that is longer than its id plus 5. Only the expected
 * output reveals the year.
 */
const commit2017: Lab = { ...commit2016, name: "commit2017" };

const commit: Lab = { ...commit2016, later: { lab: commit2017, differs: /^\S+ add \S+ \S{6}/m } };

/**
 * All labs except the chatroom. Labs with clients come first, since their scripts also have
 * commands that would match the other labs.
 */
export const labs: readonly Lab[] = [bayou, cops, chain, chat, commit];

/** The labs by the names that `ovid grade --lab` takes. */
export const labsByName: ReadonlyMap<string, Lab | "chatroom"> = new Map<string, Lab | "chatroom">([
  ["chatroom", "chatroom"],
  ...labs.map((lab) => [lab.name, lab] as const),
  ["commit2016", commit2016],
  ["commit2017", commit2017],
]);

/**
 * Labs in which the master is part of each submission, so that there is no way to command their
 * servers.
 */
const foreignLabs: readonly Pick<Lab, "title" | "sign">[] = [
  {
    title: "Paxos chat with sendMessage",
    sign:
      /^(sendMessage|printChatLog|crashServer|restartServer|timeBombLeader|skipSlots) |^allClear$/,
  },
  { title: "three-phase commit with cp", sign: /^(cp|pm|rnc) \d+( \d+)?$/ },
];

/**
 * The lab that a script belongs to; undefined for the chatroom's.
 *
 * @throws {Error} if the script belongs to a lab that Ovid cannot grade.
 */
export function recogniseLab(script: string): Lab | undefined {
  const lines = script.split("\n").map(strip);
  for (const { title, sign } of foreignLabs) {
    const line = lines.find((each) => sign.test(each));
    if (line === undefined) continue;
    throw new Error(
      `Cannot grade scripts of the lab "${title}", which ${quote(line)} belongs to: ` +
        "its master is part of each submission",
    );
  }
  return labs.find(({ sign }) => lines.some((line) => sign.test(line)));
}
