// `ovid watch`: serves a page that shows a running grid. Its URL contains a secret, so that no
// other user of this machine and no other web page can read the grid's data, or act on it.

import { checkGridFile } from "../../admin/load.ts";
import { releaseGrid } from "../../admin/restore/release.ts";
import { isSame } from "../../agents/http/guard.ts";
import { bundleForBrowser, htmlPage, programs } from "../../web/viewer/page.ts";
import { homesOf } from "../../web/viewer/trace.ts";
import style from "../../web/watch/watch.css" with { type: "text" };
import { clientFlags, readReach } from "../grid/addresses.ts";
import { type Command, type ParsedArguments, UsageError } from "../shell/command.ts";
import { gridFlags, readGridOptions, refused } from "../grid/file.ts";
import { readRunningFile } from "../grid/later.ts";
import { nextCommand } from "../grid/next_command.ts";
import { answerPage, pageFlag, servePages } from "../shell/page_server.ts";
import { userName } from "../shell/user_name.ts";
import { passSandbox, sandboxFlags } from "../grid/sandbox.ts";
import { follow } from "./watch_events.ts";
import { GridInspector } from "./watch_inspector.ts";
import { BoxSupervisor } from "./watch_supervisor.ts";
import { accessAs } from "../grid/access.ts";
import { isAnyGatewayEntry } from "../../core/grid/gateway.ts";

/** The time limit of each stage of a release. The page gives up on its question after 30 s. */
const releaseMs = 8000;

export const command: Command = {
  name: "watch",
  synopsis: "GRID",
  doc:
    `Prints the address of a page on this machine. It shows the health of the grid, its entities, and its failing and held work.
It names the troubles and warnings of ovid status, and plots the rate, errors and latency of the last 5 minutes.
Under "Messages" it shows messages as they are delivered, and the state of each agent; only that view traces the boxes.
"Show internals" adds replicas and their heartbeats. Boxes may start later, end and return. Boxes on other machines are
shown if the grid has "security".

With --control the page can act on pending work, hold and release activities, repair runs and correct entities.
It can also kill, pause and start boxes on this machine. It starts a box as ovid box GRID BOX does, with the flags of
this command. Such a box ends together with this command.`,
  operands: [1, 1],
  hasDefaultGrid: true,
  flags: {
    "--control": "Let the page act on pending work and runs, and kill, pause and start boxes",
    ...pageFlag,
    ...clientFlags,
    ...gridFlags,
    ...sandboxFlags,
  },
  examples: {
    "ovid watch examples/survivor/grid.json --control": {
      doc: "Kill the leader of a replicated counter",
      serves: "http://",
      beside: ["ovid box examples/survivor/grid.json"],
    },
  },
  async run(call) {
    const [path = ""] = call.operands;
    const mayControl = call.has("control");
    if (!mayControl && passSandbox(call).length > 0) {
      throw new UsageError("Cannot use --sandbox without --control, which starts boxes");
    }
    const { grid, problems } = await readRunningFile(path, call, false);
    if (grid === undefined) throw refused("watch", path, problems);
    const access = await accessAs("operator", call, grid);
    const homes = homesOf(grid);
    // Choose the agent whose state the page shows first. A gateway's state is of little interest.
    const subject = Object.keys(homes.actors ?? {})[0] ??
      grid.agents.values().find((entry) => !isAnyGatewayEntry(entry))?.id ?? "";
    const program = await bundleForBrowser(`import ${JSON.stringify(programs.watch.href)}`);
    const page = htmlPage({
      title: `${path} - ovid watch`,
      without: `\`ovid trace ${path}\` prints the messages of the grid as text.`,
      style,
      script: `const ovidWatch = ${
        JSON.stringify({ grid: path, homes, subject, mayControl, controlFlag: "--control" })
      };\n${program}`,
    });
    await using supervisor = new BoxSupervisor(path, call);
    const lineOf = (name: string, ...operands: string[]) => nextCommand(call, name, operands);
    const release = () => releaseRestored(path, call);
    await using inspector = new GridInspector({ ...access, lineOf, mayControl, release });
    const token = crypto.randomUUID();
    return await servePages(call, `/${token}/`, async (request) => {
      const { method, url } = request;
      const [, given = "", what, act = "", name = ""] = new URL(url).pathname.split("/");
      if (!isSame(given, token)) return new Response("The address is incomplete", { status: 403 });
      // The page asks by relative URLs, which need the last slash.
      if (what === undefined) {
        return new Response(null, { status: 307, headers: { location: `${token}/` } });
      }
      if (what === "") return await answerPage(Promise.resolve(page));
      if (what === "ask" && method === "POST") return await inspector.answer(request);
      if (what === "events") {
        const headers = {
          "content-type": "text/event-stream",
          // Without no-transform, a port forwarder may compress the stream, which delays events.
          "cache-control": "no-store, no-transform",
        };
        return new Response(follow(access, supervisor), { headers });
      }
      const box = grid.boxes.find((each) => encodeURIComponent(each) === name);
      if (what !== "act" || method !== "POST" || !mayControl || box === undefined) {
        return new Response("There is no such page", { status: 404 });
      }
      const problem = await supervisor.act(act, box);
      return new Response(problem ?? null, { status: problem === undefined ? 204 : 409 });
    });
  },
};

async function releaseRestored(path: string, call: ParsedArguments): Promise<string[]> {
  const checked = await checkGridFile("release", path, readGridOptions(call));
  const options = { ...readReach(call, checked.grid), timeoutMs: releaseMs, by: userName() };
  return await releaseGrid(checked, options);
}
