# The default configuration of the packages and the container image. Set the admin URL of one broker.
# The file config/example.yml, which the packages install in /usr/share/tidemark, lists all other keys.

# Any host that can reach this port can read topic and subscription names. To prevent that, set web.config_file.
# Outside a container, you can use 127.0.0.1:10920 instead.
listen: 0.0.0.0:10920
clusters:
  - url: http://localhost:8080
state:
  path: /var/lib/tidemark
