// The routes of examples/conduit on three real boxes. Each step builds on the data of those before it.

import { assert, assertEquals, assertMatch, assertObjectMatch } from "@std/assert";
import { startGrid, type TestGrid } from "../../../box/mod.ts";
import { createApp } from "../../../examples/conduit/app.ts";
import { Store } from "../../../examples/conduit/store.ts";
import { eventually } from "../../eventually.ts";
import { projectPath, Running, Workspace } from "../shared/support.ts";

const times = <T>(length: number, act: (n: number) => Promise<T>) =>
  Promise.all(Array.from({ length }, (_, n) => act(n)));

const text = { title: "Title", description: "About", body: "Text", tagList: [] };

/** The web application, with the tokens of its users and a count of its calls to the agents. */
class Site {
  calls = 0;
  readonly store: Store;
  readonly #app: ReturnType<typeof createApp>;
  readonly #tokens = new Map([["forger", "a.b.c"]]);

  constructor(readonly grid: TestGrid) {
    const counted = <T extends object>(client: T) =>
      new Proxy(client, {
        get: (_, method) => (...args: unknown[]) => {
          this.calls++;
          return Reflect.apply(Reflect.get(client, method) as () => unknown, client, args);
        },
      });
    const options = { deadlineMs: 60_000 };
    this.store = new Store(
      counted(grid.client("users", options)),
      counted(grid.client("articles", options)),
    );
    this.#app = createApp(this.store, "a secret for the tests of Conduit");
  }

  /** Sends a request such as "ann GET /user". An unknown user sends no token. */
  async send(line: string, body?: object) {
    const [user = "", method = "", path] = line.split(" ");
    const token = this.#tokens.get(user);
    const headers = token ? { Authorization: `Token ${token}` } : {};
    const init = { method, headers, ...body && { body: JSON.stringify(body) } };
    const response = await this.#app.request(`/api${path}`, init);
    return { status: response.status, ...JSON.parse(await response.text() || "{}") };
  }

  async refuses(expected: string, line: string, body?: object) {
    const { status, errors = {} } = await this.send(line, body);
    assertEquals(`${status} ${Object.keys(errors)}`, expected, line);
  }

  async register(username: string, email = `${username}@example.com`): Promise<number> {
    const answer = await this.send("- POST /users", { user: { username, email, password: "p" } });
    if (answer.user) this.#tokens.set(username, answer.user.token);
    return answer.status;
  }

  async publish(user: string, title: string, tagList: string[] = []) {
    const article = { ...text, title, tagList };
    return (await this.send(`${user} POST /articles`, { article })).article;
  }
}

async function accounts(site: Site) {
  for (const name of ["ann", "bob", "cy"]) assertEquals(await site.register(name), 201);
  assertEquals(await site.register("dee", "ANN@example.com"), 409);
  await site.refuses("409 username", "bob PUT /user", { user: { username: "ann", bio: "Lost" } });
  const user = { email: "new@example.com", password: "new" };
  await site.send("bob PUT /user", { user });
  assertEquals(await site.register("dee", "bob@example.com"), 201);
  assertEquals((await site.send("- POST /users/login", { user })).user.username, "bob");
  assertObjectMatch((await site.send("bob GET /user")).user, { email: user.email, bio: null });
  await site.refuses("401 credentials", "- POST /users/login", {
    user: { ...user, password: "p" },
  });
  for (const name of ["-", "forger"]) await site.refuses("401 token", `${name} GET /user`);
  await site.refuses("422 body", "- POST /users");
  await site.refuses("404 profile", "- GET /profiles/unknown");
  for (const method of ["POST", "DELETE"]) {
    const profile = { username: "ann", bio: null, image: null, following: method === "POST" };
    assertEquals((await site.send(`bob ${method} /profiles/ann/follow`)).profile, profile);
    assertEquals((await site.send("bob GET /profiles/ann")).profile, profile);
  }
}

