clusters: [{url: http://broker:8080}]
poll:
  max_response_bytes: big
