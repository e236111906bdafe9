clusters: [{url: http://broker:8080}]
abandoned_after: 8d
