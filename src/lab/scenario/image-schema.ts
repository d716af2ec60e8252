// The keys of a node whose root is a container image.
import { z } from "zod";
import { isImageReference } from "./image-reference.ts";
import { commandSchema, envSchema } from "./process-schema.ts";

const IMAGE = "the name of an image, such as app:1.2, or a path, such as ./app.tar or ./oci:TAG";

export const imageSchema = z.string({ error: IMAGE }).refine(isImageReference, { error: IMAGE });

const userSchema = z
  .union([z.string().regex(/^[^:\s]+(?::[^:\s]+)?$/), z.int().min(0)], {
    error: "USER or USER:GROUP, as names or numbers",
  })
  .transform(String);

const hookSchema = z.strictObject({
  exec: commandSchema.describe("The command."),
  user: userSchema.optional().describe("Its user. Default: that of the node."),
  cwd: z
    .string()
    .regex(/^\//, { error: "an absolute path within the image" })
    .optional()
    .describe("Its working directory. Default: that of the node."),
  env: envSchema.optional().describe("Variables that are added or replaced."),
});

export type Hook = z.output<typeof hookSchema>;

export const imageFields = {
  image: imageSchema
    .optional()
    .describe(
      "Instead of `program`: a [container image](images.md). It is an archive from `docker save`, an OCI layout with `:TAG`, or a name that your docker, podman or skopeo fetches. `command` then replaces its CMD.",
    ),
  entrypoint: z
    .array(z.string(), { error: "a list of a program and its first arguments, or [] for none" })
    .optional()
    .describe("With `image`: replaces its ENTRYPOINT, and drops its CMD."),
  user: userSchema.optional().describe("With `image`: replaces its USER."),
  postStart: z
    .array(hookSchema, { error: "a list of commands, such as [{ exec: [chown, app, /data], user: root }]" })
    .optional()
    .describe(
      "With `image`: commands that run in turn beside the program, like Compose's `post_start`. They run at its first start, and after a stop or a wipe. The node is not ready before they have succeeded.",
    ),
};

/** For `superRefine`: refuses keys that mean nothing without an image, and a working folder that is no path within one. */
export function checkImageKeys(
  spec: { readonly image?: unknown; readonly cwd?: unknown },
  context: z.RefinementCtx,
): void {
  const refuse = (key: string, message: string): void => context.addIssue({ code: "custom", message, path: [key] });
  if (spec.image === undefined) {
    for (const key of Object.keys(imageFields))
      if (Reflect.get(spec, key) !== undefined) refuse(key, "no such key without image");
  } else if (typeof spec.cwd === "string" && !spec.cwd.startsWith("/"))
    refuse("cwd", "an absolute path within the image");
}
