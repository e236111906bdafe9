clusters: [{url: http://broker:8080}]
origins:
  - {pattern: '^job-', origin: batchjob}
