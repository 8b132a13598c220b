#!/usr/bin/env node
// A node for Maelstrom's third challenge. It works as long as the network does: it tells its neighbours each message
// only once.

const messages = new Set();
let me = "";
let neighbours = [];

const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));

function spread(message, from) {
  if (messages.has(message)) return;
  messages.add(message);
  for (const node of neighbours) {
    if (node !== from) send(node, { type: "spread", message });
  }
}

const handlers = {
  init: ({ node_id }) => void (me = node_id),
  topology: ({ topology }) => void (neighbours = topology[me]),
  broadcast: ({ message }, from) => spread(message, from),
  spread: ({ message }, from) => spread(message, from),
  read: () => ({ messages: [...messages] }),
};

function receive(line) {
  const { src, body } = JSON.parse(line);
  const answer = handlers[body.type](body, src);
  if (body.msg_id === undefined) return; // A node asks for no answer.
  send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...answer });
}

// This form of import works whether the nearest package.json makes this file a module or CommonJS.
import("node:readline").then(({ createInterface }) => {
  createInterface({ input: process.stdin }).on("line", receive);
});
