<?xml version="1.0" encoding="UTF-8"?>
<!-- Dependencies of a Pulsar broker, including BookKeeper and ZooKeeper. Used by jars.sh.
     Tested versions: 2.8.2, 2.10.5, 3.0.7, 4.0.7, 4.2.4, and 5.0.1 with -Ppulsar5. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>tidemark.test</groupId>
  <artifactId>real-pulsar</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <properties>
    <pulsar.version>4.0.7</pulsar.version>
  </properties>
  <!-- Import Pulsar's dependency versions. Otherwise Maven mixes OpenTelemetry versions and the broker fails to start. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.apache.pulsar</groupId>
        <artifactId>pulsar</artifactId>
        <version>${pulsar.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
  <profiles>
    <profile>
      <id>pulsar</id>
      <activation><activeByDefault>true</activeByDefault></activation>
      <dependencies>
        <dependency>
          <groupId>org.apache.pulsar</groupId>
          <artifactId>pulsar-broker</artifactId>
          <version>${pulsar.version}</version>
          <exclusions>
            <!-- The tests do not use the etcd metadata store. -->
            <exclusion><groupId>io.etcd</groupId><artifactId>*</artifactId></exclusion>
            <exclusion><groupId>org.apache.pulsar</groupId><artifactId>jetcd-core-shaded</artifactId></exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>admin</id>
      <!-- Only pulsar-admin. Tested versions: 2.10.1, 3.3.6, 4.0.8, 5.0.1. -->
      <dependencies>
        <dependency><groupId>org.apache.pulsar</groupId><artifactId>pulsar-client-tools</artifactId><version>${pulsar.version}</version></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>proxy</id>
      <!-- pulsar-proxy and the two libraries that a broker lacks. Tested version: 4.0.6. -->
      <dependencies>
        <dependency>
          <groupId>org.apache.pulsar</groupId><artifactId>pulsar-proxy</artifactId><version>${pulsar.version}</version>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>org.eclipse.jetty</groupId><artifactId>jetty-proxy</artifactId><version>9.4.57.v20241219</version>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>com.github.seancfoley</groupId><artifactId>ipaddress</artifactId><version>5.5.0</version>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>pulsar5</id>
      <!-- Replaces dependencies of 5.0.1 that do not resolve. -->
      <dependencyManagement>
        <dependencies>
          <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>2.21</version></dependency>
          <dependency><groupId>com.fasterxml.jackson.module</groupId><artifactId>jackson-module-jsonSchema</artifactId><version>2.18.3</version></dependency>
          <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>3.9.4</version></dependency>
          <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-jute</artifactId><version>3.9.4</version></dependency>
        </dependencies>
      </dependencyManagement>
      <dependencies>
        <dependency>
          <groupId>org.apache.pulsar</groupId>
          <artifactId>pulsar-broker</artifactId>
          <version>${pulsar.version}</version>
          <exclusions>
            <exclusion><groupId>org.apache.pulsar</groupId><artifactId>jetcd-core-shaded</artifactId></exclusion>
            <exclusion><groupId>io.netty</groupId><artifactId>netty-resolver-dns-native-macos</artifactId></exclusion>
            <exclusion><groupId>org.apache.distributedlog</groupId><artifactId>distributedlog-core</artifactId></exclusion>
          </exclusions>
        </dependency>
        <dependency><groupId>org.apache.bookkeeper.stats</groupId><artifactId>prometheus-metrics-provider</artifactId><version>4.18.2</version></dependency>
        <dependency><groupId>org.apache.distributedlog</groupId><artifactId>distributedlog-core</artifactId><version>4.18.2</version></dependency>
        <dependency><groupId>org.apache.distributedlog</groupId><artifactId>distributedlog-common</artifactId><version>4.18.2</version></dependency>
        <dependency><groupId>org.apache.distributedlog</groupId><artifactId>distributedlog-protocol</artifactId><version>4.18.2</version></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
