// `ovid judge`: checks a history that another program has written.

import { resolve } from "@std/path";
import { importDefault } from "../../box/plugins/load.ts";
import { count } from "../../core/text/wording.ts";
import { printable } from "../../core/text/escape.ts";
import { callsSvg } from "../../sim/checker/clash_svg.ts";
import { withCompletedValues } from "../../sim/checker/completed_values.ts";
import { parseHistoryFile } from "../../sim/checker/history_file.ts";
import { findInitialValues } from "../../sim/checker/initial_values.ts";
import type { FileHistory } from "../../sim/checker/jepsen.ts";
import {
  inOriginal,
  knownModels,
  translate,
  type Translation,
} from "../../sim/checker/known_models.ts";
import { checkLinearizable, verdictLines } from "../../sim/checker/linearizable.ts";
import { type Model, validateModel } from "../../sim/checker/model.ts";
import {
  blameUser,
  type Command,
  exitCodes,
  givenByUser,
  UsageError,
  verdictCodes,
} from "../shell/command.ts";
import { readText, writeOutput } from "../shell/files.ts";
import { print, printError } from "../shell/output.ts";
import { asFlag } from "../shell/flag_name.ts";

export const command: Command = {
  name: "judge",
  synopsis: "FILE",
  doc: `FILE has a JSON object for each call or for each event, one after the other or in an array:

  {"client":"a","operation":{"f":"read","key":"x"},"result":5,"invokeUs":10,"returnUs":20}

  {"process":"a","type":"invoke","f":"read","key":"x"}
  {"process":"a","type":"ok","f":"read","key":"x","value":5}

A call without an answer has no result and no returnUs. An event ends a call with ok, with fail if it certainly did not
happen, or with info if it may have. Jepsen's history.edn, history.txt and jepsen.log have such events, too.
The operations are:

  register  read, write V, cas [OLD NEW]
  kv        the same, with a key, or with the key before each value: [KEY V]
            or get, put TEXT, append TEXT, as in Porcupine and MIT 6.824
  counter   add N, read
  log       append V, read
  mutex     acquire, release

At first, registers and keys are null, counters are 0, and texts and logs are empty. If yours are not, begin with a write.
The result of a read is what it has found, or null. Leave out calls that changed nothing, such as a cas that found
another value. Histories of ovid sim have the operations and results of its machines instead.

Exit codes: 0 linearizable, 10 not, 1 too hard to tell, 2 the file cannot be read.`,
  operands: [1, 1],
  flags: {
    "--model NAME|FILE":
      "One of the table, or a module whose default export is a Model; default: the first that knows all operations",
    "--diagram FILE": "Draw the calls that contradict each other as an SVG",
    "--json": "Print the verdict as JSON",
  },
  examples: {
    "ovid judge examples/histories/stale_read.edn": {
      doc: "A read that returns a value which was already overwritten",
      code: 10,
    },
    "ovid judge run.jsonl --model kv": {
      doc: "The history of a simulated run",
      after: ["ovid sim kvs 1 --history run.jsonl"],
    },
  },
  async run(call) {
    const [path = ""] = call.operands;
    const name = call.value("model");
    const isKnownModel = name === undefined || knownModels.includes(name);
    const history = await readHistory(path);
    // The user's own model gets both values of a call, and decides what they mean.
    const { lines, failed, unsortedLine, replacedLine } = isKnownModel && history.hasEvents
      ? withCompletedValues(history)
      : history;
    const { model, calls } = await translateForModel(path, lines, name);
    // The user's own model may throw, which is reported as a usage error.
    const found = givenByUser(() => checkLinearizable([...calls.keys()], model));
    const verdict = inOriginal(found, calls);
    const report = call.has("json") ? [JSON.stringify(verdict)] : verdictLines(verdict);
    print(report.map(printable).join("\n"));
    if (lines.size === 0) {
      printError("ovid: every call ended with fail, so no answer was checked");
    }
    if (verdict.kind === "not linearizable" && isKnownModel) {
      printInitialValues(findInitialValues([...calls.keys()], model));
    }
    if (verdict.kind === "not linearizable" && failed > 0) {
      const left = `${count(failed, "call")} that ended with fail`;
      printError(`ovid: left out ${left}; one that may have happened must end with info`);
    }
    if (verdict.kind === "not linearizable" && unsortedLine !== undefined) {
      const advice = "the order of the lines counts, so sort them if their times are right";
      printError(`ovid: the time goes backwards in line ${unsortedLine}; ${advice}`);
    }
    if (verdict.kind === "not linearizable" && replacedLine !== undefined) {
      const taken = `the call of line ${replacedLine} has the value of its ok event, as in Knossos`;
      printError(`ovid: ${taken}; if such values are only results, leave them out`);
    }
    const picture = call.value("diagram");
    if (picture !== undefined && verdict.kind === "not linearizable") {
      const [title = "", subtitle = ""] = verdictLines(verdict);
      await writeOutput(picture, callsSvg({ ...verdict, title, subtitle }));
    } else if (picture !== undefined) printError("ovid: there is no contradiction to draw");
    if (verdict.kind === "linearizable") return exitCodes.fine;
    return verdict.kind === "unknown" ? verdictCodes.unknown : verdictCodes.safety;
  },
};

/** How many keys the hint about initial values names. */
const keysShownMax = 3;

function printInitialValues(values: ReadonlyMap<string, string>): void {
  if (values.size === 0) return;
  const named = [...values].slice(0, keysShownMax).map(([key, value]) =>
    `${key === "" ? "its value" : `the key ${key}`} begins at ${
      value.replace(/(?<=^.{100}).+/s, "...")
    }`
  );
  const more = values.size - named.length;
  const others = more > 0 ? `, and likewise for ${count(more, "more key")}` : "";
  const advice = "if so, begin the history with a write";
  printError(
    printable(`ovid: the history is linearizable if ${named.join(", ")}${others}; ${advice}`),
  );
}

async function readHistory(path: string): Promise<FileHistory> {
  const text = await readText("history", path);
  const history = givenByUser(() => parseHistoryFile(text, path));
  if (history.lines.size + history.failed > 0) return history;
  const why = "it has no calls of clients; see ovid help judge for the formats";
  throw new UsageError(`Cannot judge history ${JSON.stringify(path)}: ${why}`);
}

async function translateForModel(
  path: string,
  lines: FileHistory["lines"],
  name: string | undefined,
): Promise<Translation> {
  const history = [...lines.keys()];
  if (name !== undefined && !knownModels.includes(name)) {
    if (!/\.[cm]?[jt]s$/.test(name)) {
      throw new UsageError(
        `Cannot judge by the model ${name}, expected one of ${knownModels.join(", ")}, or a module`,
      );
    }
    const model = await importDefault(resolve(name), "model").catch(blameUser);
    const problem = validateModel(model);
    if (problem !== undefined) {
      throw new UsageError(`Cannot judge by the model ${name}: ${problem}`);
    }
    return { model: model as Model<unknown>, calls: new Map(history.map((call) => [call, call])) };
  }
  return givenByUser(() =>
    translate(history, name, (call) => `${JSON.stringify(path)}, line ${lines.get(call)}`, asFlag)
  );
}
