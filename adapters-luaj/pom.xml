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

  <artifactId>vez-adapters-luaj</artifactId>
  <name>Vez adapter: luaj</name>
  <description>Hooks in Lua, and the sandbox that runs them with exact limits of steps and memory.</description>

  <properties>
    <vez.allowed>dev.vez:vez-domain, dev.vez:vez-ports, org.luaj:*</vez.allowed>
    <!-- mvn -Pfuzz -->
    <vez.fuzz.skip>false</vez.fuzz.skip>
    <vez.fuzz.target>dev.vez.adapters.luaj.ScriptFuzz</vez.fuzz.target>
    <vez.fuzz.instrument>dev.vez.**:org.luaj.**</vez.fuzz.instrument>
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
      <artifactId>vez-contracts</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.luaj</groupId>
      <artifactId>luaj-jse</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
