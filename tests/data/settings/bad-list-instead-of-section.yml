clusters: [{url: http://broker:8080}]
detect: [8d]
