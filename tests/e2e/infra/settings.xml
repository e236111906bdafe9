<!-- Pulsar's parent POMs list repositories that may be unreachable. Blocking them avoids long timeouts. -->
<settings>
  <mirrors>
    <mirror><id>only-central</id><mirrorOf>*,!central</mirrorOf><name>everything else</name><url>http://0.0.0.0/</url><blocked>true</blocked></mirror>
  </mirrors>
</settings>
