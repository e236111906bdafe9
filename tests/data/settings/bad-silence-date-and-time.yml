clusters: [{url: http://broker:8080}]
silences:
  - {pattern: '^a', until: '2026-02-03T10:00:00Z', reason: why}
