<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.highwater</groupId>
    <artifactId>highwater</artifactId>
    <version>${revision}</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>coverage</artifactId>
  <packaging>pom</packaging>
  <name>Highwater coverage</name>
  <description>One report of the lines that the tests of all modules have run.</description>

  <dependencies>
    <dependency><groupId>io.highwater</groupId><artifactId>scheduling</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>text</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>wire</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>storage</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>replication</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>control-plane</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>coordination</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>tiering</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>broker-server</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>console</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.highwater</groupId><artifactId>testkit</artifactId><version>${project.version}</version></dependency>
    <!-- With this scope, its tests count, but its own classes are not in the report. -->
    <dependency><groupId>io.highwater</groupId><artifactId>itests</artifactId><version>${project.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.jacoco</groupId>
        <artifactId>jacoco-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>report</id>
            <phase>verify</phase>
            <goals><goal>report-aggregate</goal></goals>
            <configuration>
              <outputDirectory>${maven.multiModuleProjectDirectory}/target/coverage</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
