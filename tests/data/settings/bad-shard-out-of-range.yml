clusters:
  - url: http://broker:8080
    shards: 3
    shard: 3
