name: own-events
nodes:
  - { name: n, run: ./metrics.mjs }
faults:
  - { kind: pause, when: { "lock:report": taken }, for: 100ms }
duration: 2s
