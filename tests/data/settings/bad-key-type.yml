clusters: [{url: http://broker:8080}]
poll:
  [a, b]: c
