clusters: [{url: http://broker:8080}]
poll:
  topic_requests_per_second: 5/s
