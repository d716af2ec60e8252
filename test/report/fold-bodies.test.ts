import { expect, it } from "vitest";
import { describeBytes } from "../../src/report/model/fold-bodies.ts";

const HEAD = "HTTP/1.1 200 OK\r\nDate: today";
const CHUNKED = `${HEAD}\r\nTransfer-Encoding: chunked`;

it.each([
  ["JSON", `${HEAD}\r\n\r\n{"a":1}`, { json: { a: 1 }, headers: HEAD }],
  ["JSON in chunks", `${CHUNKED}\r\n\r\n4\r\n{"a"\r\n3\r\n:1}\r\n0\r\n\r\n`, { json: { a: 1 }, headers: CHUNKED }],
  ["a chunk of a later segment", `7\r\n{"a":1}\r\n0\r\n\r\n`, { json: { a: 1 } }],
  ["a chunk whose end comes later", `${CHUNKED}\r\n\r\n7\r\n{"a":1}\r\n`, { json: { a: 1 }, headers: CHUNKED }],
  ["text", `${CHUNKED}\r\n\r\n4\r\nbeef\r\n0\r\n\r\n`, { data: "beef", headers: CHUNKED }],
  ["a part of JSON", `${HEAD}\r\n\r\n{"a":`, { data: '{"a":', headers: HEAD }],
  ["no body", `${HEAD}\r\n\r\n`, { data: `${HEAD}\r\n\r\n` }],
  ["another protocol", "$2\r\n12\r\n", { data: "$2\r\n12\r\n" }],
])("shows the body of a segment before its headers: %s", (_, bytes, expected) => {
  expect(describeBytes(bytes, (text) => text)).toEqual(expected);
});
