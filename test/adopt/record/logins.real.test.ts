// The tap changes Node.js itself, so it runs in a process of its own.
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

const DRIVER = String.raw`import crypto from "node:crypto";
import net from "node:net";
import { tapLogins } from "./dist/adopt/record/tap/logins.js";
tapLogins(({ login }) => login && console.log(login.password));
const server = net.createServer((socket) => socket.resume()).listen(0, "127.0.0.1", () => {
  const socket = net.connect(server.address().port, "127.0.0.1").on("close", () => server.close());
  socket.write("\0\0\0\x12\0\x03\0\0user\0ann\0\0");
  const salted = crypto.createHmac("sha256", "s3cret").update(Buffer.from("salt\0\0\0\x01")).digest();
  crypto.createHmac("sha256", salted).update("Client Key").digest();
  socket.write("p\0\0\0\x0ac=biws");
  socket.write("Q\0\0\0\x05\0");
  socket.end();
});`;

it("learns the password of a driver that computes PBKDF2 itself", () => {
  expect(execFileSync(process.execPath, ["--input-type=module", "-e", DRIVER], { encoding: "utf8" })).toBe("s3cret\n");
});
