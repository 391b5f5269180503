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

  <artifactId>vez-ports</artifactId>
  <name>Vez ports</name>
  <description>Use cases and outbound ports.</description>

  <properties>
    <vez.banned>*</vez.banned>
    <vez.allowed>dev.vez:vez-domain</vez.allowed>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-domain</artifactId>
    </dependency>
  </dependencies>
</project>
