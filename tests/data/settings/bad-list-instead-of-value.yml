clusters: [{url: http://broker:8080}]
poll:
  interval: [60s]
