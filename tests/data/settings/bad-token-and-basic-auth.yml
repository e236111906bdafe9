clusters:
  - url: http://broker:8080
    auth:
      token_file: /run/token
      basic: {user: watcher, password_file: /run/password}
