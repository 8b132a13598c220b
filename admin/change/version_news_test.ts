import { assertEquals } from "@std/assert";
import { standingBy } from "../../core/grid/change.ts";
import { describeStage } from "./version_news.ts";

const change = {
  number: 3,
  from: { boxes: ["a", "b"] },
  to: { file: "next.json", fingerprint: "0123456789abcdef", boxes: ["b"] },
  stages: [{ words: "start x" }, { words: "stop y" }],
};

Deno.test("describeStage() says where a box is in a change, and counts steps as ovid apply does", () => {
  const at = (stage: number, box = "b") => describeStage({ change, stage, done: [] }, box);
  const version = "version 3 (01234567) of the grid, from next.json";
  assertEquals([at(standingBy), at(1), at(2), at(2, "a"), at(2, "c")], [
    `stands by for ${version}, and runs no agent until that is agreed`,
    `changes to ${version}; step 2 of 3: stop y`,
    `runs ${version}`,
    `was removed in ${version}; it runs no agent, and can be stopped`,
    `is no part of ${version}, and runs no agent until a change adds it`,
  ]);
});
