clusters: [{url: http://broker:8080}]
pol:
  interval: 1m
