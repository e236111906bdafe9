clusters: [{url: http://broker:8080}]
poll:
  requests_in_flight: 0
