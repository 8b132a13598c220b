// A server of the original chatroom on another host. The master commands servers on its own machine, so this passes on
// what they say to each other, with the certificate of a client. There, boxes have addresses instead of numbers.
//
// Arguments: the server's number, its port for the master, and the beginning of a command line that runs on its host.
// The current folder has the grid and its keys.

import { ovidCommand, Running } from "../shared/support.ts";

const [id = "", port = "", ...host] = Deno.args;
const { agents } = JSON.parse(Deno.readTextFileSync("grid.json"));
const boxes = Object.values<{ box: string }>(agents).map(({ box }) => box);

function onHost({ command, args }: { command: string; args: string[] }) {
  const [first = "", ...line] = [...host, command, ...args];
  return { command: first, line };
}

async function pass(connection: Deno.TcpConn): Promise<void> {
  const keys = ["-CAfile", "keys/ca.crt", "-cert", "keys/client.crt", "-key", "keys/client.key"];
  const args = ["s_client", "-quiet", "-connect", `127.0.0.1:${port}`, ...keys];
  const { command, line } = onHost({ command: "openssl", args });
  const link = new Deno.Command(command, {
    ...{ args: line, stdin: "piped", stdout: "piped", stderr: "null" },
  }).spawn();
  const numbered = new TransformStream<string, string>({
    transform(text, answers) {
      answers.enqueue(boxes.reduce((text, box, id) => text.replaceAll(box, `${id}`), text));
    },
  });
  const answers = link.stdout.pipeThrough(new TextDecoderStream()).pipeThrough(numbered)
    .pipeThrough(new TextEncoderStream());
  await Promise.race([
    connection.readable.pipeTo(link.stdin),
    answers.pipeTo(connection.writable),
  ]);
  link.kill();
}

const address = boxes[Number(id)] ?? "";
const program = onHost(ovidCommand(["box", "grid.json", address, `--master=${port}`]));
const box = new Running([], { ...program, cwd: Deno.cwd() });
box.end().then(({ code }) => Deno.exit(code));
await box.up();
for await (const connection of Deno.listen({ hostname: "127.0.0.1", port: Number(port) })) {
  pass(connection).catch(() => {});
}
