clusters: [{url: http://broker:8080}]
silences:
  - {pattern: '^a', until: 2026-02-30, reason: why}
