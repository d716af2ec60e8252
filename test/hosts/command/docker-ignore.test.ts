// The cases follow ".dockerignore files" in Docker's manual on the build context.
import { expect, it } from "vitest";
import { DockerIgnore } from "../../../src/hosts/command/docker-ignore.ts";

it.each([
  ["local.py", ["local.py"], ["shop/local.py", "localxpy"]],
  ["# a\n/foo/bar/\r\n", ["foo/bar", "foo/bar/a"], ["# a", "foo/barn"]],
  ["*/temp*", ["dir/temporary.txt", "dir/temp/a"], ["temp", "a/b/temp"]],
  ["temp?\n[a-c].py", ["tempa", "b.py"], ["temp", "d.py"]],
  ["**/*.go", ["a.go", "a/b/c.go"], ["a.gox"]],
  ["logs/**", ["logs/a", "logs/a/b"], ["logs"]],
  ["*.md\n!README*.md\nREADME-secret.md", ["a.md", "README-secret.md"], ["README.md"]],
  ["*\n!src/main.py", ["a", "src/other.py"], ["src/main.py"]],
])("%j leaves out %j, and keeps %j", (text, ignored, kept) => {
  const patterns = new DockerIgnore(text);
  expect([...ignored, ...kept].filter((path) => patterns.ignores(path))).toEqual(ignored);
});
