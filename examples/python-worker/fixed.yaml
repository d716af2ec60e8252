extends: draft.yaml
name: python-worker-fixed
about: The lock expires after 15 seconds, so the other replica takes over.
nodes:
  - { name: worker, env: { LOCK_MS: 15000 } }
