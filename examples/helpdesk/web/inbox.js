// The inbox page. Users' text enters it only as text nodes, and never as HTML.

const REFRESH_MS = 3000;

const $ = (id) => document.getElementById(id);
const timeOf = (ms) => new Date(ms).toLocaleString([], { dateStyle: "medium", timeStyle: "short" });
const factsOf = ({ priority, status, tags, updatedAt }) =>
  [["normal", "high", "urgent"][priority - 1], status, ...tags, timeOf(updatedAt)].join(" · ");

/** The cursor of each page up to the chosen one. The first page has none. */
let cursors = [];
/** The key of the ticket that was chosen last, and of the one that is shown. */
let chosen, shown;
let repliesSeen = 0;
/** The last of the refreshes, which run in turn so that a slow answer cannot replace a newer one. */
let refreshed = Promise.resolve();

function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

/** A refresh changes only what differs, so that the selection and the focus stay. */
function setText(id, text) {
  if ($(id).textContent !== text) $(id).textContent = text;
}

/** Like `setText`, for the children of a list. */
function fill(parent, children) {
  const { id } = document.activeElement;
  children.forEach((child, at) => {
    const old = parent.children[at];
    if (old === undefined) parent.append(child);
    else if (!old.isEqualNode(child)) old.replaceWith(child);
  });
  while (parent.children.length > children.length) parent.lastChild.remove();
  if (id && document.activeElement.id !== id) ($(id) ?? parent).focus({ preventScroll: true });
}

/** Throws an error whose message is for the user. Its `cause` is the HTTP status, if any. */
async function call(method, path, body, key = crypto.randomUUID()) {
  const headers = { "Authorization": `Bearer ${location.hash.slice(1)}`, "Idempotency-Key": key };
  const options = {
    method,
    headers,
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(30_000),
  };
  const response = await fetch(`api/${path}`, options).catch(() => undefined);
  if (response?.status === 401) throw new Error("Open the address that the server has printed");
  const answer = await response?.json().catch(() => undefined);
  if (answer !== undefined && response.ok) return answer;
  throw new Error(answer?.error || "The server does not answer", { cause: response?.status });
}

const refresh = () => refreshed = refreshed.then(load);

async function load() {
  const path = cursors;
  const key = chosen;
  const query = new URLSearchParams([...new FormData($("filters"))].filter(([, value]) => value));
  if (path.length > 0) query.set("after", path.at(-1));
  const [list, ticket] = await Promise.allSettled([
    call("GET", `tickets?${query}`),
    key && call("GET", `tickets/${key}`),
  ]);
  setText("outage", (list.reason ?? ticket.reason)?.message ?? "");
  if (ticket.value) showTicket(key, ticket.value);
  if (list.value) showList(list.value, path);
}

function showList({ entities, next, counts }, path) {
  for (const tab of $("tabs").children) {
    const status = tab.control.value;
    const own = counts.filter(({ value }) => status ? value === status : value !== "solved");
    tab.querySelector("b").textContent = own.reduce((sum, { count }) => sum + count, 0);
  }
  const rowOf = ({ key, index }) => {
    const properties = {
      id: `open-${key}`,
      ariaCurrent: key === shown,
      onclick: () => choose(key),
    };
    const facts = element("small", {}, factsOf(index));
    return element("li", {}, element("button", properties, index.subject || "(no subject)", facts));
  };
  fill($("tickets"), entities.map(rowOf));
  Object.assign($("previous"), {
    disabled: path.length === 0,
    onclick: () => turn(path.slice(0, -1)),
  });
  Object.assign($("next"), { disabled: next === undefined, onclick: () => turn([...path, next]) });
}

function showTicket(key, ticket) {
  if (key !== shown) {
    shown = key;
    $("draft").value = readDraft(key).text;
    $("error").textContent = "";
    $("ticket").scrollTop = 0;
  }
  repliesSeen = ticket.replies;
  $("ticket").hidden = false;
  setText("subject", ticket.senders.find(({ subject }) => subject)?.subject ?? "(no subject)");
  setText("facts", factsOf(ticket));
  const mailOf = ({ from, sentAt, text }) => {
    const isReply = from === undefined && text !== undefined;
    const author = isReply ? "Support" : from ?? "(erased)";
    const header = element("small", {}, `${author} · ${timeOf(sentAt)}`);
    return element(
      "li",
      { className: isReply ? "reply" : "" },
      header,
      element("p", {}, text ?? ""),
    );
  };
  fill($("mails"), ticket.mails.map(mailOf));
  const isOffered = ticket.suggestion !== undefined;
  if (!isOffered && $("suggestion").contains(document.activeElement)) $("draft").focus();
  $("suggestion").hidden = !isOffered;
  setText("suggested", ticket.suggestion ?? "");
}

async function choose(key) {
  chosen = key;
  await refresh();
  $("subject").focus({ preventScroll: true });
  $("ticket").scrollIntoView({ block: "nearest" });
}

async function turn(path) {
  cursors = path;
  await refresh();
  $("tickets").querySelector("button")?.focus();
}

const readDraft = (key) => JSON.parse(sessionStorage.getItem(key)) ?? { text: "" };

/** Each version of a draft has its own idempotency key, so that a retry sends it only once. */
function saveDraft() {
  const draft = { text: $("draft").value, repliesSeen, idempotencyKey: crypto.randomUUID() };
  sessionStorage.setItem(shown, JSON.stringify(draft));
}

async function sendDraft(key) {
  const { idempotencyKey, ...reply } = readDraft(key);
  await call("POST", `tickets/${key}/replies`, reply, idempotencyKey);
  // The user may have typed on meanwhile.
  if (readDraft(key).idempotencyKey !== idempotencyKey) return;
  sessionStorage.removeItem(key);
  if (key === shown) $("reply").reset();
}

/** Makes an event handler that changes the shown ticket, and then shows the change or the error. */
const changing = (change) => async (event) => {
  event.preventDefault();
  if ((event.submitter ?? event.target).ariaDisabled) return;
  const key = shown;
  // With `disabled`, a button would lose the focus.
  const buttons = $("ticket").querySelectorAll("button");
  for (const button of buttons) button.ariaDisabled = true;
  const [{ reason: error }] = await Promise.allSettled([change(key)]);
  if (error) chosen = key;
  // A list has every acknowledged write, so the change shows at once.
  await refresh();
  for (const button of buttons) button.ariaDisabled = null;
  $("error").textContent = error?.message ?? "";
  $("error").scrollIntoView({ block: "nearest" });
  // The user now sees the colleague's reply, and may send the draft all the same.
  if (error?.cause === 409) saveDraft();
};

const deciding = (approve) =>
  changing((key) => call("POST", `tickets/${key}/decision`, { approve }));
$("approve").onclick = deciding(true);
$("reject").onclick = deciding(false);
$("solve").onclick = changing((key) => call("PATCH", `tickets/${key}`, { status: "solved" }));
$("reply").onsubmit = changing(sendDraft);
$("draft").oninput = saveDraft;
$("filters").onsubmit = (event) => event.preventDefault();
$("filters").oninput = () => {
  cursors = [];
  refresh();
};
// Another token means another tenant.
addEventListener("hashchange", () => location.reload());

async function poll() {
  if (!document.hidden) await refresh();
  setTimeout(poll, REFRESH_MS);
}
await poll();
