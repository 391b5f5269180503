<?xml version="1.0" encoding="UTF-8"?>
<!-- Resolves the dependencies of a user's project for dist/check. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>first-job</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-client</artifactId>
      <version>${vez.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.vez</groupId>
      <artifactId>vez-server</artifactId>
      <version>${vez.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
