name: json-file-seed-13-linearizable
nodes:
  - { name: api, run: ../services/json-file.js }
checks: [linearizable]
faults:
  - { id: kill-2, kind: kill, at: { before: api disk append settings.json, nth: 5 }, for: 1ms }
explore: { settle: 1m }
workload:
  - {
      kind: http,
      target: http://api,
      clients: 1,
      rate: 4/s,
      until: 2100ms,
      keys: 3,
      steps:
        [
          { request: "GET /settings/{key}", as: { read: "{key}", value: json.value } },
          { request: "PUT /settings/{key}", json: { value: "{n}" }, as: { write: "{key}", value: json.value } },
        ],
      settle: 5002ms,
    }
found:
  seed: "13"
  fingerprint: I12:complete:delivered
  version: 0.4.0
