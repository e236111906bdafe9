clusters: [{url: http://broker:8080}]
silences:
  - pattern: '*'
    reason: why
