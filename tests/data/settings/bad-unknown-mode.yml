clusters:
  - url: http://broker:8080
    mode: proxy
