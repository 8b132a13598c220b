// The scenario `chat`. Each person must read another person's lines in order, and each line at most
// once. Once no more messages are lost, all new lines must arrive.

import { chat } from "../../../agents/course/goovid/chat.ts";
import { boxOf, gridOf, namesOf } from "../suite.ts";
import { defineScenario, type Sizes } from "../../search/scenario.ts";
import { observeLines } from "../../workload/asker.ts";

type ChatSizes = Sizes<"people" | "lines">;

function chatGrid({ people }: ChatSizes) {
  const names = namesOf("p", people);
  return gridOf(names, (name) => {
    const contacts = names.filter((other) => other !== name);
    const routes = Object.fromEntries(contacts.map((other) => [`to_${other}`, { [other]: 1 }]));
    const attrs = { myname: name, contacts: contacts.map((other) => `to_${other}`) };
    return { type: "chat", box: boxOf(name), attrs, routes };
  });
}

export const chatScenario = defineScenario({
  name: "chat",
  doc:
    "People talk: everybody reads what another says in its order, and all of it where nothing is lost.",
  sizes: { people: [2, 5], lines: [1, 40] },
  grid: chatGrid,
  definitions: [chat],
  // Links between real boxes are FIFO, and a chat relies on it.
  spares: ["duplicate", "reorder"],
  play({ world, sizes, random, count, violated }) {
    const people = namesOf("p", sizes.people);
    /**
     * The number of the last line that each reader has read from each speaker, keyed by
     * `reader speaker`.
     */
    const read = new Map<string, number>();
    let talking = new Set(people);
    let lines = 0;
    let last = 0;
    const onLineRead = (reader: string, text: string) => {
      const [, speaker, number] = /(p\d+)\D+(\d+)$/.exec(text) ?? [];
      if (speaker === undefined) return violated(`${reader} reads ${JSON.stringify(text)}`);
      const key = `${reader} ${speaker}`;
      const before = read.get(key) ?? 0;
      if (Number(number) <= before) {
        violated(`${reader} reads line ${number} of ${speaker} after line ${before}`);
      }
      read.set(key, Number(number));
      count("lines read");
    };
    observeLines(world, onLineRead);
    const say = (speaker: string, number: number) => {
      lines++;
      world.line(speaker, String(number));
    };
    let at = 0;
    for (let number = 1; number <= sizes.lines; number++) {
      for (const speaker of people) {
        at += Math.floor(random() * 30_000) / 1000;
        world.at(at, () => say(speaker, number));
      }
    }
    const hasReadAll = () =>
      [...talking].every((reader) =>
        [...talking].every((speaker) =>
          reader === speaker || read.get(`${reader} ${speaker}`) === last
        )
      );
    return {
      committed: () => read.size,
      done: () => last > 0 && hasReadAll(),
      healed(core) {
        talking = new Set(people.filter((name) => core.includes(boxOf(name))));
        // After all planned lines, each person says one more, which must arrive since the faults
        // are over.
        last = sizes.lines + 1;
        for (const speaker of talking) {
          world.at(Math.max(world.now + 1, at + 1), () => say(speaker, last));
        }
      },
      conclude() {
        if (lines === 0) violated("no line was typed");
      },
    };
  },
  sometimes: ["lines read", "mail.lost.text", "fault.kill", "fault.partition"],
});
