clusters:
  - url: http://broker:8080
state:
  path: " "
