<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.vez</groupId>
    <artifactId>vez</artifactId>
    <version>1.0.0-rc.1</version>
  </parent>

  <artifactId>vez-simulation</artifactId>
  <name>Vez simulation</name>
  <description>Deterministic simulation of a cluster.</description>

  <properties>
    <vez.allowed>dev.vez:vez-domain, dev.vez:vez-ports, dev.vez:vez-contracts, dev.vez:vez-engine</vez.allowed>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-domain</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-ports</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-contracts</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- They use all cores by themselves, and one JVM compiles the simulation only once. -->
          <forkCount>1</forkCount>
          <!-- They print which seeds they run. -->
          <redirectTestOutputToFile>false</redirectTestOutputToFile>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
