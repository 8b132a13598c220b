// Conduit's web application. It keeps no state, so any number of copies can serve one grid.

import { Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import { cors } from "hono/cors";
import { articleRoutes } from "./article_routes.ts";
import { answerError, type Env, refuse } from "./http.ts";
import type { Store } from "./store.ts";
import { authenticate, userRoutes } from "./user_routes.ts";

/** @param secret Signs the tokens of users. */
export function createApp(store: Store, secret: string): Hono<Env> {
  const app = new Hono<Env>();
  app.use(cors());
  app.use(bodyLimit({ maxSize: 250_000, onError: () => refuse(413, "body", "is over 250 kB") }));
  app.use((c, next) => {
    c.set("store", store);
    c.set("secret", secret);
    return authenticate(c, next);
  });
  return app.route("/api", userRoutes).route("/api", articleRoutes).onError(answerError);
}
