# A composite action: it runs the Faultline that the project has installed. In a workflow, after `npm ci`:
#   - uses: ./node_modules/faultline
#     with: { command: sweep, seeds: 1..2000 }
name: Faultline
description: Runs scenarios, sweeps them over many seeds, or runs the failures that were kept. Failures are annotated, summed up on the page of the job, and kept as an artifact.
branding:
  icon: git-branch
  color: red

inputs:
  command:
    description: run, sweep, explore, corpus or merge. run also judges the kept cases in its folders, as corpus does. merge joins the jobs that ran with the shard matrix.
    default: run
  scenarios:
    description: Files, folders or globs, with spaces between them. Without any, those of the config file.
    default: ""
  seed:
    description: Seed of run. With it, each scenario runs once, without its incidents and accepted results.
    default: ""
  seeds:
    description: Seeds of sweep or explore, as 1..2000.
    default: ""
  shard:
    description: Part of the work that this job runs, as 2/4. For run, matrix takes the part from the job's place in its matrix, and leaves the summary and the verdict to a later job with the command merge.
    default: ""
  from:
    description: For merge, a pattern for the names of the artifacts to join.
    default: faultline-*
  base:
    description: For run, the branch or commit since which to look for the lines that made an incident worse. auto takes the base of a pull request or a merge queue, and deepens a shallow clone for it. Nothing is looked for when it is empty.
    default: auto
  require-accepted:
    description: For run, true fails if a scenario or an incident has no accepted result.
    default: "false"
  reporters:
    description: Reporters, with commas; junit goes to junit.xml in the folder for reports. auto takes those of the config file, or else github,junit.
    default: auto
  config:
    description: Config file; the nearest one without it.
    default: ""
  reports:
    description: Folder for reports, absolute or relative to the working directory. Without it, that of the config file, or else reports.
    default: ""
  artifact:
    description: Name of the artifact that the reports are kept as. auto names it after the job, and numbers jobs of a matrix and further uses; nothing is kept when it is empty.
    default: auto
  upload-unmasked:
    description: true also uploads trace.bin and the scenarios of findings, which contain the secrets of a run.
    default: "false"
  working-directory:
    description: The folder of the project, from the top of the repository.
    default: .

outputs:
  exit-code:
    description: Exit code of the command; docs/reference/cli.md has the table.
    value: ${{ steps.run.outputs.exit-code }}
  artifact:
    description: Name of the artifact.
    value: ${{ steps.run.outputs.artifact }}

