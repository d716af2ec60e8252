import { expect, it } from "vitest";
import { maskIds } from "../../../src/trace/calls/call.ts";

it.each([
  ["/v2/orders/17/pay", "/v2/orders/*/pay"],
  ["GET /users/ab3cd", "GET /users/*"],
  ["lock:7:v12:v1x:xv1", "lock:*:v12:*:*"],
  ["/health", "/health"],
])("masks the ids of %s", (text, masked) => {
  expect(maskIds(text)).toBe(masked);
});
