# The scenario replaces this service by a program, so no image is needed.
services:
  db:
    build: .
