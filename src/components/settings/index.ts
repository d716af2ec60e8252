// `faultline/components/settings`: the dictionary `LITEFS` of litefs-django, checked, and what a node checks when it starts.
export { getLiteFSSettings, type LiteFSSettings } from "./litefs-settings.ts";
export type { RaftSettings } from "./raft-settings.ts";
export { settingsFromEnvironment, EnvironmentNodeIdResolver, type Environment } from "./from-environment.ts";
export { SETTINGS_DEFAULTS, settingsSchema, type LiteFSSettingsDict } from "./settings-schema.ts";
export { LiteFSFiles, type LiteFSRole, type MountPort } from "./litefs-files.ts";
export { PrimaryMarker, type MarkerSemantics, type PrimaryMarkerOptions } from "./primary-marker.ts";
export { checkLiteFSAtStart, type StartUpCheckOptions, type StartUpReport } from "./start-up-check.ts";
export { LiteFSConfigError } from "../../ports/errors.ts";
export { silentLog, type Log, type LogLevel } from "../../ports/log.ts";
export type { NodeIdResolverPort, PrimaryDetectorPort } from "../../ports/split-brain.ts";