runs:
  using: composite
  steps:
    - if: ${{ inputs.command == 'merge' }}
      uses: actions/download-artifact@v8
      with:
        pattern: ${{ inputs.from }}
        path: ${{ runner.temp }}/faultline-shards
    - id: run
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      # Inputs come as variables: a name of a branch with a quote in it is text, and no command.
      env:
        IN_COMMAND: ${{ inputs.command }}
        IN_SCENARIOS: ${{ inputs.scenarios }}
        IN_SEED: ${{ inputs.seed }}
        IN_SEEDS: ${{ inputs.seeds }}
        IN_SHARD: ${{ inputs.shard }}
        IN_BASE: ${{ inputs.base }}
        PULL_BASE: ${{ github.event.pull_request.base.sha }}
        QUEUE_BASE: ${{ github.event.merge_group.base_sha }}
        IN_REQUIRE_ACCEPTED: ${{ inputs.require-accepted }}
        IN_REPORTERS: ${{ inputs.reporters }}
        IN_CONFIG: ${{ inputs.config }}
        IN_REPORTS: ${{ inputs.reports }}
        IN_ARTIFACT: ${{ inputs.artifact }}
        MATRIX_JOBS: ${{ strategy.job-total }}
        MATRIX_INDEX: ${{ strategy.job-index }}
      run: |
        set -f
        # A workflow has one artifact of a name, whichever of its jobs and steps ask for it.
        if [ "$IN_ARTIFACT" = auto ]; then
          IN_ARTIFACT="faultline-$GITHUB_JOB"
          if [ "${MATRIX_JOBS:-1}" -gt 1 ]; then IN_ARTIFACT+=".$((MATRIX_INDEX + 1))"; fi
          echo use >> "$RUNNER_TEMP/faultline-uses"
          uses=$(wc -l < "$RUNNER_TEMP/faultline-uses")
          if [ "$uses" -gt 1 ]; then IN_ARTIFACT+=".$((uses))"; fi
        fi
        echo "artifact=$IN_ARTIFACT" >> "$GITHUB_OUTPUT"
        case "$IN_COMMAND" in
          run) unused="seeds" ;;
          sweep | explore) unused=seed ;;
          corpus) unused="seed seeds shard" ;;
          merge) unused="scenarios seed seeds shard" ;;
          *)
            echo "::error::The input command is \"$IN_COMMAND\"; expected run, sweep, explore, corpus or merge."
            exit 2
            ;;
        esac
        # A matrix of commands gives each of them the same inputs.
        for input in $unused; do
          variable=IN_$(echo "$input" | tr '[:lower:]' '[:upper:]')
          [ -z "${!variable}" ] || echo "::warning::The command $IN_COMMAND ignores the input $input. run takes seed and shard; sweep and explore take seeds and shard."
          printf -v "$variable" '%s' ""
        done
        result=""
        if [ "$IN_SHARD" = matrix ]; then
          IN_SHARD="$((MATRIX_INDEX + 1))/${MATRIX_JOBS:-1}"
          if [ "$IN_COMMAND" = run ]; then
            result="shard-${IN_SHARD/\//-of-}.json"
            if [ "$IN_REPORTERS" = auto ]; then IN_REPORTERS=default; fi
          fi
        fi
        # The command itself reports a config file that cannot be read.
        settings=$(node "$GITHUB_ACTION_PATH/dist/cli/action-settings.js" "$IN_CONFIG" 2> /dev/null) || settings=reports
        [ -n "$IN_REPORTS" ] || IN_REPORTS=${settings%%$'\n'*}
        if [ "$IN_REPORTERS" = auto ]; then
          case "$settings" in
            *$'\n'configured) IN_REPORTERS="" ;;
            *) IN_REPORTERS=github,junit ;;
          esac
        fi
        # The upload takes no path with "." or ".." in it.
        echo "reports=$(node -p 'path.resolve(process.argv[1])' -- "$IN_REPORTS")" >> "$GITHUB_OUTPUT"
        args=("$IN_COMMAND" $IN_SCENARIOS ${IN_SEED:+--seed "$IN_SEED"} ${IN_SEEDS:+--seeds "$IN_SEEDS"} ${IN_SHARD:+--shard "$IN_SHARD"})
        if [ "$IN_COMMAND" = merge ]; then
          # The joined page links to the timelines of the shards, so those must be in the same artifact.
          mkdir -p "$IN_REPORTS/shards" "$RUNNER_TEMP/faultline-shards"
          # If this job runs again, it has also downloaded its own artifact, with the shards of its last attempt.
          find "$RUNNER_TEMP/faultline-shards" -mindepth 1 -maxdepth 1 ! -name "$IN_ARTIFACT" -exec cp -R {} "$IN_REPORTS/shards" \;
          args+=("$IN_REPORTS/shards")
        fi
        args+=(--reports "$IN_REPORTS" ${IN_CONFIG:+--config "$IN_CONFIG"} ${IN_REPORTERS:+--reporter "$IN_REPORTERS"})
        case ",$IN_REPORTERS," in
          *,junit,*) args+=("--output-file.junit=$IN_REPORTS/junit.xml") ;;
        esac
        if [ "$IN_COMMAND" = run ] && [ "$IN_BASE" = auto ]; then
          IN_BASE=${PULL_BASE:-$QUEUE_BASE}
          if [ -n "$IN_BASE" ] && ! git merge-base HEAD "$IN_BASE" > /dev/null 2>&1; then
            # If this fails, the command still gives its verdict, and says which history it lacks.
            git fetch --quiet --no-tags --depth=200 origin "$(git rev-parse HEAD)" "$IN_BASE" || true
          fi
        fi
        if [ "$IN_COMMAND" = run ] && [ -n "$IN_BASE" ]; then args+=(--base "$IN_BASE"); fi
        case "${IN_REQUIRE_ACCEPTED:-false}" in
          true) if [ "$IN_COMMAND" = run ]; then args+=(--require-accepted); fi ;;
          false) ;;
          *)
            echo "::error::The input require-accepted is \"$IN_REQUIRE_ACCEPTED\"; expected true or false."
            exit 2
            ;;
        esac
        code=0
        npx --no-install faultline "${args[@]}" || code=$?
        echo "exit-code=$code" >> "$GITHUB_OUTPUT"
        if [ -n "$result" ] && [ -f "$IN_REPORTS/$result" ]; then code=0; fi
        exit "$code"
    - if: ${{ always() && steps.run.outputs.artifact != '' && steps.run.outputs.reports != '' && inputs.upload-unmasked != 'true' }}
      uses: actions/upload-artifact@v7
      with:
        name: ${{ steps.run.outputs.artifact }}
        overwrite: true
        # The files that are left out keep the secrets of a run.
        path: |
          ${{ steps.run.outputs.reports }}
          !${{ steps.run.outputs.reports }}/**/trace.bin
          !${{ steps.run.outputs.reports }}/**/*.yaml
          !${{ steps.run.outputs.reports }}/**/*.ts
          !${{ steps.run.outputs.reports }}/**/*.cjs
          !${{ steps.run.outputs.reports }}/**/*.tmp
        if-no-files-found: ignore
    - if: ${{ always() && steps.run.outputs.artifact != '' && steps.run.outputs.reports != '' && inputs.upload-unmasked == 'true' }}
      uses: actions/upload-artifact@v7
      with:
        name: ${{ steps.run.outputs.artifact }}
        overwrite: true
        path: ${{ steps.run.outputs.reports }}
        if-no-files-found: ignore
