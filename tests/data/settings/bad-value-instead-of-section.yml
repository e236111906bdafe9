clusters: [{url: http://broker:8080}]
poll: 60s
