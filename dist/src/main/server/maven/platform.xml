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

  <artifactId>vez-server-@PLATFORM@</artifactId>
  <name>Vez server for @PLATFORM@</name>
  <description>The broker with its Java runtime, for TemporaryBroker of vez-client.</description>
</project>
