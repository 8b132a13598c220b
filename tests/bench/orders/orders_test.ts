import { assertRejects } from "@std/assert";
import { Orders } from "./orders.ts";

Deno.test("the check of answers catches a shop that loses an acknowledged update", async () => {
  const stored = new Map();
  const forgetful = {
    create: (order, contents) => Promise.resolve(stored.set(order, contents) && 1),
    update: () => Promise.resolve(2),
    read: (order) => Promise.resolve({ ...stored.get(order), revision: 1 }),
  };
  const orders = new Orders(forgetful, 1);
  const forAll = async (call) => {
    for (let number = 0; number < orders.count; number++) await call(number);
  };
  await forAll((number) => orders.create(number));
  await forAll((number) => orders.readOne(number));
  await orders.update();
  await assertRejects(() => forAll((number) => orders.readOne(number)), Error, "Wrong revision");
});
