clusters: [{url: http://broker:8080}]
silences:
  - {pattern: '^a', until: 2026-12-31}
