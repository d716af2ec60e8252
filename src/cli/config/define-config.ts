import type { Config } from "./config-schema.ts";

/**
 * Returns its argument, so that an editor completes and checks the keys of `faultline.config.ts`.
 *
 * @example
 * export default defineConfig({ scenarios: ["scenarios/*.yaml"], seeds: "1..500" });
 */
export function defineConfig(config: Config): Config {
  return config;
}
