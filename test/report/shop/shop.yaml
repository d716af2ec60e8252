# Every secret of this run has "hush" in it, and every other value of a user "private".
name: shared-shop
nodes:
  - { name: cache, program: redis, config: { requirepass: hush-redis-1 } }
  - { name: api, run: ./shop.mjs, after: cache, env: { REDIS_URL: "redis://:hush-redis-1@cache", PAY_KEY: hush-key-2 } }
  - { name: bank, run: ./bank.mjs }
workload:
  - kind: http
    target: http://api:3000
    clients: 1
    rate: 10/s
    until: 1s
    steps:
      - request: POST /orders?coupon=private-coupon&access_token=hush-query-3
        headers: { Authorization: Bearer hush-bearer-4, Cookie: "theme=dark; sid=hush-cookie-5" }
        json: { order: "private-{n}", password: hush-body-6, note: "<img src=x onerror=alert(1)>" }
checks: [{ at-most-once: { call: bank POST /charges, by: json.order } }]
faults: [{ kind: pause, node: bank, at: 700ms, for: 100ms }]
