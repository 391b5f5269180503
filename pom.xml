<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.vez</groupId>
  <artifactId>vez</artifactId>
  <version>1.0.0-rc.1</version>
  <packaging>pom</packaging>

  <name>Vez</name>
  <description>A message broker in which every key gets its turn</description>
  <url>https://example.com/vez</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Vez developers</name>
      <email>vez@example.com</email>
    </developer>
  </developers>
  <scm>
    <url>https://example.com/vez</url>
  </scm>

  <modules>
    <module>domain</module>
    <module>ports</module>
    <module>tests/contracts</module>
    <module>engine</module>
    <module>protos</module>
    <module>adapters-grpc</module>
    <module>adapters-http</module>
    <module>adapters-rocksdb</module>
    <module>adapters-luaj</module>
    <module>adapters-ratis</module>
    <module>adapters-jraft</module>
    <module>clients/java</module>
    <module>clients/spring-boot</module>
    <module>simulation</module>
    <module>app</module>
    <module>cli</module>
    <module>tests/system</module>
    <module>benchmarks</module>
    <module>dist/tools</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- Fixed, so that the same commit gives the same bytes. Moved at each release. -->
    <project.build.outputTimestamp>2026-11-23T00:00:00Z</project.build.outputTimestamp>

    <vez.jdk>25</vez.jdk>
    <vez.jdk.range>[25,26)</vez.jdk.range>
    <!-- The oldest Java that the main classes of a module run on. -->
    <vez.release>${vez.jdk}</vez.release>
    <vez.target>${project.basedir}/target</vez.target>

    <!-- What JDK 25 asks of programs that call native code (RocksDB) or use sun.misc.Unsafe (protobuf, netty). -->
    <vez.jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</vez.jvm.flags>
    <!-- check or fix -->
    <vez.format>check</vez.format>
    <!-- The profile "checks" turns these on. -->
    <vez.format.skip>true</vez.format.skip>
    <enforcer.skip>true</enforcer.skip>
    <!-- Most test JVMs live too briefly for C2 to pay. -->
    <vez.test.jvm>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</vez.test.jvm>
    <!-- Read by surefire and failsafe. -->
    <argLine>${vez.jvm.flags} -Xmx768m ${vez.test.jvm}</argLine>
    <!-- Only classes with @Execution(CONCURRENT), whose tests mostly wait, run several methods at a time. -->
    <vez.test.parallel>true</vez.test.parallel>
    <vez.test.settings>
      jqwik.database =
      jqwik.reporting.onlyfailures = true
      junit.jupiter.extensions.autodetection.enabled = true
      junit.jupiter.execution.timeout.thread.mode.default = SEPARATE_THREAD
      junit.jupiter.execution.parallel.enabled = ${vez.test.parallel}
      junit.jupiter.execution.parallel.config.executor-service = WORKER_THREAD_POOL
      junit.jupiter.execution.parallel.config.strategy = fixed
      junit.jupiter.execution.parallel.config.fixed.parallelism = 3
    </vez.test.settings>
    <!-- The tier that runs: the tests without a tag. See "Tests" in CONTRIBUTING.md. -->
    <groups>none()</groups>
    <trimStackTrace>false</trimStackTrace>
    <!-- Modules and libraries that a module may not use, and its exceptions. Tests may use any. -->
    <vez.banned>dev.vez:*, io.grpc:*, org.rocksdb:*, org.luaj:*, org.apache.ratis:*, com.alipay.sofa:*</vez.banned>
    <vez.allowed>org.jspecify:jspecify</vez.allowed>
    <!-- Modules with a fuzz target say otherwise. -->
    <vez.fuzz.skip>true</vez.fuzz.skip>
    <!-- With -am and -Dtest most modules have no such test. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>

    <!-- Libraries -->
    <amqp-client.version>5.38.0</amqp-client.version>
    <archunit.version>1.5.0</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <axe-core.version>4.11.3</axe-core.version>
    <awssdk.version>2.59.7</awssdk.version>
    <dagger.version>2.60.1</dagger.version>
    <errorprone.version>2.52.0</errorprone.version>
    <grpc.version>1.85.1</grpc.version>
    <guava.version>33.8.0-jre</guava.version>
    <jazzer.version>0.30.0</jazzer.version>
    <gson.version>2.14.0</gson.version>
    <jetty.version>12.1.13</jetty.version>
    <jmh.version>1.37</jmh.version>
    <!-- Later jqwik releases print text of their own into each run and add terms of use: stay at 1.9.3. -->
    <jqwik.version>1.9.3</jqwik.version>
    <jraft.version>1.4.1</jraft.version>
    <!-- The versions that S3Proxy uses. -->
    <jackson.version>3.2.2</jackson.version>
    <jakarta.servlet.version>6.0.0</jakarta.servlet.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <logback.version>1.6.6</logback.version>
    <luaj.version>3.0.1</luaj.version>
    <netty.version>4.2.21.Final</netty.version>
    <nullaway.version>0.14.3</nullaway.version>
    <!-- The newest release whose exporter for Prometheus is to be had. -->
    <opentelemetry.version>1.65.0</opentelemetry.version>
    <picocli.version>4.7.7</picocli.version>
    <!-- The version that OpenTelemetry's exporter uses. -->
    <prometheus.version>1.8.0</prometheus.version>
    <!-- google.rpc error details, in the version that grpc asks for. -->
    <proto-google-common-protos.version>2.64.1</proto-google-common-protos.version>
    <protobuf.version>4.36.2</protobuf.version>
    <!-- The protocol classes and the client are built with the version that grpc asks for. Generated code does not run
         with an older protobuf-java, and programs that use the client bring their own. -->
    <protobuf-client.version>3.25.9</protobuf-client.version>
    <ratis.version>3.3.0</ratis.version>
    <ratis-thirdparty.version>1.1.0</ratis-thirdparty.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <s3proxy.version>4.1.0</s3proxy.version>
    <slf4j.version>2.0.20</slf4j.version>
    <!-- The starter is built with the oldest Spring Boot that it supports, and the health API of Spring Boot 4. -->
    <spring-boot.version>3.5.16</spring-boot.version>
    <spring-boot-4.version>4.0.11</spring-boot-4.version>
    <spring.version>6.2.19</spring.version>
    <h2.version>2.3.232</h2.version>
    <sentry.version>8.64.0</sentry.version>
    <jetbrains-annotations.version>26.0.2</jetbrains-annotations.version>
    <jackson-2.version>2.21.4</jackson-2.version>
    <jakarta-validation.version>3.0.2</jakarta-validation.version>
    <hibernate-validator.version>8.0.3.Final</hibernate-validator.version>
    <postgresql.version>42.7.13</postgresql.version>
    <tomlj.version>2.2.0</tomlj.version>

    <!-- Tools -->
    <google-java-format.version>1.37.0</google-java-format.version>
    <!-- Newer generators have no binaries on Central. This one's output compiles against the runtime above. -->
    <protoc-gen-grpc-java.version>1.83.1</protoc-gen-grpc-java.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <!-- Only for lettuce-core: gRPC has a copy of its own. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-exporter-prometheus</artifactId>
        <version>${opentelemetry.version}-alpha</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-model</artifactId>
        <version>${prometheus.version}</version>
      </dependency>

      <!-- Our modules -->
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-domain</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-ports</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-contracts</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-engine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-protos</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-adapters-grpc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-adapters-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-adapters-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-adapters-luaj</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-adapters-ratis</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-adapters-jraft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-app</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.vez</groupId>
        <artifactId>vez-simulation</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- Libraries -->
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java-util</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.api.grpc</groupId>
        <artifactId>proto-google-common-protos</artifactId>
        <version>${proto-google-common-protos.version}</version>
      </dependency>
      <!-- grpc asks for the -android flavour. -->
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${errorprone.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.luaj</groupId>
        <artifactId>luaj-jse</artifactId>
        <version>${luaj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-common</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-client</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server-api</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-default</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-thirdparty-misc</artifactId>
        <version>${ratis-thirdparty.version}</version>
      </dependency>
      <dependency>
        <groupId>com.alipay.sofa</groupId>
        <artifactId>jraft-core</artifactId>
        <version>${jraft.version}</version>
        <exclusions>
          <!-- Only JRaft's own transport needs it. -->
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-all</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.google.dagger</groupId>
        <artifactId>dagger</artifactId>
        <version>${dagger.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>${postgresql.version}</version>
        <exclusions>
          <!-- Annotations that are not needed at run time. -->
          <exclusion>
            <groupId>org.checkerframework</groupId>
            <artifactId>checker-qual</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.tomlj</groupId>
        <artifactId>tomlj</artifactId>
        <version>${tomlj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jul-to-slf4j</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <!-- url-connection-client replaces them. -->
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sqs</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <!-- url-connection-client replaces them. -->
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>sts</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <!-- url-connection-client replaces them. -->
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>url-connection-client</artifactId>
        <version>${awssdk.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.eclipse.jetty</groupId>
        <artifactId>jetty-server</artifactId>
        <version>${jetty.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>com.rabbitmq</groupId>
        <artifactId>amqp-client</artifactId>
        <version>${amqp-client.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lettuce</groupId>
        <artifactId>lettuce-core</artifactId>
        <version>${lettuce.version}</version>
      </dependency>

      <!-- Tests -->
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.deque.html.axe-core</groupId>
        <artifactId>playwright</artifactId>
        <version>${axe-core.version}</version>
        <exclusions>
          <!-- It is used for axe.min.js only. -->
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.gaul</groupId>
        <artifactId>s3proxy</artifactId>
        <version>${s3proxy.version}</version>
        <exclusions>
          <!-- Nearly all of it is for cloud services. What a local server needs is below. -->
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>tools.jackson.dataformat</groupId>
        <artifactId>jackson-dataformat-xml</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>jakarta.servlet</groupId>
        <artifactId>jakarta.servlet-api</artifactId>
        <version>${jakarta.servlet.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Annotations only: nothing of it is needed to run. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <directory>${vez.target}</directory>
    <finalName>${project.artifactId}</finalName>
    <resources>
      <resource>
        <directory>${project.basedir}/src/main/resources</directory>
      </resource>
      <!-- Every jar carries the licence. -->
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>

    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <!-- It would warn of each of our own jars that it renews. -->
            <silent>true</silent>
            <includeScope>runtime</includeScope>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.4</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <addDefaultEntries>false</addDefaultEntries>
              </manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-toolchains-plugin</artifactId>
          <version>3.3.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.7.0</version>
          <dependencies>
            <dependency>
              <groupId>de.skuzzle.enforcer</groupId>
              <artifactId>restrict-imports-enforcer-rule</artifactId>
              <version>3.0.2</version>
            </dependency>
          </dependencies>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <fork>true</fork>
            <release>${vez.release}</release>
            <testRelease>${vez.jdk}</testRelease>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- A javac for each module lives too briefly for C2 to pay: halves the time of a build. -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <includes>
              <include>**/*Test.java</include>
              <include>**/*Properties.java</include>
            </includes>
            <!-- Tests provoke errors, whose messages would hide those of a failure. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <runOrder>alphabetical</runOrder>
            <properties>
              <configurationParameters>${vez.test.settings}</configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <!-- Tests provoke errors, whose messages would hide those of a failure. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <runOrder>alphabetical</runOrder>
            <properties>
              <configurationParameters>${vez.test.settings}</configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <!-- The last line that runs on Maven 3.8. -->
          <version>3.10.3</version>
          <configuration>
            <protocVersion>${protobuf.version}</protocVersion>
            <failOnMissingSources>false</failOnMissingSources>
            <!-- Otherwise, classes of deleted messages would stay, and no longer compile. -->
            <cleanOutputDirectories>true</cleanOutputDirectories>
            <incrementalCompilation>false</incrementalCompilation>
          </configuration>
          <executions>
            <execution>
              <id>protobuf</id>
              <goals>
                <goal>generate</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <!-- Finds a JDK 25 by itself, so that Maven may run on any JDK from 17. It is not marked as thread-safe, of which
           Maven would warn (see .mvn/jvm.config). But the root module finds the JDK before all others begin. -->
      <plugin>
        <artifactId>maven-toolchains-plugin</artifactId>
        <executions>
          <execution>
            <!-- Maven prints this id in the error if it finds none. -->
            <id>needs a JDK 25, such as Eclipse Temurin 25 (apt install temurin-25-jdk), or JAVA25_HOME</id>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>${vez.jdk.range}</version>
              <!-- Also if Maven runs on a suitable JDK: the first "java" of the PATH may be another one. -->
              <useJdk>Never</useJdk>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Rules for every module. -->
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>policy</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8.1,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <banDuplicatePomDependencyVersions />
                <requireUpperBoundDeps />
                <bannedDependencies>
                  <message>Not a module or library that ${project.artifactId} may use: see "Modules" in docs/internals/architecture.md, and vez.allowed in its pom.</message>
                  <excludes>${vez.banned}</excludes>
                  <includes>*:*:*:*:test, org.jspecify:jspecify, ${vez.allowed}</includes>
                </bannedDependencies>
                <bannedDependencies>
                  <message>Mocking libraries: ports have hand-written fakes, which behave; a mock repeats what the test believes.</message>
                  <excludes>
                    <exclude>org.mockito</exclude>
                    <exclude>org.easymock</exclude>
                    <exclude>org.powermock</exclude>
                    <exclude>io.mockk</exclude>
                    <exclude>org.jmockit</exclude>
                  </excludes>
                </bannedDependencies>
                <bannedDependencies>
                  <message>Lombok: Java 25 has records; code that is not in the source cannot be read or checked.</message>
                  <excludes>
                    <exclude>org.projectlombok</exclude>
                  </excludes>
                </bannedDependencies>
                <bannedDependencies>
                  <message>JUnit 4 and its engine: one test framework. Hamcrest: one way to assert, AssertJ.</message>
                  <excludes>
                    <exclude>junit:junit</exclude>
                    <exclude>junit:junit-dep</exclude>
                    <exclude>org.junit.vintage</exclude>
                    <exclude>org.hamcrest</exclude>
                  </excludes>
                </bannedDependencies>
                <bannedDependencies>
                  <message>Other logging: everything logs through slf4j to logback, or its lines go nowhere or come twice.</message>
                  <excludes>
                    <exclude>commons-logging</exclude>
                    <exclude>log4j</exclude>
                    <exclude>org.apache.logging.log4j:log4j-core</exclude>
                    <exclude>org.slf4j:slf4j-log4j12</exclude>
                    <exclude>org.slf4j:slf4j-reload4j</exclude>
                    <exclude>org.slf4j:slf4j-simple</exclude>
                    <exclude>org.slf4j:slf4j-nop</exclude>
                    <exclude>org.slf4j:slf4j-jdk14</exclude>
                  </excludes>
                </bannedDependencies>
                <RestrictImports>
                  <reason>A library's private copy of another library: it goes without notice.</reason>
                  <bannedImports>
                    <bannedImport>**.shaded.**</bannedImport>
                    <bannedImport>**.thirdparty.**</bannedImport>
                    <bannedImport>**.shadow.**</bannedImport>
                  </bannedImports>
                  <allowedImports>
                    <!-- Part of the library's own interface. -->
                    <allowedImport>io.grpc.netty.shaded.io.grpc.netty.**</allowedImport>
                    <!-- The server is configured with Netty's types, and tests write raw HTTP/2 frames with them. -->
                    <allowedImport>io.grpc.netty.shaded.io.netty.**</allowedImport>
                    <allowedImport>org.apache.ratis.thirdparty.com.google.protobuf.**</allowedImport>
                  </allowedImports>
                </RestrictImports>
                <RestrictImports>
                  <reason>Guava is here only because gRPC brings it. The JDK has what we need.</reason>
                  <bannedImports>
                    <bannedImport>com.google.common.**</bannedImport>
                  </bannedImports>
                </RestrictImports>
                <RestrictImports>
                  <reason>Nullness is told with org.jspecify.annotations, which NullAway checks.</reason>
                  <bannedImports>
                    <bannedImport>javax.annotation.*</bannedImport>
                    <bannedImport>jakarta.annotation.*</bannedImport>
                    <bannedImport>org.jetbrains.annotations.**</bannedImport>
                    <bannedImport>org.checkerframework.**</bannedImport>
                  </bannedImports>
                </RestrictImports>
                <RestrictImports>
                  <reason>Log through slf4j.</reason>
                  <bannedImports>
                    <bannedImport>java.util.logging.**</bannedImport>
                    <bannedImport>java.lang.System.Logger</bannedImport>
                    <bannedImport>ch.qos.logback.**</bannedImport>
                  </bannedImports>
                  <!-- The command line sets levels. -->
                  <exclusions>
                    <exclusion>dev.vez.app.**</exclusion>
                    <exclusion>dev.vez.cli.support.BrokerSession</exclusion>
                    <exclusion>dev.vez.systemtests.**</exclusion>
                    <exclusion>dev.vez.benchmarks.suite.Suite</exclusion>
                    <exclusion>dev.vez.client.InstrumentationTest</exclusion>
                  </exclusions>
                </RestrictImports>
                <RestrictImports>
                  <reason>Use java.time.</reason>
                  <bannedImports>
                    <bannedImport>java.util.Date</bannedImport>
                    <bannedImport>java.util.Calendar</bannedImport>
                    <bannedImport>java.util.Timer</bannedImport>
                    <bannedImport>java.text.SimpleDateFormat</bannedImport>
                  </bannedImports>
                  <!-- The payloads of applications can contain the old types. -->
                  <exclusions>
                    <exclusion>dev.vez.client.internal.RoundTrip</exclusion>
                    <exclusion>dev.vez.spring.TypedPayloadTest</exclusion>
                  </exclusions>
                </RestrictImports>
                <RestrictImports>
                  <reason>Dagger reads jakarta.inject; one of the two is enough.</reason>
                  <bannedImports>
                    <bannedImport>javax.inject.**</bannedImport>
                  </bannedImports>
                </RestrictImports>
                <RestrictImports>
                  <reason>Assert with AssertJ: its failures say what was there.</reason>
                  <bannedImports>
                    <bannedImport>org.junit.jupiter.api.Assertions</bannedImport>
                    <bannedImport>static org.junit.jupiter.api.Assertions.**</bannedImport>
                  </bannedImports>
                </RestrictImports>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The formatter: once, for the whole tree, on the JDK of the toolchain (see dist/tools/Format.java). -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>fetch-formatter</id>
            <inherited>false</inherited>
            <phase>verify</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <skip>${vez.format.skip}</skip>
              <artifactItems>
                <artifactItem>
                  <groupId>com.google.googlejavaformat</groupId>
                  <artifactId>google-java-format</artifactId>
                  <version>${google-java-format.version}</version>
                  <classifier>all-deps</classifier>
                  <destFileName>google-java-format.jar</destFileName>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/tools</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>format</id>
            <inherited>false</inherited>
            <phase>verify</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${vez.format.skip}</skip>
              <executable>java</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-XX:+UseSerialGC</argument>
                <argument>--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</argument>
                <argument>--add-exports=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</argument>
                <argument>--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</argument>
                <argument>--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</argument>
                <argument>--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</argument>
                <argument>--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</argument>
                <argument>-cp</argument>
                <argument>${project.build.directory}/tools/google-java-format.jar</argument>
                <argument>${project.basedir}/dist/tools/Format.java</argument>
                <argument>${vez.format}</argument>
                <argument>${project.basedir}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <id>integration-tests</id>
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
    <!-- mvn -Dquickly ...: compile and package only. It builds in target/quick, so that it does
         not disturb a build with tests. -->
    <profile>
      <id>quickly</id>
      <activation>
        <property>
          <name>quickly</name>
        </property>
      </activation>
      <properties>
        <vez.target>${project.basedir}/target/quick</vez.target>
        <!-- Only the tests and checks are tied to one JDK. -->
        <vez.jdk.range>[25,)</vez.jdk.range>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>

    <!-- mvn -Pdist -Dquickly verify: builds and tests the release artifacts in dist/target/quick. -->
    <profile>
      <id>dist</id>
      <modules>
        <module>dist</module>
      </modules>
    </profile>

    <!-- A test that is selected by its name runs whatever its tier. -->
    <profile>
      <id>selected-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <!-- Otherwise, the integration tests of all tiers would run. -->
        <skipITs>true</skipITs>
        <groups />
      </properties>
    </profile>
    <profile>
      <id>selected-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <!-- Otherwise, the unit tests of all tiers would run. -->
        <skipTests>true</skipTests>
        <skipITs>false</skipITs>
        <groups />
      </properties>
    </profile>

    <!-- mvn -Pfuzz -DskipTests -DskipITs verify -pl adapters-luaj,adapters-grpc -am: lets Jazzer look for inputs that break the
         fuzz targets, 60 seconds each. What it finds is in target/fuzz of the module, and fails the build. -->
    <profile>
      <id>fuzz</id>
      <properties>
        <vez.fuzz.seconds>60</vez.fuzz.seconds>
        <vez.fuzz.folder>${project.build.directory}/fuzz</vez.fuzz.folder>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>fetch-fuzzer</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <skip>${vez.fuzz.skip}</skip>
                  <artifactItems>
                    <artifactItem>
                      <groupId>com.code-intelligence</groupId>
                      <artifactId>jazzer</artifactId>
                      <version>${jazzer.version}</version>
                      <destFileName>jazzer.jar</destFileName>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.code-intelligence</groupId>
                      <artifactId>jazzer-api</artifactId>
                      <version>${jazzer.version}</version>
                      <destFileName>jazzer-api.jar</destFileName>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${vez.fuzz.folder}</outputDirectory>
                </configuration>
              </execution>
              <execution>
                <id>list-fuzzed-libraries</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <skip>${vez.fuzz.skip}</skip>
                  <includeScope>test</includeScope>
                  <outputProperty>vez.fuzz.libraries</outputProperty>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>copy-seeds</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>copy-resources</goal>
                </goals>
                <configuration>
                  <skip>${vez.fuzz.skip}</skip>
                  <outputDirectory>${vez.fuzz.folder}/corpus</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${project.basedir}/src/test/fuzz/seeds</directory>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>fuzz</id>
                <phase>integration-test</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <skip>${vez.fuzz.skip}</skip>
                  <executable>java</executable>
                  <arguments>
                    <argument>-Xmx768m</argument>
                    <argument>--enable-native-access=ALL-UNNAMED</argument>
                    <argument>--sun-misc-unsafe-memory-access=allow</argument>
                    <argument>-cp</argument>
                    <argument>${vez.fuzz.folder}/*:${project.build.outputDirectory}:${project.build.testOutputDirectory}:${vez.fuzz.libraries}</argument>
                    <argument>com.code_intelligence.jazzer.Jazzer</argument>
                    <argument>--target_class=${vez.fuzz.target}</argument>
                    <argument>--instrumentation_includes=${vez.fuzz.instrument}</argument>
                    <argument>--reproducer_path=${vez.fuzz.folder}</argument>
                    <argument>-artifact_prefix=${vez.fuzz.folder}/</argument>
                    <argument>-max_total_time=${vez.fuzz.seconds}</argument>
                    <argument>-timeout=20</argument>
                    <argument>-print_final_stats=1</argument>
                    <argument>-dict=${project.basedir}/src/test/fuzz/fuzz.dict</argument>
                    <argument>${vez.fuzz.folder}/corpus</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -Pchecks verify: also Error Prone, NullAway, -Xlint, the enforcer and the formatter. -->
    <profile>
      <id>checks</id>
      <properties>
        <vez.format.skip>false</vez.format.skip>
        <enforcer.skip>false</enforcer.skip>
      </properties>
      <build>
        <plugins>
          <!-- The compiler would not check classes that are up to date. -->
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>delete-unchecked-classes</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.outputDirectory}</directory>
                    </fileset>
                    <fileset>
                      <directory>${project.build.testOutputDirectory}</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <failOnWarning>true</failOnWarning>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
                <compilerArgs combine.children="append">
                  <!-- processing: processors never claim every annotation in sight. path: the manifest of a library
                       may name jars that are not next to it. -->
                  <arg>-Xlint:all,-processing,-path</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/(quick/)?generated-.*sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.vez -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:CustomInitializerAnnotations=org.openjdk.jmh.annotations.Setup</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                </compilerArgs>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
