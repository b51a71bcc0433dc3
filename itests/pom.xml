<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.highwater</groupId>
    <artifactId>highwater</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>itests</artifactId>
  <name>Highwater itests</name>
  <description>Integration tests with Kafka clients and real brokers.</description>

  <properties>
    <!-- These tests often wait, so three JVMs fit on two cores. -->
    <forkCount>3</forkCount>
    <!-- How often KilledBrokerIT kills a broker under load. -->
    <highwater.kills>3</highwater.kills>
    <!-- SoakIT: number of faults, seconds between them, records per second. -->
    <highwater.soak.faults>4</highwater.soak.faults>
    <highwater.soak.period>6</highwater.soak.period>
    <highwater.soak.rate>1000</highwater.soak.rate>
    <!-- How long LifecycleIT runs new seeds; 0: only the few fixed seeds. -->
    <highwater.lifecycle.minutes>0</highwater.lifecycle.minutes>
    <!-- Tests that need another release, measure time, or take minutes. The profiles of the same names run them. -->
    <excludedGroups>measure,older-kafka,takeover,upgrade,${test.skipped.tag}</excludedGroups>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.highwater</groupId>
      <artifactId>testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.highwater</groupId>
      <artifactId>console</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.highwater</groupId>
      <artifactId>broker-server</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-streams</artifactId>
      <version>${kafka.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- These two are built first. Their jars are for other processes, and stay off the class path. -->
    <dependency>
      <groupId>io.highwater.itests</groupId>
      <artifactId>old-client</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.highwater.itests</groupId>
      <artifactId>kafka-reference</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- For JmxExporterIT. No dependency, because it contains another version of Prometheus' library. -->
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>jmx-exporter</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <artifact>io.prometheus.jmx:jmx_prometheus_javaagent:1.0.1</artifact>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <stripVersion>true</stripVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>${test.jvm}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <systemPropertyVariables>
            <highwater.kills>${highwater.kills}</highwater.kills>
            <highwater.soak.faults>${highwater.soak.faults}</highwater.soak.faults>
            <highwater.soak.period>${highwater.soak.period}</highwater.soak.period>
            <highwater.soak.rate>${highwater.soak.rate}</highwater.soak.rate>
            <highwater.lifecycle.minutes>${highwater.lifecycle.minutes}</highwater.lifecycle.minutes>
            <highwater.oldClient>${project.basedir}/old-client/target/lib</highwater.oldClient>
            <highwater.kafkaReference>${project.basedir}/kafka-reference/target/lib</highwater.kafkaReference>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Deprecated: use -Plong. Adds the long tests of this module, which include those with Prometheus. -->
      <id>prometheus</id>
      <properties>
        <test.skipped.tag />
      </properties>
    </profile>
    <profile>
      <id>takeover</id>
      <properties>
        <excludedGroups>measure,upgrade</excludedGroups>
        <groups>takeover</groups>
      </properties>
    </profile>
    <profile>
      <id>older-kafka</id>
      <properties>
        <excludedGroups>measure</excludedGroups>
        <groups>older-kafka</groups>
      </properties>
      <!-- Only for the order of the build. -->
      <dependencies>
        <dependency>
          <groupId>io.highwater.itests</groupId>
          <artifactId>kafka-reference-3.9</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.highwater.itests</groupId>
          <artifactId>kafka-reference-4.1</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>upgrade</id>
      <properties>
        <excludedGroups>measure,takeover</excludedGroups>
        <groups>upgrade</groups>
      </properties>
    </profile>
    <profile>
      <id>measure</id>
      <properties>
        <forkCount>1</forkCount>
        <excludedGroups>upgrade</excludedGroups>
        <groups>measure</groups>
      </properties>
    </profile>
    <profile>
      <id>soak</id>
      <properties>
        <test.skipped.tag />
        <highwater.kills>50</highwater.kills>
        <highwater.soak.faults>90</highwater.soak.faults>
        <highwater.soak.period>20</highwater.soak.period>
        <highwater.soak.rate>5000</highwater.soak.rate>
      </properties>
    </profile>
    <profile>
      <id>lifecycle</id>
      <properties>
        <test.skipped.tag />
        <highwater.lifecycle.minutes>60</highwater.lifecycle.minutes>
      </properties>
    </profile>
  </profiles>
</project>
