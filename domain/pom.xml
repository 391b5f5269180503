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

  <artifactId>vez-domain</artifactId>
  <name>Vez domain</name>
  <description>The queue machine: values, commands, outcomes, effects, scheduling. The JDK only.</description>

  <properties>
    <vez.banned>*</vez.banned>
    <!-- Tests of properties run the same code for a minute, so C2 pays. -->
    <vez.test.jvm>-XX:+UseSerialGC</vez.test.jvm>
  </properties>
</project>
