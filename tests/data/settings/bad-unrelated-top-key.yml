clusters: [{url: http://broker:8080}]
colour: red
