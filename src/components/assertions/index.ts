// `faultline/components/assertions`: what an author states in production code, for a simulation to check.
export {
  agree,
  always,
  exclusive,
  faultPoint,
  monotonic,
  rarely,
  sometimes,
  unreachable,
  type AssertionDetails,
} from "./assertions.ts";
