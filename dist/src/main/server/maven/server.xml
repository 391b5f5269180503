<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.vez</groupId>
    <artifactId>vez</artifactId>
    <version>@VERSION@</version>
  </parent>

  <artifactId>vez-server</artifactId>
  <name>Vez server</name>
  <description>Depends on the broker for the current platform, for TemporaryBroker of vez-client.</description>

  <profiles>
    <profile>
      <id>linux-x64</id>
      <activation>
        <os>
          <name>linux</name>
          <arch>amd64</arch>
        </os>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.vez</groupId>
          <artifactId>vez-server-linux-x64</artifactId>
          <version>@VERSION@</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>linux-arm64</id>
      <activation>
        <os>
          <name>linux</name>
          <arch>aarch64</arch>
        </os>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.vez</groupId>
          <artifactId>vez-server-linux-arm64</artifactId>
          <version>@VERSION@</version>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>darwin-arm64</id>
      <activation>
        <os>
          <name>mac os x</name>
          <arch>aarch64</arch>
        </os>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.vez</groupId>
          <artifactId>vez-server-darwin-arm64</artifactId>
          <version>@VERSION@</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
