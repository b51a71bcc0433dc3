<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.highwater.itests</groupId>
  <artifactId>foreign</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <name>Highwater itests foreign</name>
  <description>Runs programs that others wrote against Kafka and Highwater. Only with -Pforeign.</description>

  <properties>
    <programs>all</programs>
  </properties>

  <build>
    <plugins>
      <plugin>
        <!-- Nothing to format; without it, `mvn spotless:apply` fails. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <phase>integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/run</executable>
              <commandlineArgs>${programs}</commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
