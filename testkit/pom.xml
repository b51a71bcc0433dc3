<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.highwater</groupId>
    <artifactId>highwater</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>testkit</artifactId>
  <name>Highwater testkit</name>
  <description>A real cluster inside a test's JVM.</description>

  <dependencies>
    <dependency>
      <groupId>io.highwater</groupId>
      <artifactId>broker-server</artifactId>
    </dependency>
    <dependency>
      <!-- For the logging, the balancer's client, and the command testkit. -->
      <groupId>io.highwater</groupId>
      <artifactId>cli</artifactId>
    </dependency>
    <dependency>
      <!-- The live view and /api at TestBroker.httpPort(). -->
      <groupId>io.highwater</groupId>
      <artifactId>console</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.highwater</groupId>
      <artifactId>harness</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource>
        <!-- For ChildCommand. -->
        <directory>../bin</directory>
        <includes><include>jvm.options</include></includes>
        <targetPath>io/highwater/testkit</targetPath>
      </resource>
    </resources>
  </build>
</project>
