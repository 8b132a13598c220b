// A fan-out to children: each book is a run of its own.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import book from "./book.ts";

export default defineWorkflow({
  type: "shelf",
  fromClients: ["start", "status", "result", "cancel"],
  input: z.array(book.input).max(1000),
  output: z.array(book.output),
  children: { books: book },
  *run(flow, books) {
    return yield* flow.all(books.map((each) => flow.child("books", each)));
  },
});
