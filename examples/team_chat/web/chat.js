// The page. It lists a channel's latest messages, and follows their changes from that list's cursor.

const $ = (id) => document.getElementById(id);
const make = (tag, textContent, more) =>
  Object.assign(document.createElement(tag), { textContent, ...more });
const pathOf = (what) => `/api/c/${location.hash.slice(1) || "general"}/${what}`;
const act = (what, body = {}) => call(pathOf(what), body);

let me;
/** What the page shows of the open channel. */
let room = { close() {} };

/** Repeats a call until the server has answered it. Returns undefined if it was refused. */
async function call(path, body) {
  const headers = { "Idempotency-Key": crypto.randomUUID(), "Content-Type": "application/json" };
  const options = body && { method: "POST", headers, body: JSON.stringify(body) };
  for (;; await new Promise((resolve) => setTimeout(resolve, 500))) {
    const response = await fetch(path, options).catch(() => undefined);
    if (response === undefined || response.status >= 500) continue;
    if (response.ok) return await response.json();
    if (response.status !== 401) $("problem").textContent = `Refused (${response.status})`;
    return undefined;
  }
}

/** An `EventSource` resumes by itself, unless the server has answered with an error. */
function listen(what, take) {
  const source = new EventSource(pathOf(what));
  source.onmessage = ({ data }) => take(JSON.parse(data));
  source.onerror = () => source.readyState === EventSource.CLOSED && setTimeout(open, 1000);
  return source;
}

async function open(limit = 50) {
  room.close();
  const sources = new Map();
  const close = () => sources.forEach((source) => source.close());
  const own = room = { rows: new Map(), drafts: new Map(), sources, limit, close };
  const page = await call(pathOf(`messages?limit=${limit}`));
  if (own !== room) return;
  $("room").hidden = page === undefined;
  if (page === undefined) return;
  for (const { id, row } of page.rows) own.rows.set(id, row);
  own.first = page.next === undefined ? 0 : page.rows.at(-1).id;
  $("older").hidden = page.next === undefined || limit >= 1000;
  sources.set("changes", listen(`changes?after=${page.cursor}`, takeChange));
  sources.set("typing", listen("typing", takeTyping));
  draw();
  beat(false);
}

function takeChange({ type, id, row, range }) {
  if (type === "ovid.missed") return open(room.limit);
  if (type === "row" && id >= room.first) room.rows.set(id, row);
  // Only the retention deletes rows, and always the oldest.
  for (const each of room.rows.keys()) if (each <= range?.lte) room.rows.delete(each);
  draw();
}

function takeTyping({ type, user }) {
  if (type !== "typing" || user === me) return;
  $("typing").textContent = `${user} is typing`;
  setTimeout(() => $("typing").textContent = "", 2500);
}

/** Follows the tokens of an answer while it streams. */
function draftOf(id, isStreaming) {
  const { sources, drafts } = room;
  if (isStreaming === sources.has(id)) return drafts.get(id)?.text ?? "";
  sources.get(id)?.close();
  sources.delete(id);
  drafts.delete(id);
  if (!isStreaming) return "";
  sources.set(
    id,
    listen(`tokens/${id}`, ({ event }) => {
      const attempt = event?.["ovid.attempt"].id;
      const before = drafts.get(id)?.attempt === attempt ? drafts.get(id)?.text ?? "" : "";
      drafts.set(id, { attempt, text: before + (event?.text ?? "") });
      draw();
    }),
  );
  return "";
}

function itemOf([id, { author, text, parent, isEdited, reactions, assist }]) {
  const className = parent === undefined ? "" : "reply";
  const draft = draftOf(id, assist?.phase === "streaming");
  if (author === undefined) return make("li", "(deleted)", { className });
  const shown = assist?.phase === "streaming" ? `${draft}…` : text;
  const item = make("li", `${author}: ${shown}${isEdited ? " (edited)" : ""}`, { className });
  const offer = (label, onclick) => item.append(make("button", label, { onclick }));
  const isOn = !reactions.some(({ user }) => user === me);
  offer(`+1 (${reactions.length})`, () => act("react", { id, emoji: "+1", isOn }));
  offer("reply", () => send("post", { parent: parent ?? id }, prompt("Your reply")));
  if (author === me) offer("edit", () => send("edit", { id }, prompt("The new text", text)));
  if (author === me) offer("delete", () => act("remove", { id }));
  if (assist?.phase === "approval" && assist.asker === me) {
    offer("approve", () => act("decide", { id, turn: assist.turn, approve: true }));
    offer("decline", () => act("decide", { id, turn: assist.turn, approve: false }));
  }
  return item;
}

function draw() {
  const threadOf = ([id, { parent }]) => parent ?? id;
  const all = [...room.rows].sort((a, b) => threadOf(a) - threadOf(b) || a[0] - b[0]);
  $("messages").replaceChildren(...all.map(itemOf));
  const id = Math.max(0, ...room.rows.keys());
  if (id > (room.read ?? 0)) act("read", { id: room.read = id }).then(drawSidebar);
}

async function drawSidebar() {
  const { user, channels = [] } = await call("/api/sidebar") ?? {};
  $("me").textContent = me = user;
  $("join").hidden = $("find").hidden = user === undefined;
  if (user !== undefined) $("enter").textContent = "Invite";
  $("channels").replaceChildren(...channels.map(({ channel, unread, mentions }) => {
    const name = channel.split("/")[1];
    return make("a", `#${name}: ${unread} unread, ${mentions} for you`, { href: `#${name}` });
  }));
  return channels;
}

async function beat(isTyping) {
  if (isTyping && Date.now() - room.typedAt < 2000) return;
  if (isTyping) room.typedAt = Date.now();
  $("online").textContent = `Online: ${(await act("beat", { isTyping }))?.online.join(", ")}`;
}

const send = (what, fields, text) => text && act(what, { ...fields, text });

function onSubmit(id, then) {
  $(id).onsubmit = (event) => {
    event.preventDefault();
    $("problem").textContent = "";
    then(Object.fromEntries(new FormData($(id))));
    $(id).reset();
  };
}

async function join(name) {
  if (!await call(`/api/c/${encodeURIComponent(name)}/join`, {})) return;
  history.pushState(null, "", `#${name}`);
  await Promise.all([drawSidebar(), open()]);
}

onSubmit("say", () => send("post", {}, $("text").value));
onSubmit("join", ({ name }) => join(name));
onSubmit("find", async ({ q }) => {
  const hits = await call(`/api/search?${new URLSearchParams({ q })}`) ?? [];
  $("hits").replaceChildren(...hits.map(({ key, row }) => make("p", `${key}: ${row.text}`)));
});
onSubmit("register", async (fields) => {
  const { link } = await call(me ? "/api/invite" : "/found", fields) ?? {};
  if (link && me) $("link").textContent = location.origin + link;
  else if (link) location.href = link;
});
$("text").oninput = () => beat(true);
$("older").onclick = () => open(room.limit + 50);
addEventListener("hashchange", () => open());

const joined = await drawSidebar();
if (me !== undefined) {
  await (joined.length === 0 ? join("general") : open());
  setInterval(() => Promise.all([drawSidebar(), beat(false)]), 10_000);
}