async function pages(site: Site) {
  const all = [];
  await site.send("cy POST /profiles/ann/follow");
  for (let n = 0; n < 24; n++) {
    const [username, favorited] = [n % 2 ? "ann" : "bob", n % 5 > 0];
    const tagList = n % 3 ? ["all", "tea"] : ["all"];
    const { body: _, ...article } = await site.publish(username, `Number ${n}`, tagList);
    if (favorited) await times(2, () => site.send(`cy POST /articles/number-${n}/favorite`));
    const author = { username, bio: null, image: null, following: username === "ann" };
    all.unshift({ ...article, tagList, author, favorited, favoritesCount: Number(favorited) });
  }
  const check = async (path: string, callsMax: number, found: object[]) => {
    site.calls = 0;
    const expected = { status: 200, articles: found.slice(2, 22), articlesCount: found.length };
    assertEquals(await site.send(`cy GET ${path}offset=2`), expected, path);
    assert(site.calls > 0 && site.calls <= callsMax, `${path} takes ${site.calls} calls`);
  };
  await check("/articles/feed?", 4, all.filter(({ author }) => author.following));
  for (const tag of ["", "tea", "unknown"]) {
    for (const author of ["", "ann", "unknown"]) {
      for (const fan of ["", "cy", "unknown"]) {
        const found = all.filter((each) => !tag || each.tagList.includes(tag))
          .filter((each) => !author || each.author.username === author)
          .filter((each) => !fan || (fan === "cy" && each.favorited));
        await check(`/articles?tag=${tag}&author=${author}&favorited=${fan}&`, 5, found);
      }
    }
  }
  assertEquals((await site.send("ann GET /articles/feed")).articles, []);
  assertEquals((await site.send("- GET /tags")).tags, ["all", "tea"]);
  await site.send("ann DELETE /articles/number-23");
  await check("/articles?", 4, all.slice(1));
}

async function articles(site: Site) {
  assertEquals((await site.publish("ann", "Tea!")).slug, "tea");
  assertMatch((await site.publish("bob", "Tea?")).slug, /^tea-\w{8}$/);
  for (const title of ["Feed", "?", "Чай"]) {
    const article = await site.publish("ann", title);
    assertEquals((await site.send(`- GET /articles/${article.slug}`)).article, article);
  }
  await site.refuses("403 article", "bob PUT /articles/tea", { article: text });
  await site.refuses("403 article", "bob DELETE /articles/tea");
  await site.send("ann PUT /articles/tea", { article: { body: "New" } });
  const { article } = await site.send("ann PUT /articles/tea", { article: { title: "Mate" } });
  assertObjectMatch(article, { slug: "mate", description: "About", body: "New" });
  await site.refuses("404 article", "- GET /articles/tea");

  const path = "/articles/mate/comments";
  const add = async (body: string) =>
    (await site.send(`bob POST ${path}`, { comment: { body } })).comment;
  const [first, second] = [await add("First"), await add("Second")];
  assertObjectMatch(first, { body: "First", author: { username: "bob" } });
  assertEquals((await site.send(`- GET ${path}`)).comments, [second, first]);
  await site.refuses("403 comment", `ann DELETE ${path}/${first.id}`);
  await site.refuses("404 comment", `bob DELETE /articles/number-1/comments/${first.id}`);
  await site.send(`bob DELETE ${path}/${first.id}`);
  assertEquals((await site.send(`- GET ${path}`)).comments, [second]);
}

async function popularity(site: Site) {
  const { id: article = "", author = "" } = await site.store.article({ slug: "mate" }) ?? {};
  await times(1100, (n) => site.store.favorite(`fan${n}`, article, true));
  await times(
    1100,
    () =>
      site.store.articles.ask({ type: "addComment", article, comment: { author, body: "Yes" } }),
  );
  for (const [method, favoritesCount] of [["POST", 1101], ["DELETE", 1100]]) {
    const { article } = await site.send(`bob ${method} /articles/mate/favorite`);
    assertObjectMatch(article, { favoritesCount, favorited: method === "POST" });
  }
  assertEquals((await site.send("- GET /articles/mate/comments")).comments.length, 1000);
  assertEquals((await site.send("- GET /articles/mate/comments?offset=1000")).comments.length, 101);
  assertEquals(await site.send("ann DELETE /articles/mate"), { status: 204 });
  assertEquals(await site.store.articles.count({ rows: "comments" }), 0);
}

