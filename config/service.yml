# The default configuration of the packages and the container image. Set the admin URL of one broker.
# The file config/example.yml, which the packages install in /usr/share/tidemark, lists all other keys.
clusters:
  - url: http://localhost:8080
state:
  path: /var/lib/tidemark
