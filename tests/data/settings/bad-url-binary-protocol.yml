clusters: [{url: pulsar://broker:6650}]
