// The inbox page. Users' text enters it only as text nodes, and never as HTML.

const $ = (id) => document.getElementById(id);
const timeOf = (ms) => new Date(ms).toLocaleString([], { dateStyle: "medium", timeStyle: "short" });
const factsOf = ({ priority, status, tags, updatedAt }) =>
  [["normal", "high", "urgent"][priority - 1], status, ...tags, timeOf(updatedAt)].join(" · ");

/** The cursor of each page up to the one that is shown. The first page has none. */
let cursors = [];
/** Counts the calls of `showList`, so that a slow answer cannot replace a newer one. */
let listings = 0;
/** The key of the ticket that was chosen last. */
let chosen;
/** Names the draft, so that a second click or a retry sends it only once. */
let draftKey;

function element(tag, properties, ...children) {
  const node = Object.assign(document.createElement(tag), properties);
  node.append(...children);
  return node;
}

async function call(method, path, body, key = crypto.randomUUID()) {
  const headers = { "Authorization": `Bearer ${location.hash.slice(1)}`, "Idempotency-Key": key };
  const response = await fetch(`api/${path}`, { method, headers, body: JSON.stringify(body) });
  if (response.status === 401) throw new Error("Open the address that the server has printed");
  const answer = await response.json();
  if (!response.ok) throw new Error(answer.error);
  return answer;
}

/** Makes an event handler that shows the error of `action`, if it has one. */
const reporting = (action) => async (event) => {
  if (event?.type === "submit") event.preventDefault();
  $("error").hidden = true;
  try {
    await action();
  } catch (error) {
    Object.assign($("error"), { hidden: false, textContent: error.message });
  }
};

async function showList(wanted) {
  const query = new URLSearchParams([...new FormData($("filters"))].filter(([, value]) => value));
  if (wanted.length > 0) query.set("after", wanted.at(-1));
  const listing = ++listings;
  const { entities, next, counts } = await call("GET", `tickets?${query}`);
  if (listing !== listings) return;
  cursors = wanted;
  for (const tab of $("tabs").children) {
    const status = tab.control.value;
    const own = counts.filter(({ value }) => status ? value === status : value !== "solved");
    tab.querySelector("b").textContent = own.reduce((sum, { count }) => sum + count, 0);
  }
  $("tickets").replaceChildren(...entities.map(({ key, index }) => {
    const onclick = reporting(() => showTicket(chosen = key));
    const facts = element("small", {}, factsOf(index));
    return element(
      "li",
      {},
      element("button", { onclick }, index.subject ?? "(no subject)", facts),
    );
  }));
  $("previous").disabled = cursors.length === 0;
  $("previous").onclick = reporting(() => showList(cursors.slice(0, -1)));
  $("next").disabled = next === undefined;
  $("next").onclick = reporting(() => showList([...cursors, next]));
}

async function showTicket(key) {
  const ticket = await call("GET", `tickets/${key}`);
  if (key !== chosen) return;
  if (key !== $("ticket").dataset.key) $("reply").reset();
  $("ticket").dataset.key = key;
  $("ticket").hidden = false;
  $("subject").textContent = ticket.mails.find(({ subject }) => subject)?.subject ?? "(no subject)";
  $("facts").textContent = factsOf(ticket);
  $("mails").replaceChildren(...ticket.mails.map(({ from, sentAt, text }) => {
    const isReply = from === undefined && text !== undefined;
    const header = element(
      "small",
      {},
      `${isReply ? "Support" : from ?? "(erased)"} · ${timeOf(sentAt)}`,
    );
    return element(
      "li",
      { className: isReply ? "reply" : "" },
      header,
      element("p", {}, text ?? ""),
    );
  }));
  $("suggestion").hidden = ticket.suggestion === undefined;
  $("suggested").textContent = ticket.suggestion ?? "";
}

/** Changes the ticket that is shown. A list has every acknowledged write, so the page shows the change at once. */
async function change(method, path, body, idempotencyKey) {
  const { key } = $("ticket").dataset;
  await call(method, `tickets/${key}${path}`, body, idempotencyKey);
  await Promise.all([showTicket(key), showList(cursors)]);
}

$("filters").oninput = $("filters").onsubmit = reporting(() => showList([]));
$("solve").onclick = reporting(() => change("PATCH", "", { status: "solved" }));
$("approve").onclick = reporting(() => change("POST", "/decision", { approve: true }));
$("reject").onclick = reporting(() => change("POST", "/decision", { approve: false }));
$("draft").oninput = () => draftKey = crypto.randomUUID();
$("reply").onsubmit = reporting(async () => {
  const sent = draftKey;
  await change("POST", "/replies", { text: $("draft").value }, sent);
  if (draftKey === sent) $("reply").reset();
});
// Another token means another tenant.
addEventListener("hashchange", () => location.reload());
await reporting(() => showList([]))();
