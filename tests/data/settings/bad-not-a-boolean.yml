clusters: [{url: http://broker:8080}]
poll:
  load_topics: yes
