<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.vez</groupId>
    <artifactId>vez</artifactId>
    <version>1.0.0-rc.1</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>vez-contracts</artifactId>
  <name>Vez contracts</name>
  <description>A contract test and an in-memory fake for each port. For tests and the simulation only.</description>

  <properties>
    <vez.allowed>dev.vez:vez-domain, dev.vez:vez-ports</vez.allowed>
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
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>compile</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <scope>compile</scope>
    </dependency>
  </dependencies>
</project>
