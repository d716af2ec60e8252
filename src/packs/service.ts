// Registers the analysis of a service with the catalog. It is no pack, because every run has it, whichever packs are loaded.
import type { Analysis } from "../lab/run/analysis.ts";
import { leadsRulesOf, onceRulesOf, rhythmRulesOf } from "../lab/scenario/check-schema.ts";
import { analyseService } from "../service/analyse-service.ts";
import { createOnceChecker } from "../service/calls/at-most-once.ts";
import { createRhythmChecker } from "../service/calls/keeps-coming.ts";
import { createLeadsChecker } from "../service/calls/leads-to.ts";
import { recovers } from "../service/calls/recovers.ts";
import { requestsEnd } from "../service/calls/requests-end.ts";
import { requestsTimeOut } from "../service/calls/requests-time-out.ts";
import { clientsSucceed } from "../service/failures/clients-succeed.ts";
import { noFailedExit } from "../service/failures/no-failed-exit.ts";
import { noUncaughtException } from "../service/failures/no-uncaught-exception.ts";
import { createPromiseRules } from "../service/promises/promise-rules.ts";
import { failsOver } from "../service/serving/fails-over.ts";
import { noSplitBrain } from "../service/serving/no-split-brain.ts";
import { noLostWork, noRepeatedWork } from "../service/units/work-rules.ts";

export const SERVICE_ANALYSIS: Analysis = {
  rules: [requestsEnd, requestsTimeOut, recovers],
  errorRule: noUncaughtException,
  unaskedRules: [noFailedExit, clientsSucceed],
  damageRules: [noSplitBrain, noLostWork, noRepeatedWork, failsOver],
  createCallRules({ checks }) {
    if (checks === "all") return [];
    return [
      ...checks.flatMap(onceRulesOf).map(createOnceChecker),
      ...checks.flatMap(leadsRulesOf).map(createLeadsChecker),
      ...checks.flatMap(rhythmRulesOf).map(createRhythmChecker),
    ];
  },
  createPromiseRules,
  extension: analyseService(),
};
