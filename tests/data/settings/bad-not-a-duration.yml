clusters: [{url: http://broker:8080}]
poll:
  interval: soon
