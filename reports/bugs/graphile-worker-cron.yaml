name: graphile-worker-cron-seed-incidents-1-no-failed-exit
about: "Found in graphile-worker-cron, seed incidents-1, with 1 fault that could not be dropped: kill."
nodes:
  - { name: db, program: postgres, config: { database: app } }
  - { name: worker, run: ../../examples/systems/libraries/graphile-worker.cjs, after: db, env: { PACKAGE: graphile-worker-0.16.6 }, restart: and-report }
explore: { baseline: 3m }
duration: 120100ms
faults:
  - { id: kill-1, kind: kill, at: { before: "worker -> db WITH j AS ( SELECT jobs.job_queue_id, jobs.priority, jobs.run_at, jobs.id FROM graphile_worker._private_jobs AS jobs WHERE jobs.is_available = true AND run_at <= now() AND task_id = any($2::int[]) AND ( jobs.job_queue_id IS NULL OR jobs.job_queue_id IN ( SELECT id FROM graphile_worker._private_job_queues AS job_queues WHERE job_queues.is_available = true FOR UPDATE SKIP LOCKED ) ) ORDER BY priority ASC, run_at ASC LIMIT * FOR UPDATE SKIP LOCKED ), q AS ( UPDATE graphile_worker._private_job_queues AS job_queues SET locked_by = $1::text, locked_at = now() FROM j WHERE job_queues.id = j.job_queue_id ) UPDATE graphile_worker._private_jobs AS jobs SET attempts = jobs.attempts + *, locked_by = $1::text, locked_at = now() FROM j WHERE jobs.id = j.id RETURNING *" }, node: db, for: 73s }
found:
  seed: incidents-1
  fingerprint: no-failed-exit:state:delivered
  version: 0.14.0
  needs:
    - kill-1
  runsWithout:
    kill-1: 1
  crash: "Error: connect ECONNREFUSED # at #"
