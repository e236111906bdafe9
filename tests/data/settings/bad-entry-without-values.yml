clusters:
  - auth:
  - url: http://broker:8080
