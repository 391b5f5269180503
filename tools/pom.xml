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

  <artifactId>vez-summary</artifactId>
  <packaging>pom</packaging>
  <name>Vez summary</name>
  <description>Ends the build by listing the tests that were skipped.</description>

  <properties>
    <enforcer.skip>true</enforcer.skip>
  </properties>

  <dependencies>
    <!-- Depends on all other modules, directly or not, so this module is built last. -->
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-benchmarks</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-system-tests</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>skipped-tests</id>
            <phase>verify</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <executable>java</executable>
              <arguments>
                <argument>${project.basedir}/SkippedTests.java</argument>
                <argument>${project.basedir}/..</argument>
                <argument>${maven.build.timestamp}</argument>
                <argument>${excludedGroups}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
