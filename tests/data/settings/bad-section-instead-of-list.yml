clusters:
  url: http://broker:8080
