import { describe, expect, it } from "vitest";
import { httpAddress, originForm, pathOf } from "../../src/live/http-message.ts";

describe("the address of an HTTP server", () => {
  it.each([
    ["localhost:8000", "http://localhost:8000/"],
    [" web-1.shop_net:8080 ", "http://web-1.shop_net:8080/"],
    [":8081", "http://localhost:8081/"],
    ["127.0.0.1:80", "http://127.0.0.1/"],
    ["[::1]:8000", "http://[::1]:8000/"],
    ["http://127.0.0.1:8000", "http://127.0.0.1:8000/"],
    ["HTTPS://shop.example/", "https://shop.example/"],
  ])("reads %s", (text, expected) => {
    expect(httpAddress(text).href).toBe(expected);
  });

  it.each([
    "",
    "8000",
    "localhost",
    "localhost:",
    "localhost:99999",
    "localhost:0",
    "ftp://host:21",
    "unix:/run/app.sock",
  ])("refuses %j", (text) => {
    expect(() => httpAddress(text)).toThrow(/is not the address of an HTTP server; expected a host and a port/);
  });

  it("refuses a path, which nobody would ask for", () => {
    expect(() => httpAddress("http://localhost:8000/app")).toThrow(
      "has a path, but the proxy keeps the path of each request",
    );
  });
});

describe("the path of a request", () => {
  it.each([
    ["/a/b?x=1", "/a/b"],
    ["http://shop.example/a?x", "/a"],
    ["http://shop.example?x=1", "/"],
    ["*", "*"],
  ])("of %s is %s", (url, path) => {
    expect(pathOf(url)).toBe(path);
  });

  it("is sent on with its query, without scheme and host", () => {
    expect(["http://shop.example/a?x=1", "http://shop.example?x=1", "/b//c?http://d/e", "*"].map(originForm)).toEqual([
      "/a?x=1",
      "/?x=1",
      "/b//c?http://d/e",
      "*",
    ]);
  });
});
