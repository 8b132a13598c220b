// The title and hint that `ovid play` shows for each built-in scenario, with sizes that are small
// enough to follow.

interface Hint {
  readonly title: string;
  /** What the user should try. */
  readonly hint: string;
  /** A script of faults that does what the hint suggests. */
  readonly answer: string;
  readonly sizes: { readonly [size: string]: number };
}

/** Sizes that keep a run of a group simple enough to follow. */
const shownGroup = {
  spares: 0,
  clients: 2,
  requests: 60,
  burst: 0,
  keys: 2,
  reconfigurations: 0,
  machine: 0,
  lease: 1,
  leads: 0,
  checkpoint: 30,
  padding: 0,
  line: 0,
  aimed: 0,
  retry: 40,
  deadline: 3000,
} as const;

export const hints: Readonly<Record<string, Hint>> = {
  chat: {
    title: "Cut a chat in two",
    hint:
      "Three people talk, and nothing is repeated. Cut a link: some lines never arrive, but those that do are in order.",
    answer: "cut@300+300=box_p1~box_p2",
    sizes: { people: 3, lines: 40 },
  },
  gobby: {
    title: "Take a lock service's master away",
    hint:
      "Gobby lends locks, in the manner of Google's Chubby. Kill the master: another server takes over, and who held a lock still holds it.",
    answer: "kill@600=box_s2",
    sizes: {
      wide: 0,
      spares: 0,
      reconfigurations: 0,
      seats: 0,
      engine: 0,
      clients: 2,
      turns: 20,
      lease: 200,
      session: 500,
      drift: 0,
      reads: 0,
      line: 0,
      patience: 3,
      refresh: 300,
      suspensions: 0,
    },
  },
  kvs: {
    title: "Pull the plug of a database",
    hint:
      "A store on one disk. Cut its power while it writes: all that was answered is there again, and what was not answered is asked again.",
    answer: "powerCut@300+100=store",
    sizes: { clients: 2, requests: 25, keys: 2 },
  },
  lease: {
    title: "Pause the owner of a lease",
    hint:
      "Three nodes compete for a lease by PaxosLease. Pause its owner: no other node gets the lease before it has run out, so there are never two owners.",
    answer: "pause@300+600=box_n3",
    sizes: {
      nodes: 3,
      contenders: 3,
      lease: 200,
      spare: 0,
      renew: 50,
      round: 60,
      requests: 0,
      drift: 0,
    },
  },
  paxos: {
    title: "Cut off the leader",
    hint:
      "Three replicas agree by Multi-Paxos. Cut the leader off from the others: they choose another one, and what the old one proposes is never decided.",
    answer: "cut@250=box_r1",
    sizes: { replicas: 3, ...shownGroup },
  },
  paxos_chatroom: {
    title: "Agree on a conversation",
    hint:
      "Three replicas write down what clients say, all in the same order. Kill any of them, and compare what they hold.",
    answer: "kill@300=127.0.0.1:5001",
    sizes: { failures: 1, clients: 2, requests: 25 },
  },
  vr: {
    title: "Kill the primary",
    hint:
      "Three replicas of a store agree by Viewstamped Replication. Kill the primary: the other two choose a new one, and no answer is lost.",
    answer: "kill@250=box_r1",
    sizes: { replicas: 3, ...shownGroup },
  },
};
