<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.highwater</groupId>
    <artifactId>highwater</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>highwater-testkit</artifactId>
  <name>Highwater test kit</name>
  <description>A Kafka-compatible cluster inside the JVM of a test, in one jar without dependencies.</description>

  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <maven.install.skip>false</maven.install.skip>
    <shaded>io.highwater.testkit.shaded</shaded>
    <published.sources>${project.build.directory}/published-sources</published.sources>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.highwater</groupId>
      <artifactId>testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.highwater</groupId>
      <artifactId>console</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-context</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-test</artifactId>
      <version>${spring.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource>
        <directory>../..</directory>
        <includes><include>LICENSE</include></includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <!-- The published sources and their documentation: the test kit, and the types of the broker in its API. -->
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>sources</id>
            <phase>generate-resources</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <outputDirectory>${published.sources}</outputDirectory>
              <resources>
                <resource><directory>src/main/java</directory></resource>
                <resource><directory>../src/main/java</directory></resource>
                <resource>
                  <directory>../../broker-server/src/main/java</directory>
                  <includes>
                    <include>io/highwater/broker/inspection/LeaderState.java</include>
                    <include>io/highwater/broker/inspection/ReplicaState.java</include>
                    <include>io/highwater/broker/boot/StartRefusedException.java</include>
                  </includes>
                </resource>
                <resource>
                  <directory>../../replication/src/main/java</directory>
                  <includes><include>io/highwater/replication/FollowerView.java</include></includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive><addMavenDescriptor>false</addMavenDescriptor></archive>
        </configuration>
        <executions>
          <execution>
            <id>sources</id>
            <goals><goal>jar</goal></goals>
            <configuration>
              <classifier>sources</classifier>
              <classesDirectory>${published.sources}</classesDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <executions>
          <execution>
            <id>javadoc</id>
            <goals><goal>jar</goal></goals>
            <configuration>
              <sourcepath>${published.sources}</sourcepath>
              <sourceFileExcludes>
                <!-- Public for the project's own tests, for Spring's brokers, for Logback, and for Kafka's code. -->
                <exclude>**/IndexUnmapper.java</exclude>
                <exclude>**/FailOnStalls.java</exclude>
                <exclude>**/SpringBrokerCalls.java</exclude>
                <exclude>**/TestLogging.java</exclude>
                <exclude>**/zstd/*.java</exclude>
              </sourceFileExcludes>
              <doclint>none</doclint>
              <quiet>true</quiet>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The published pom has no parent and no dependencies. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <flattenMode>ossrh</flattenMode>
          <pomElements>
            <dependencies>remove</dependencies>
          </pomElements>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <id>one-jar</id>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <!-- Their native code only works with classes of the original names. Every kafka-clients brings them. -->
                  <exclude>com.github.luben:zstd-jni</exclude>
                  <exclude>org.xerial.snappy:snappy-java</exclude>
                  <!-- Only for compilers. -->
                  <exclude>com.google.errorprone:*</exclude>
                  <!-- Java NIO instead: loading a native library prints a warning. -->
                  <exclude>io.netty:netty-transport-*-epoll</exclude>
                  <!-- Only for brokers that send metrics to OpenTelemetry, or answer Prometheus in its binary format. -->
                  <exclude>io.micrometer:micrometer-registry-otlp</exclude>
                  <exclude>io.prometheus:prometheus-metrics-exposition-formats</exclude>
                  <!-- Only for tiered storage in S3. The store in a directory is there. -->
                  <exclude>software.amazon.*:*</exclude>
                  <exclude>org.reactivestreams:*</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <!-- System properties that users set for a broker keep their names: the first match wins, and excludes
                     would slow the build down by minutes. Those of Netty are renamed, because users set them for their
                     application's Netty, and Vert.x would change them. -->
                <relocation><pattern>org.apache.kafka.allowed.login.modules</pattern><shadedPattern>org.apache.kafka.allowed.login.modules</shadedPattern></relocation>
                <relocation><pattern>org.apache.kafka.disallowed.login.modules</pattern><shadedPattern>org.apache.kafka.disallowed.login.modules</shadedPattern></relocation>
                <relocation><pattern>org.apache.kafka.automatic.config.providers</pattern><shadedPattern>org.apache.kafka.automatic.config.providers</shadedPattern></relocation>
                <relocation><pattern>org.apache.kafka.sasl.oauthbearer.allowed</pattern><shadedPattern>org.apache.kafka.sasl.oauthbearer.allowed</shadedPattern></relocation>
                <relocation><pattern>org.jose4j.json.internal.MaxLengthForBigInteger</pattern><shadedPattern>org.jose4j.json.internal.MaxLengthForBigInteger</shadedPattern></relocation>
                <relocation><pattern>org.jose4j.jws.default-allow-none</pattern><shadedPattern>org.jose4j.jws.default-allow-none</shadedPattern></relocation>
                <relocation><pattern>org.jose4j.jws.getPayload-skip-verify</pattern><shadedPattern>org.jose4j.jws.getPayload-skip-verify</shadedPattern></relocation>
                <relocation><pattern>org.jose4j.jws.use-legacy-rsapss-alg-names</pattern><shadedPattern>org.jose4j.jws.use-legacy-rsapss-alg-names</shadedPattern></relocation>
                <relocation><pattern>org.jose4j.zip.decompress-max-bytes</pattern><shadedPattern>org.jose4j.zip.decompress-max-bytes</shadedPattern></relocation>
                <!-- See the package io.highwater.testkit.zstd. -->
                <relocation><pattern>com.github.luben.zstd.BufferPool</pattern><shadedPattern>io.highwater.testkit.zstd.BufferPool</shadedPattern></relocation>
                <relocation><pattern>com.github.luben.zstd.RecyclingBufferPool</pattern><shadedPattern>io.highwater.testkit.zstd.RecyclingBufferPool</shadedPattern></relocation>
                <relocation><pattern>com.github.luben.zstd.ZstdInputStreamNoFinalizer</pattern><shadedPattern>io.highwater.testkit.zstd.ZstdInputStreamNoFinalizer</shadedPattern></relocation>
                <relocation><pattern>com.github.luben.zstd.ZstdOutputStreamNoFinalizer</pattern><shadedPattern>io.highwater.testkit.zstd.ZstdOutputStreamNoFinalizer</shadedPattern></relocation>
                <relocation><pattern>org.apache.kafka.common.utils.internals.ByteBufferUnmapper</pattern><shadedPattern>io.highwater.testkit.IndexUnmapper</shadedPattern></relocation>
                <relocation><pattern>org.apache.kafka</pattern><shadedPattern>${shaded}.org.apache.kafka</shadedPattern></relocation>
                <relocation><pattern>org.apache.avro</pattern><shadedPattern>${shaded}.org.apache.avro</shadedPattern></relocation>
                <relocation><pattern>org.jose4j</pattern><shadedPattern>${shaded}.org.jose4j</shadedPattern></relocation>
                <relocation><pattern>META-INF/vertx/vertx-version</pattern><shadedPattern>META-INF/highwater/vertx-version</shadedPattern></relocation>
                <!-- A web application under test would serve what is in META-INF/resources. -->
                <relocation><pattern>META-INF/resources/webjars</pattern><shadedPattern>META-INF/highwater/webjars</shadedPattern></relocation>
                <relocation><pattern>net.jpountz</pattern><shadedPattern>${shaded}.net.jpountz</shadedPattern></relocation>
                <relocation><pattern>io.netty</pattern><shadedPattern>${shaded}.io.netty</shadedPattern></relocation>
                <relocation><pattern>io.vertx</pattern><shadedPattern>${shaded}.io.vertx</shadedPattern></relocation>
                <relocation><pattern>io.micrometer</pattern><shadedPattern>${shaded}.io.micrometer</shadedPattern></relocation>
                <relocation><pattern>io.prometheus</pattern><shadedPattern>${shaded}.io.prometheus</shadedPattern></relocation>
                <relocation><pattern>org.HdrHistogram</pattern><shadedPattern>${shaded}.org.HdrHistogram</shadedPattern></relocation>
                <relocation><pattern>org.slf4j</pattern><shadedPattern>${shaded}.org.slf4j</shadedPattern></relocation>
                <relocation><pattern>ch.qos.logback</pattern><shadedPattern>${shaded}.ch.qos.logback</shadedPattern></relocation>
                <relocation><pattern>com.fasterxml.jackson</pattern><shadedPattern>${shaded}.com.fasterxml.jackson</shadedPattern></relocation>
                <relocation><pattern>com.github.benmanes.caffeine</pattern><shadedPattern>${shaded}.com.github.benmanes.caffeine</shadedPattern></relocation>
                <relocation><pattern>com.dynatrace.hash4j</pattern><shadedPattern>${shaded}.com.dynatrace.hash4j</shadedPattern></relocation>
                <relocation><pattern>com.google.re2j</pattern><shadedPattern>${shaded}.com.google.re2j</shadedPattern></relocation>
                <relocation><pattern>com.yammer.metrics</pattern><shadedPattern>${shaded}.com.yammer.metrics</shadedPattern></relocation>
                <relocation><pattern>joptsimple</pattern><shadedPattern>${shaded}.joptsimple</shadedPattern></relocation>
                <relocation><pattern>org.jspecify</pattern><shadedPattern>${shaded}.org.jspecify</shadedPattern></relocation>
                <relocation><pattern>org.pcollections</pattern><shadedPattern>${shaded}.org.pcollections</shadedPattern></relocation>
                <relocation><pattern>org.snakeyaml</pattern><shadedPattern>${shaded}.org.snakeyaml</shadedPattern></relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>**/module-info.class</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/DEPENDENCIES</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>LICENSE</exclude>
                    <exclude>NOTICE</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/micrometer-*.properties</exclude>
                    <exclude>META-INF/*.kotlin_module</exclude>
                    <!-- For containers and tools of the application under test, which must not find the brokers' Logback and Netty. -->
                    <exclude>META-INF/services/jakarta.servlet.*</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <!-- Other versions of kafka-clients would read these of ours. -->
                    <exclude>common/**</exclude>
                    <exclude>message/*.json</exclude>
                    <exclude>kafka/kafka-version.properties</exclude>
                    <!-- An application's own vertx-json-schema would read these. The brokers do not. -->
                    <exclude>json-schema.org/**</exclude>
                    <!-- These would use whatever version of the AWS SDK the application has. -->
                    <exclude>io/highwater/tiering/store/S3*.class</exclude>
                    <!-- IndexUnmapper takes its place. -->
                    <exclude>org/apache/kafka/common/utils/internals/ByteBufferUnmapper.class</exclude>
                    <!-- Without these, lz4-java uses its plain Java. The JVM warns about native code and Unsafe. -->
                    <exclude>net/jpountz/**/*JNI*</exclude>
                    <exclude>net/jpountz/**/*Unsafe*</exclude>
                    <exclude>**/*.so</exclude>
                    <exclude>**/*.dll</exclude>
                    <exclude>**/*.dylib</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/LICENSE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE.txt</resource>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- After the shading. A file under a library's own name could replace that of the application under test. -->
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>all-relocated</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <pathconvert property="foreign" setonempty="false" pathsep=", ">
                  <first count="5">
                    <zipfileset src="${project.build.directory}/${project.build.finalName}.jar"
                                excludes="io/highwater/** live/** META-INF/* META-INF/highwater/** META-INF/services/*" />
                  </first>
                </pathconvert>
                <fail if="foreign" message="Relocate or exclude the library of these files: ${foreign}" />
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
