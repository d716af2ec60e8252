import { describe, expect, it } from "vitest";
import { WriteFence } from "../../src/components/write-fence/write-fence.ts";
import type { Disk } from "../../src/ports/disk.ts";
import { FenceFailedError } from "../../src/ports/errors.ts";
import type { NodeEnv } from "../../src/ports/node.ts";
import type { MakeWorld } from "./world.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** What people and other programs leave under a marker's name. */
const CONTENTS = {
  "nothing, as `touch` does": new Uint8Array(),
  "a host name, as LiteFS does": bytes("node-2.example.org\n"),
  "a marker cut short": bytes('{"node":"n1","epo'),
  "a marker without an epoch": bytes('{"node":"n1"}'),
  "a marker in UTF-16": new Uint8Array(Buffer.from('\ufeff{"node":"n1","epoch":1}', "utf16le")),
  "binary data": new Uint8Array([0, 255, 1, 254]),
};

function fenceOf({ id, disk, observer }: NodeEnv, mayWrite = true): WriteFence {
  return new WriteFence({ id, disk, observer, mayWrite: () => mayWrite });
}

/** Names under `litefs`, what was moved aside without its number. */
async function namesOf(disk: Disk): Promise<string[]> {
  return (await disk.list("litefs")).map((name) => name.replace(/-\d+$/, ""));
}

/** What {@link WriteFence} does with markers that are not its own, on any disk. */
export function describeWriteFence(name: string, make: MakeWorld): void {
  const onNode = async <T>(body: (env: NodeEnv) => Promise<T>): Promise<T> => (await make()).run(body);

  describe(`WriteFence contract: ${name}`, () => {
    it.each(Object.entries(CONTENTS))("moves a .primary away that holds %s", async (_, content) => {
      const seen = await onNode(async (env) => {
        await env.disk.write("litefs/.primary", content);
        const fence = fenceOf(env);
        await fence.fenceWriteAccess();
        return { isVerified: fence.isVerified, names: await namesOf(env.disk) };
      });
      expect(seen).toEqual({ isVerified: true, names: [".primary.blocked", ".primary.foreign"] });
    });

    it.each(Object.entries(CONTENTS))("starts beside markers that hold %s, and is fenced", async (_, content) => {
      const seen = await onNode(async (env) => {
        await env.disk.write("litefs/.primary", content);
        await env.disk.write("litefs/.primary.blocked", content);
        const fence = fenceOf(env);
        await fence.open();
        const { isFenced } = fence;
        await fence.restoreWriteAccess(1);
        return { isFenced, epoch: fence.openEpoch, names: await namesOf(env.disk) };
      });
      const names = [".primary", ".primary.blocked.foreign", ".primary.foreign"];
      expect(seen).toEqual({ isFenced: true, epoch: 1, names });
    });

    it("keeps the epoch of its fence, whatever is put beside it afterwards", async () => {
      const refused = await onNode(async (env) => {
        const fence = fenceOf(env);
        await fence.restoreWriteAccess(7);
        await fence.fenceWriteAccess();
        await env.disk.write("litefs/.primary", bytes("n1\n"));
        const restarted = fenceOf(env);
        await restarted.open();
        return restarted.restoreWriteAccess(7).catch((error: unknown) => error);
      });
      expect(refused).toBeInstanceOf(FenceFailedError);
    });

    it("gives no access when nobody can say whether the node may write", async () => {
      const seen = await onNode(async (env) => {
        const { id, disk, observer } = env;
        const answers = [
          () => {
            throw new Error("away");
          },
          () => Promise.resolve(true) as unknown as boolean,
        ];
        const outcomes: unknown[] = [];
        for (const mayWrite of answers) {
          const fence = new WriteFence({ id, disk, observer, mayWrite });
          outcomes.push(await fence.restoreWriteAccess(1).catch((error: unknown) => error), fence.openEpoch);
        }
        return outcomes;
      });
      expect(seen).toEqual([expect.any(FenceFailedError), 0, expect.any(FenceFailedError), 0]);
    });

    it("fences although a listener throws", async () => {
      const seen = await onNode(async ({ id, disk, observer }) => {
        const onChange = (): void => {
          throw new Error("a listener's own");
        };
        const fence = new WriteFence({ id, disk, observer, mayWrite: () => true, onChange });
        await fence.restoreWriteAccess(1);
        await fence.fenceWriteAccess();
        return [fence.openEpoch, fence.isVerified];
      });
      expect(seen).toEqual([0, true]);
    });
  });
}
