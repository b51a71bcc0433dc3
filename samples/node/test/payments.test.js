import assert from "node:assert/strict";
import { after, beforeEach, test } from "node:test";
import { book } from "../payments.js";
import { startKit } from "./kit.js";

const kit = await startKit("--topic", "payments");
beforeEach(() => kit.call("POST", "/clear"));
after(() => kit.stop());

test("the bug: a lost response books a payment twice", async () => {
  await kit.call("POST", "/faults", { api: "PRODUCE", action: "lose-response", first: 1 });

  await book(kit.servers, "rent", { idempotent: false });

  assert.deepEqual(await kit.values("payments"), ["rent", "rent"]);
});

test("the corrected application books it once", async () => {
  const fault = await kit.call("POST", "/faults", { api: "PRODUCE", action: "lose-response", first: 1 });

  await book(kit.servers, "rent", { idempotent: true });

  assert.deepEqual(await kit.values("payments"), ["rent"]);
  assert.equal((await kit.call("GET", `/faults/${fault.id}`)).hits, 1);
});
