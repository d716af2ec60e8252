import assert from "node:assert/strict";
import { after, beforeEach, test } from "node:test";
import request from "supertest";
import { app, db } from "../app.js";

beforeEach(() => db.query("TRUNCATE customers, coupons"));
after(() => db.end());

async function signUp(name) {
  const { body } = await request(app).post("/customers").send({ name }).expect(201);
  return { Authorization: `Bearer ${body.token}` };
}

test("a coupon gives its credit once", async () => {
  await db.query("INSERT INTO coupons (code, amount) VALUES ($1, $2)", ["WELCOME", 10]);
  const ann = await signUp("Ann");
  await request(app).post("/coupons/WELCOME/redeem").set(ann).expect(200);
  await request(app).post("/coupons/WELCOME/redeem").set(ann).expect(409);
  const { body } = await request(app).get("/me").set(ann).expect(200);
  assert.equal(body.credit, 10);
});

test("a name is taken once", async () => {
  await signUp("Bob");
  await request(app).post("/customers").send({ name: "Bob" }).expect(409);
});
