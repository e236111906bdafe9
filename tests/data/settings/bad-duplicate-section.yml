clusters: [{url: http://broker:8080}]
poll: {interval: 1m}
listen: 0.0.0.0:1
poll: {load_topics: true}
