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

  <artifactId>vez-lua-sandbox</artifactId>
  <name>Vez Lua sandbox</name>
  <description>Runs Lua 5.2 scripts with exact limits of steps and memory. Depends on LuaJ's compiler only.</description>

  <properties>
    <vez.allowed>org.luaj:*</vez.allowed>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.luaj</groupId>
      <artifactId>luaj-jse</artifactId>
    </dependency>
  </dependencies>
</project>