async function limits(site: Site) {
  const { users, articles } = site.store;
  const user = (await site.store.account({ username: "dee" }))?.id ?? "";
  await times(1000, async (n) => {
    const id = `${n}`;
    await articles.ask({ type: "publish", article: id, draft: { ...text, slug: id, author: id } });
    await users.ask({ type: "follow", user, author: id, isOn: true });
    await users.ask({ type: "favorite", user, article: id, isOn: true });
  });
  await site.refuses("422 following", "dee POST /profiles/ann/follow");
  await site.refuses("422 favorites", "dee POST /articles/number-1/favorite");
  assertEquals((await site.send("dee GET /articles/feed")).articlesCount, 1000);
  await articles.ask({ type: "remove", article: "7" });
  assertEquals((await site.send("dee POST /articles/number-1/favorite")).status, 200);
  assertEquals((await site.send("- GET /articles?favorited=dee")).articlesCount, 1000);
  assertEquals((await site.send("- GET /articles?offset=10000")).articles, []);
  await site.refuses("422 offset", "- GET /articles?offset=10001");
  await site.refuses("422 limit", "- GET /articles?limit=101");
  await site.refuses("422 tag", `- GET /articles?tag=${"a".repeat(2000)}`);
  await site.refuses("413 body", "ann POST /articles", { article: "a".repeat(250_000) });
}

async function races(site: Site) {
  for (const [round, box] of site.grid.boxes.entries()) {
    const rivals = Array.from(
      { length: 8 },
      (_, n) => site.register(`rival${round}${n}`, `wanted${round}@example.com`),
    );
    await Promise.race(rivals);
    await site.grid.kill(box);
    assertEquals((await Promise.all(rivals)).sort(), [201, ...Array(7).fill(409)]);
    await site.grid.restart(box);
  }
}

Deno.test("examples/conduit serves the API of RealWorld", async (t) => {
  await using grid = await startGrid(projectPath("examples", "conduit", "grid.json"));
  const site = new Site(grid);
  await t.step("names are unique, and free again after a change", () => accounts(site));
  await t.step("a page with any filters takes at most 5 calls, and a feed 4", () => pages(site));
  await t.step("only their authors change articles and comments", () => articles(site));
  await t.step("an article takes over 1,000 favorites and comments", () => popularity(site));
  await t.step("a request beyond a limit is refused", () => limits(site));
  await t.step("one rival gets an email, whichever box is killed", () => races(site));
});

Deno.test("examples/conduit answers as its README says", async () => {
  using workspace = new Workspace().copy("examples", "conduit");
  await using boxes = new Running(["box", workspace.file("grid.json"), "--new"]);
  await boxes.up();
  await using server = Running.program(workspace.file("main.ts"), ["0"]);
  const port = await eventually(
    "it listens",
    () => /:(\d+)\//.exec(server.stdout + server.stderr)?.[1],
  );
  const page = Deno.readTextFileSync(workspace.file("README.md"));
  const calls = [...page.matchAll(/^\$ (curl .*)\n(.*)/gm)];
  assertEquals(calls.length, 3);
  for (const [, command = "", expected] of calls) {
    const args = ["-c", `${command.replace(/:\d+/, `:${port}`)} --noproxy '*'`];
    const { stdout } = await new Deno.Command("sh", { args }).output();
    assertEquals(new TextDecoder().decode(stdout).replace(/(?<="token":")[^"]+/, "…"), expected);
  }
});
