# The minimal configuration: the admin URL of one broker. See example.yml for all other keys.
clusters: [{url: http://localhost:8080}]
