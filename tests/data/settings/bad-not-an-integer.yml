clusters: [{url: http://broker:8080}]
metrics:
  max_cursor_series: 5k
