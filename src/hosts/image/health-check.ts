import { limitInterval, readHealthTest, type HealthCheck } from "../../lab/scenario/ready-schema.ts";
import { loadImage } from "./image.ts";

/** The HEALTHCHECK of an image, if it has one. */
export async function findHealthCheck(reference: string): Promise<HealthCheck | undefined> {
  const check = (await loadImage(reference)).config.Healthcheck;
  const exec = readHealthTest(check?.Test ?? []);
  // Zero stands for Docker's default.
  const timeout = Math.ceil((check?.Timeout ?? 0) / 1_000) || undefined;
  return exec && { exec, every: limitInterval((check?.Interval ?? 0) / 1e6) * 1_000, timeout };
}
