# Sourced by .ci/run: runs steps, counts their results, and keeps what a later run needs.
#
# These files of reports/ci outlive a run:
#   steps.tsv, files.tsv  the seconds of each step and of each test file
#   failed                a line for each failed step: its phases, and the call that repeats it
#   flaky                 the tests that passed only at a retry in an earlier run
#   passed-commit         the commit of the last whole gate that passed
kept=reports/ci

has() { command -v "$1" >/dev/null 2>&1; }

# True if any of these phases was chosen.
wants() {
  local phase
  for phase; do [[ " ${chosen[*]} " == *" $phase "* ]] && return 0; done
  return 1
}

start_run() {
  work="$(mktemp -d "${TMPDIR:-/tmp}/faultline-ci.XXXXXX")"
  trap 'kill $(jobs -p) 2>/dev/null; rm -rf "$work"' EXIT
  mkdir -p "$kept"
  # Each step appends a line "PASSED FAILED" to `counts`.
  touch "$work"/{counts,failures,failed,flaky,skipped}
  printf 'start\twall\tuser\tsystem\tstep\n' >"$kept/steps.tsv"
  : >"$kept/files.tsv"
}

say() { printf '\n== %s (at %d s)\n' "$*" "$SECONDS"; }

# Runs a command with both streams on stdout, and records its seconds.
timed() {
  local TIMEFORMAT="$SECONDS"$'\t%0R\t%0U\t%0S\t'"$1"
  shift
  { time "$@" 2>&1; } 2>>"$kept/steps.tsv"
}

# `missed TITLE LINE`: failures are listed once more at the end, for readers of the last lines. LINE is for reports/ci/failed.
missed() {
  printf '!! failed: %s\n' "$1"
  printf '%s\n' "$1" >>"$work/failures"
  printf '%s\n' "$2" >>"$work/failed"
  # At once, for someone who interrupts the run here.
  grep -qsxF -- "$2" "$kept/failed" || printf '%s\n' "$2" >>"$kept/failed"
}

# `repeat_line PHASES CALL...` prints a line for reports/ci/failed.
repeat_line() {
  printf '%s\t' "$1"
  printf '%q ' "${@:2}"
}

repeat_failed() {
  local lines line call
  mapfile -t lines <"$kept/failed"
  for line in "${lines[@]}"; do
    IFS=$'\t' read -r _ call <<<"$line"
    eval "$call"
    finish
  done
}

# `begin NAME PHASE COMMAND...` starts a step in the background that passes or fails as a whole. `finish` waits for all of them and
# prints their output in order.
begun=()
begin() {
  local place="$work/step-${#begun[@]}" title="$1"
  begun+=("$title")
  repeat_line "$2" begin "$@" >"$place.repeat"
  {
    timed "$title" "${@:3}" >"$place.out"
    echo "$?" >"$place.code"
  } &
}
finish() {
  wait
  local i
  for i in "${!begun[@]}"; do
    say "${begun[$i]}"
    cat "$work/step-$i.out"
    if [ "$(cat "$work/step-$i.code")" = 0 ]; then
      echo "1 0" >>"$work/counts"
    else
      echo "0 1" >>"$work/counts"
      missed "${begun[$i]}" "$(cat "$work/step-$i.repeat")"
      { grep -A 3 '^ *✗' "$work/step-$i.out" | head -n 60; tail -n 30 "$work/step-$i.out"; } | sed 's/^/  /' >>"$work/failures"
    fi
    rm "$work/step-$i".*
  done
  begun=()
}

# `tests NAME PHASES COMMAND... -- SELECTION...` runs a step whose tests are counted one by one from Vitest's JSON report. A run that
# leaves no report, or fails outside its tests, counts as one failure. When the step is repeated, the files that failed replace SELECTION.
tests() {
  local name="$1" phases="$2" title="$1" report="$work/report.json" log="$work/tests.log"
  local words=("${@:3}") end=$(($# - 3))
  until [ "${words[end]}" = -- ]; do end=$((end - 1)); done
  local command=("${words[@]:0:end}") selection=("${words[@]:end+1}") code=0 counts
  say "$title"
  rm -f "$report" "$work/failed-files"
  timed "$title" "${command[@]}" "${selection[@]}" --reporter=default --reporter=json --outputFile.json="$report" | tee "$log" || code=$?
  if counts="$(node .ci/tests.mjs "$phases" "$report" "$work" "$kept")"; then
    echo "$counts" >>"$work/counts"
    if [ "$code" -eq 0 ] && [ "${counts#* }" -eq 0 ]; then return; fi
  else
    counts="0 0"
  fi
  if [ "${counts#* }" -eq 0 ]; then
    # No test failed, so a worker ended or an error was not caught.
    echo "0 1" >>"$work/counts"
    tail -n 40 "$log" | sed 's/^/  /' >>"$work/failures"
  elif ! grep -q 'Unhandled Error' "$log"; then
    mapfile -t selection <"$work/failed-files"
  fi
  missed "$title" "$(repeat_line "$phases" tests "$name" "$phases" "${command[@]}" -- "${selection[@]}")"
}

skip() {
  printf '\n-- skipped: %s\n' "$*"
  printf '1\t%s\n' "$*" >>"$work/skipped"
}

# The recorded failures of phases that were not part of this run. A release in several parts keeps them for `.ci/run failed`.
list_unrepeated() {
  local line phase
  [ -f "$kept/failed" ] || return 0
  while IFS= read -r line; do
    for phase in ${line%%$'\t'*}; do
      if ! wants "$phase"; then
        printf '%s\n' "$line"
        break
      fi
    done
  done <"$kept/failed"
}

# Prints the summary, and exits.
conclude() {
  # The failures of earlier runs go only now, so that an interrupted run loses none.
  list_unrepeated >"$work/unrepeated"
  awk '!seen[$0]++' "$work/unrepeated" "$work/failed" >"$kept/failed"
  say "seconds of each step"
  awk -F '\t' '{ printf "%6s %6s %6s %6s  %s\n", $1, $2, $3, $4, $5 }' "$kept/steps.tsv"
  if [ -s "$kept/files.tsv" ]; then
    say "seconds of the slowest test files"
    sort -rn -o "$kept/files.tsv" "$kept/files.tsv"
    head -n 15 "$kept/files.tsv"
  fi
  if [ -s "$work/skipped" ]; then
    say "what was skipped"
    cat "$work/skipped"
  fi
  if [ -s "$work/flaky" ]; then
    say "flaky: passed only at a retry"
    cat "$work/flaky"
  fi
  if [ -s "$work/failures" ]; then
    say "what failed; .ci/run failed repeats it"
    cat "$work/failures"
  fi
  local passed failed skipped minutes
  read -r passed failed < <(awk '{ passed += $1; failed += $2 } END { print passed + 0, failed + 0 }' "$work/counts")
  skipped="$(awk '{ sum += $1 } END { print sum + 0 }' "$work/skipped")"
  # `times` prints user and system time as `1m2.345s`, for this shell and for everything that it has waited for.
  times >"$work/times"
  minutes="$(awk -F '[ms ]+' '{ sum += $1 + $3 + ($2 + $4) / 60 } END { printf "%.1f", sum }' "$work/times")"
  printf '\n%s skipped, in %d s, with %s minutes of CPU time\n%s passed, %s failed\n' "$skipped" "$SECONDS" "$minutes" "$passed" "$failed"
  [ "$failed" -eq 0 ]
  exit
}

stop_if_failed() {
  [ -s "$work/failures" ] || return 0
  printf '\nThe later phases did not run. Repeat the same command after the fix.\n' >>"$work/failures"
  conclude
}
