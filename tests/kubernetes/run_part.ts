// Starts a cluster in the working directory, and runs one part on it. main.ts starts this program in new namespaces, so
// it may change the network and the mounts, and all that it has started ends with it.

import { assert } from "@std/assert";
import { startControlPlane } from "./control_plane.ts";
import { runKubelet } from "./kubelet/kubelet.ts";
import { Network } from "./kubelet/network.ts";
import { Operator } from "./operator.ts";
import { parts } from "./parts.ts";
import { Writer } from "./writer.ts";

const [name = ""] = Deno.args;
const part = parts[name];
assert(part !== undefined && Deno.ppid === 1, "main.ts starts this program");
const print = (line: string) =>
  console.log(new Date().toISOString().slice(11, 19), `${name}: ${line}`);

print(`starting a cluster in ${Deno.cwd()}`);
Deno.mkdirSync("logs");
const network = await Network.create();
const api = await startControlPlane();
const operator = new Operator();
await Promise.race([
  runKubelet(api, network),
  part({ api, operator, writer: new Writer(operator.project), print }),
]);
print("passed");
Deno.exit(0);
