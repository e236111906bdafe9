clusters:
  - http://broker:8080
