name: tickets
use: [./tickets.ts]
nodes:
  - { program: ticket-server, prefix: desk }
  - { run: ./customer.js, prefix: customer }
faults: [{ kind: counter-stuck, at: 1s, for: 1s }]
duration: 3s
