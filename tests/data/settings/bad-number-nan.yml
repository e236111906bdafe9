clusters: [{url: http://broker:8080}]
poll:
  healthy_sample_ratio: nan
