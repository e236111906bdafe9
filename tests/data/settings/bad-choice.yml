clusters: [{url: http://broker:8080}]
log:
  level: warn
