import { expect, it } from "vitest";
import { createMailNode } from "../../../src/adopt/record/mail-node.ts";

it.each([
  [{ SMTP_HOST: "Smtp.Example.com", SMTP_PORT: "587" }, ["smtp.example.com"], [587]],
  [{ MAIL_URL: "smtp://me:pw@relay:2526" }, ["relay"], [2_526]],
  [{ EMAIL_HOST: "db", EMAIL_PORT: "25" }, undefined, [25]],
  [{ MAIL_HOST: "<your host>", MAIL_PORT: "YourPort" }, undefined, [25, 465, 587, 1_025, 2_525]],
])("has an inbox for %j, although the tests sent no mail", (variables, aliases, port) => {
  expect(createMailNode([], variables, ["db"])?.node).toEqual({
    name: "mail",
    program: "smtp-stub",
    aliases,
    config: { port },
  });
});

it("has none for an empty host, or for an HTTP API", () => {
  expect(createMailNode([], { SMTP_HOST: "", SMTP_PORT: "25", MAILGUN_HOST: "api.example.com" }, [])).toBeUndefined();
});
